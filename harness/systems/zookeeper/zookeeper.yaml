name: zookeeper
description: Apache ZooKeeper; its jars are downloaded from Maven Central
version: 3.9.4
options:
  sync: yes  # whether clients call sync() before they read
  members: false  # whether servers can be replaced; true with --faults member
  snap-count: 100000  # transactions between snapshots
  snapshot-compression: ""  # or gz, snappy
  preallocation: 65536  # kilobytes by which a log file grows
  flush-delay: 0  # milliseconds that a sync waits for more transactions
  async-sending: false  # whether followers send to the leader from a separate thread
run: {nodes: 3, faults: [kill, pause, partition]}

libraries:
  - org.apache.zookeeper:zookeeper:{version}
  - io.dropwizard.metrics:metrics-core:4.1.12.1  # ZooKeeper needs this and the next without declaring them
  - org.xerial.snappy:snappy-java:1.1.10.5
  - org.slf4j:slf4j-api:2.0.17  # pinned for every ZooKeeper version, because slf4j-simple needs it
  - org.slf4j:slf4j-simple:2.0.17  # enables logging
program: "{java}"
arguments:
  - -Xmx160m
  - -XX:+UseSerialGC
  - -XX:TieredStopAtLevel=1
  - -Dorg.slf4j.simpleLogger.showDateTime=true
  - -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS
  - -cp
  - "{libraries}/*"
  - org.apache.zookeeper.server.quorum.QuorumPeerMain
  - "{data}/zoo.cfg"
peers: java
ports: {peer: 3888, quorum: 2888}  # only the leader listens on the quorum port
files:
  myid: "{index}"
  zoo.cfg: |
    dataDir={data}
    clientPortAddress={client.host}
    clientPort={client.port}
    tickTime=200
    initLimit=20
    syncLimit=5
    maxClientCnxns=0
    maxSessionTimeout=3600000
    admin.enableServer=false
    reconfigEnabled={members}
    skipACL=yes
    4lw.commands.whitelist=srvr
    snapCount={snap-count}
    snapshot.compression.method={snapshot-compression}
    preAllocSize={preallocation}
    flushDelay={flush-delay}
    learner.asyncSending={async-sending}
    {cluster:server.INDEX=HOST:QUORUM:PORT}
members: {}  # the driver implements membership changes
client: ZooKeeperDriver.java

variants:  # hunts choose one value of each; the driver adds maintenance operations
  snap-count: [default, 50, 300]
  snapshot-compression: [default, default, gz]
  preallocation: [8, 1024]
  flush-delay: [default, default, 5]
  async-sending: [default, default, true]
# A leader keeps its last 500 transactions in memory, and sends older ones from disk unless they span several log files.
snapshot-after: {writes: 550, arguments: [snap-count=50]}
