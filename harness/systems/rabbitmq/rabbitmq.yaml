name: rabbitmq
description: RabbitMQ, three servers; needs Debian's package rabbitmq-server
program: ./node.sh
arguments: ["{data}", -name, "{node}@127.0.0.1", -setcookie, faultline, -erl_epmd_port, "{peer.port}",
  -kernel, inet_dist_use_interface, "{{127,0,0,1}}", -kernel, net_ticktime, "4"]
environment:
  ANTITHESIS_OUTPUT_DIR: ""  # left unset in simulations, so that the seeds in docs/findings reproduce
  PEERS: "{cluster:NODE HOST PORT}"
  RABBITMQ_NODENAME: "{node}@127.0.0.1"
  RABBITMQ_USE_LONGNAME: "true"
  RABBITMQ_MNESIA_BASE: "{data}/mnesia"
  RABBITMQ_LOG_BASE: "{data}/log"
  RABBITMQ_LOGS: "-"
  RABBITMQ_CONF_ENV_FILE: "{data}/none"
  RABBITMQ_CONFIG_FILE: "{data}/rabbitmq.conf"
  RABBITMQ_ENABLED_PLUGINS_FILE: "{data}/plugins"
files:
  hosts: "127.0.0.1 localhost"
  resolv.conf: "domain faultline"  # Otherwise Erlang looks the domain up.
  inetrc: "{{lookup, [file]}}."
  plugins: "[]."
  rabbitmq.conf: |
    listeners.tcp.1 = {client}
    cluster_partition_handling = pause_minority
    {cluster:cluster_formation.classic_config.nodes.INDEX = NODE@127.0.0.1}
peers: names
simulated-hosts: shared  # so that the seeds in docs/findings reproduce
run: {nodes: 3, workload: queue, duplicates: allowed, faults: [kill, pause, partition], concurrency: 12, rate: 100, timeout: 4s}

libraries: ["com.rabbitmq:amqp-client:5.38.0"]
client: RabbitDriver.java

variants:  # hunts choose one value of each
  ra.wal_max_entries: [default, 50, 200]  # a full write-ahead log is flushed to the queues' segment files
  ra.segment_max_entries: [default, 32]
