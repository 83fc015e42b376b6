#!/bin/sh
# Joins empty servers into a cluster of at least three shards: create-cluster.sh HOST:PORT,HOST:PORT,...
command -v valkey-cli >/dev/null || { echo "valkey-cli is not on the PATH" >&2; exit 4; }
set -- $(echo "$1" | tr , ' ')
[ $# -ge 3 ] || { echo "A Valkey cluster needs at least three nodes. Use --nodes 6." >&2; exit 4; }
exec valkey-cli --cluster create "$@" --cluster-replicas $(($# / 3 - 1)) --cluster-yes
