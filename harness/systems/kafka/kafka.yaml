name: kafka
description: Apache Kafka with KRaft; its jars are downloaded from Maven Central
version: 4.4.0
options:
  acks: all  # which replicas a producer waits for: all, 1 or 0
  idempotence: yes  # whether a message that a producer sends again is written once
  transactions: 2  # the version of transactions; 0 is that of clusters which began before Kafka 4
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
  - -Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.network.Selector=error  # links are probed in HTTP
  - -cp
  - "{libraries}/*:{driver}"
  - KafkaDriver$Node
  - "{data}"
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
  # A log is a topic that is made when it is first named.
  - num.partitions=1
  - default.replication.factor=3
  - min.insync.replicas=2
  - transaction.state.log.num.partitions=1
  - offsets.topic.num.partitions=1
  # Failures are noticed within seconds, so that a short run sees what follows.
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
