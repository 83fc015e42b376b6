name: zookeeper
description: Apache ZooKeeper; its jars are downloaded from Maven Central
version: 3.9.4
options:
  sync: yes  # whether clients call sync() before they read
  members: false  # whether servers can be replaced; true with --faults member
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
    {cluster:server.INDEX=HOST:QUORUM:PORT}
members: {}  # the driver implements membership changes
client: ZooKeeperDriver.java
