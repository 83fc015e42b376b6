name: ratis
description: a small store on Apache Ratis; its jars are downloaded from Maven Central
version: 3.3.0
options: {reads: LINEARIZABLE}  # or DEFAULT: local reads on any server that believes it is the leader
run: {nodes: 3, faults: [kill, pause]}

libraries:
  - org.apache.ratis:ratis-server:{version}
  - org.apache.ratis:ratis-grpc:{version}
  - org.apache.ratis:ratis-metrics-default:{version}
  - org.slf4j:slf4j-simple:2.0.17
program: "{java}"
arguments:
  - -Xmx160m
  - -XX:+UseSerialGC
  - -XX:TieredStopAtLevel=1
  - -Dorg.slf4j.simpleLogger.showDateTime=true
  - -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS
  - -cp
  - "{libraries}/*:{driver}"
  - RatisServer
  - "{node}"
  - "{data}"
  - "{clients:NODE=ADDRESS}"  # one port for clients and peers
  - raft.server.read.option={reads}
  - raft.server.rpc.timeout.min=500ms
  - raft.server.rpc.timeout.max=1s
  - raft.server.snapshot.auto.trigger.enabled=true
  - raft.server.snapshot.auto.trigger.threshold=400
  - raft.server.log.purge.gap=1
  - raft.server.log.purge.upto.snapshot.index=true
  - raft.server.log.segment.size.max=16KB
peers: direct
client: RatisDriver.java

variants:  # hunts choose one value of each; the driver adds maintenance operations
  raft.server.snapshot.auto.trigger.threshold: [default, 50]
  raft.server.snapshot.creation.gap: [1]  # otherwise a server ignores most requests for a snapshot
  raft.server.log.appender.buffer.element-limit: [default, 1]
  raft.server.log.appender.snapshot.chunk.size.max: [default, 256]
  raft.server.leaderelection.pre-vote: [default, false]
snapshot-after: {writes: 400, arguments: [raft.server.snapshot.auto.trigger.threshold=50]}
