#!/bin/sh
# Starts Patroni, which starts and supervises a PostgreSQL server: node.sh DATA [ARGUMENTS FOR patroni]
set -e
data=$1
shift
command -v patroni >/dev/null || { echo "Patroni is not installed (Debian: apt install patroni python3-etcd)" >&2; exit 4; }
postgres=$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | sort -V | tail -n 1)
[ -n "$postgres" ] || { echo "PostgreSQL is not installed (Debian: apt install postgresql)" >&2; exit 4; }
cd "$data"
export HOME="$data" PATRONI_POSTGRESQL_DATA_DIR="$data/db" PATRONI_POSTGRESQL_PGPASS="$data/pgpass"
export PATRONI_POSTGRESQL_BIN_DIR="$(dirname "$(readlink -f "$postgres")")"
as=
if [ "$(id -u)" = 0 ]; then # PostgreSQL refuses to run as root.
  as="setpriv --reuid=postgres --regid=postgres --clear-groups"
  chown postgres:postgres . patroni.yml
fi
exec $as patroni "$@" patroni.yml
