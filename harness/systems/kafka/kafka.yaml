name: kafka
description: Apache Kafka with KRaft; its jars are downloaded from Maven Central
version: 4.4.0
options:
  acks: all  # which replicas a producer waits for: all, 1 or 0
  idempotence: yes  # whether the broker deduplicates a producer's retries
  transactions: 2  # transaction protocol version; clusters created before Kafka 4 use 0
run: {nodes: 3, faults: [kill, pause, partition], workload: log, concurrency: 9, rate: 60, timeout: 4s}

libraries:
  - org.apache.kafka:kafka_2.13:{version}
  - org.slf4j:slf4j-simple:1.7.36
program: "{java}"
arguments:
  - -Xmx256m
  - -XX:+UseSerialGC
  - -XX:TieredStopAtLevel=1
  - -Dorg.slf4j.simpleLogger.showDateTime=true
  - -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS
  - -Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.network.Selector=error  # hides warnings about HTTP link probes
  - -cp
  - "{libraries}/*:{driver}"
  - KafkaDriver$Node
  - "{data}"
  - "{version}"
  - "{transactions}"
  - process.roles=broker,controller
  - node.id={index}
  - log.dirs={data}/logs
  - listeners=CLIENT://{client},PEER://{peer},CONTROLLER://{peer.host}:{controller.port}
  - advertised.listeners=CLIENT://{client},PEER://{advertised}
  - listener.security.protocol.map=CLIENT:PLAINTEXT,PEER:PLAINTEXT,CONTROLLER:PLAINTEXT
  - inter.broker.listener.name=PEER
  - controller.listener.names=CONTROLLER
  - controller.quorum.voters={cluster:INDEX@HOST:CONTROLLER}
  # Each log of the workload is a topic, created on first use.
  - num.partitions=1
  - default.replication.factor=3
  - min.insync.replicas=2
  - transaction.state.log.num.partitions=1
  - offsets.topic.num.partitions=1
  # Detect failures within seconds, so that a short run includes the failover.
  - broker.heartbeat.interval.ms=500
  - broker.session.timeout.ms=3000
  - replica.lag.time.max.ms=3000
  - transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
  # Three small servers share a machine.
  - num.network.threads=1
  - num.io.threads=2
  - log.cleaner.dedupe.buffer.size=2097152
peers: names
ports: {peer: 9093, controller: 9094}
client: KafkaDriver.java

variants:  # hunts choose one value of each; the driver adds a maintenance operation
  transactions: [2, 2, 0]
  log.roll.ms: [default, 1000]  # age at which a log starts a new segment
  metadata.log.max.record.bytes.between.snapshots: [default, 2048]
  log.index.interval.bytes: [default, 64]
