#!/bin/sh
# Starts a Redis server and a Sentinel, which Redis keeps the configuration of:
#   node.sh DATA SENTINEL-PORT SERVER SERVERS TAKEOVER [WORDS FOR redis-server]
set -e
data=$1 sentinel=$2 server=$3 all=$4 takeover=$5 first=${4%%,*} # Servers are HOST:PORT.
shift 5
for program in redis-server redis-sentinel; do
  command -v $program >/dev/null || { echo "$program is not installed (Debian: apt install $program)" >&2; exit 4; }
done
for word; do # Redis expects --NAME VALUE instead of --NAME=VALUE.
  shift
  case $word in
  --*=*) set -- "$@" "${word%%=*}" "${word#*=}" ;;
  *) set -- "$@" "$word" ;;
  esac
done
mkdir -p "$data"
cd "$data"
if [ ! -e sentinel.conf ]; then
  printf '%s\n' "port ${server##*:}" "bind ${server%:*}" "appendonly yes" "repl-diskless-sync-delay 0" >redis.conf
  [ "${server%:*}" = 127.0.0.1 ] || echo "protected-mode no" >>redis.conf # Others on the network are to reach it.
  [ "$server" = "$first" ] || echo "replicaof ${first%:*} ${first##*:}" >>redis.conf
  quorum=$(($(echo "$all" | tr , '\n' | wc -l) / 2 + 1))
  printf '%s\n' "port $sentinel" "bind ${server%:*}" "sentinel monitor main ${first%:*} ${first##*:} $quorum" \
    "sentinel down-after-milliseconds main ${takeover}000" "sentinel failover-timeout main 3000" >sentinel.conf
fi
setpriv --pdeathsig KILL redis-server "$data/redis.conf" "$@" &
exec redis-sentinel "$data/sentinel.conf"
