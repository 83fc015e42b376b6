#!/bin/sh
# Logs what a node can learn about where it runs, and then starts the store.
echo "$0 $*"
env
cat config
pwd -P
realpath . "$HOME" "$0" /dev/stdout "$(command -v "$(dirname "$0")/store")"
readlink /proc/self/cwd /proc/self/fd/1
grep -v '^root\|^nobody' /etc/passwd
echo line >file && readlink /proc/self/fd/3 3<file
stat -c '%i %d %Y %h' . file /dev/shm /tmp
stat -f -c '%b %a %d' . /tmp
ls -a /dev/shm /tmp
(cd /tmp && pwd -P)
exec "$(dirname "$0")/store" "$@"
