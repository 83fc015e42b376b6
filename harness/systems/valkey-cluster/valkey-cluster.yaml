name: valkey-cluster
description: Valkey in cluster mode, three primaries with a replica each; needs valkey-server and valkey-cli
options:
  node-timeout: 2000  # milliseconds without a reply from a primary before a failover
program: valkey-server
arguments: [--bind, "{client.host}", --port, "{client.port}", --protected-mode, "no", --dir, "{data}",
  --cluster-enabled, "yes", --cluster-port, "{peer.port}", --cluster-node-timeout, "{node-timeout}",
  --cluster-replica-validity-factor, "0", --appendonly, "yes", --appendfsync, always,
  --repl-diskless-sync-delay, "0"]
peers: direct
setup:
  - {do: [./create-cluster.sh, "{clients:ADDRESS}"], attempts: 1}
run: {nodes: 6, faults: none}

libraries: ["redis.clients:jedis:7.5.3"]
client: ValkeyDriver.java  # also defines the maintenance operations

variants:  # hunts choose one value of each
  nodes: [6, 6, 6, 9]
