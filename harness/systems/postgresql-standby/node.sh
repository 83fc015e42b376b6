#!/bin/sh
# Starts a PostgreSQL server: the first as primary, the second as its standby, which promotes itself when the other
# has not answered for TAKEOVER seconds. A server that comes back copies the other if that is primary by then.
#   node.sh INDEX DATA PORT OTHER-PORT TAKEOVER [WORDS FOR postgres]
set -e
index=$1 data=$2 port=$3 other=$4 takeover=$5
shift 5
postgres=$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | sort -V | tail -n 1)
[ -n "$postgres" ] || { echo "PostgreSQL is not installed (Debian: apt install postgresql)" >&2; exit 4; }
bin=$(dirname "$(readlink -f "$postgres")")
mkdir -p "$data"
as=
if [ "$(id -u)" = 0 ]; then # It refuses to run as root.
  as="setpriv --reuid=postgres --regid=postgres --clear-groups"
  chown postgres:postgres "$data"
fi
cd "$data"
other_is_primary() {
  [ "$(PGCONNECT_TIMEOUT=2 timeout 2 "$bin/psql" -h 127.0.0.1 -p "$other" -U postgres -Atqc \
    'select not pg_is_in_recovery()' 2>/dev/null)" = t ]
}
other_answers() { timeout 1 "$bin/pg_isready" -q -U postgres -h 127.0.0.1 -p "$other"; }
# A copy takes the place of the server's own data only once it is whole: either server may end meanwhile.
copy_other() {
  other_is_primary && rm -rf partial &&
    $as "$bin/pg_basebackup" -h 127.0.0.1 -p "$other" -U postgres -D "$data/partial" -R -c fast && mv partial whole
}
take_copy() { [ ! -e whole ] || { rm -rf db && mv whole db; }; }
take_copy
if [ -e made ]; then
  copy_other || true
elif [ "$index" = 1 ]; then
  $as "$bin/initdb" -D "$data/db" -U postgres --auth=trust --no-locale -E UTF8 >/dev/null
else
  until copy_other; do sleep 0.2; done
fi
take_copy
touch made
(
  sleep 2
  answered=$(date +%s)
  while [ -e db/standby.signal ] && [ -e db/postmaster.pid ] && kill -0 $$ 2>/dev/null; do
    sleep 0.5
    if other_answers; then
      answered=$(date +%s)
    elif [ $(($(date +%s) - answered)) -ge "$takeover" ] && ! other_answers; then # It may have been paused itself.
      $as "$bin/pg_ctl" promote -s -D "$data/db" || true
    fi
  done
  exit 0
) &
exec $as "$bin/postgres" -D "$data/db" -p "$port" -h 127.0.0.1 -k "" -c max_connections=200 -c shared_buffers=32MB \
  -c deadlock_timeout=50ms "$@"
