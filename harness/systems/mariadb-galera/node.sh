#!/bin/sh
# Starts a MariaDB server as a member of a Galera cluster. The first node begins it; the others copy what it has.
#   node.sh INDEX DATA PORT GROUP-PORT IST-PORT SST-PORT GROUP-ADDRESSES [WORDS FOR mariadbd]
set -e
index=$1 data=$2 port=$3 group=$4 ist=$5 sst=$6 all=$7
shift 7
# MariaDB pastes its data directory into the shell commands of a state transfer without escaping it.
case $data in *[\'\"\`\$\\\;\&\|\<\>\(\)]* | *"
"*)
  printf '%s\n' "MariaDB cannot safely use a path with shell special characters: $data" \
    "Choose another directory with --out." >&2
  exit 4
  ;;
esac
PATH=$PATH:/usr/sbin
galera=$(ls /usr/lib/galera/libgalera_smm.so /usr/lib64/galera*/libgalera_smm.so 2>/dev/null | head -n 1)
if [ -z "$galera" ] || ! command -v mariadbd >/dev/null; then
  echo "MariaDB with Galera is not installed (Debian: apt install mariadb-server galera-4)" >&2
  exit 4
fi
# Servers copy their files by a script that asks 'ss' who listens, which simulated nodes do not know. It does not if SELinux is on.
PATH=$(cd "$(dirname "$0")/bin" && pwd):$PATH
mkdir -p "$data"
cd "$data" # The whole path may be too long for a socket.
as=
if [ "$(id -u)" = 0 ]; then # It refuses to run as root.
  as="setpriv --reuid=mysql --regid=mysql --clear-groups"
  chown mysql:mysql "$data"
fi
set -- --no-defaults --datadir="$data" --tmpdir="$data" --socket=socket --pid-file="$data/pid" \
  --bind-address=127.0.0.1 --port="$port" --skip-name-resolve --max-connections=200 --binlog-format=row \
  --innodb-autoinc-lock-mode=2 --innodb-buffer-pool-size=32M --innodb-log-file-size=16M \
  --wsrep-on=ON --wsrep-provider="$galera" --wsrep-cluster-address="gcomm://$all" --wsrep-node-name="n$index" \
  --wsrep-node-address="127.0.0.1:$group" --wsrep-node-incoming-address="127.0.0.1:$port" \
  --wsrep-sst-receive-address="127.0.0.1:$sst" \
  --wsrep-provider-options="gmcast.listen_addr=tcp://127.0.0.1:$group;ist.recv_addr=127.0.0.1:$ist;gcache.size=16M" \
  "$@"
begin=
if [ -e grastate.dat ]; then # A server that was killed has to look how far it had come.
  begin=$($as mariadbd "$@" --wsrep-recover --disable-log-error 2>&1 |
    sed -n 's/.*Recovered position: */--wsrep-start-position=/p')
elif [ "$index" = 1 ]; then
  $as mariadb-install-db --no-defaults --datadir="$data" --innodb-log-file-size=16M --skip-name-resolve \
    --auth-root-authentication-method=normal >/dev/null
  begin=--wsrep-new-cluster
fi
exec $as mariadbd "$@" $begin
