#!/bin/sh
# Starts a RabbitMQ server that needs neither epmd nor the machine's resolver: node.sh DATA [WORDS FOR erl]
server=/usr/lib/rabbitmq/bin/rabbitmq-server
[ -x $server ] || { echo "RabbitMQ is not installed (Debian: apt install rabbitmq-server)" >&2; exit 4; }
data=$1
shift
# Erlang finds resolv.conf and hosts there. The script becomes the server if it believes in systemd.
export HOME="$data" ERL_INET_ETC_DIR="$data" ERL_INETRC="$data/inetrc" ERL_FLAGS="-start_epmd false" RUNNING_UNDER_SYSTEMD=true
# Erlang looks for a module in one folder after the other, those of all plugins first: 50,000 times in a start.
# So the server is the only plugin, and the next folder has links to all modules. Then it looks 4,000 times.
export RABBITMQ_PLUGINS_DIR="$data/server"
if [ ! -e "$data/modules/peers.beam" ]; then
  mkdir -p "$data/server" "$data/modules"
  ln -sf /usr/lib/rabbitmq/lib/*/plugins/rabbit-* "$data/server"
  ln -sf /usr/lib/erlang/lib/*/ebin/*.beam /usr/lib/rabbitmq/lib/*/plugins/*/ebin/*.beam "$data/modules"
  erlc -o "$data/modules" "$(dirname "$0")/peers.erl"
  sync "$data/modules/peers.beam" "$data/modules" "$data/server" "$data"
fi
# Pass each argument ra.NAME=VALUE to Ra, the Raft library of quorum queues.
for argument; do
  shift
  case $argument in
    ra.*=*) setting=${argument#ra.}; set -- "$@" -ra "${setting%%=*}" "${setting#*=}" ;;
    *) set -- "$@" "$argument" ;;
  esac
done
exec $server -pa "$data/modules" -epmd_module peers "$@"
