name: redis
description: Redis with Sentinel, three servers; needs Debian's redis-server and redis-sentinel
program: ./node.sh
arguments: ["{data}", "{client.port}", "{client.host}:{server.port}", "{cluster:HOST:SERVER}", "{takeover}"]
options: {takeover: 1}  # seconds without a reply from the master before a failover
peers: direct
ports: {server: 6379}  # clients ask a node's Sentinel for the master and connect to it
run: {nodes: 3, faults: none}

libraries: ["redis.clients:jedis:7.5.3"]
client: RedisDriver.java

variants:  # hunts choose one value of each; the driver adds maintenance operations
  --appendfsync: [default, always]
  --aof-use-rdb-preamble: [default, no]
  --auto-aof-rewrite-min-size: [default, 8kb]
  --repl-diskless-sync: [default, no]
  --repl-diskless-load: [default, swapdb]
