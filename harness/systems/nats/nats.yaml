name: nats
description: NATS with JetStream, three servers; needs Debian's package nats-server
options:
  replicas: 3  # copies of each message
  expect: stream  # or subject: where compare-and-set requires that no message arrived since the read
  ids: yes  # whether messages carry an ID, which lets servers deduplicate them
  history: -1  # messages that the stream keeps for each key; -1 for all
program: nats-server
arguments: [--jetstream, --store_dir, "{data}", --server_name, "{node}", --addr, 127.0.0.1, --port, "{client.port}",
  --cluster_name, faultline, --cluster, "nats://{peer}", --routes, "{cluster:nats://ADDRESS}"]
environment:
  ANTITHESIS_OUTPUT_DIR: ""  # left unset in simulations, so that the seeds in docs/findings reproduce
peers: direct
simulated-hosts: shared  # so that the seeds in docs/findings reproduce
run: {nodes: 3, workload: set, faults: [kill, pause]}

libraries: ["io.nats:jnats:2.26.2"]
client: NatsDriver.java

variants:  # hunts choose one value of each; the driver adds maintenance operations
  history: [default, default, 1, 5]
