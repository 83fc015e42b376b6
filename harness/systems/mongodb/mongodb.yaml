name: mongodb
description: a MongoDB replica set of three servers; needs the program mongod
options:
  write-concern: majority  # or a number of servers, such as 1
  read-concern: linearizable  # for single documents; or majority, local
  election-timeout: 2000  # milliseconds without a heartbeat from the primary before an election
  chaining: true  # whether a secondary may replicate from another secondary
program: mongod
arguments:
  - --replSet=faultline
  - --bind_ip={client.host}
  - --port={client.port}
  - --dbpath={data}
  - --nounixsocket
  - --quiet
  # A transaction whose client has gone blocks writes to its documents until it expires.
  - --setParameter=transactionLifetimeLimitSeconds=4
  # Several small servers share a machine.
  - --oplogSize=64
  - --wiredTigerCacheSizeGB=0.25
  - --wiredTigerEngineConfigString=log=(file_max=4MB)
  - --setParameter=diagnosticDataCollectionEnabled=false
peers: direct
ports: {client: 27017}
simulated-hosts: separate  # mongod retries refused connections at once, so a refusal must take a round trip
run: {nodes: 3, faults: [kill, pause], consistency-model: snapshot-isolation, rate: 100, start-timeout: 2m}

libraries: ["org.mongodb:bson:5.6.1"]
client: MongoDriver.java  # also initiates the replica set, and defines the maintenance operations

variants:  # hunts choose one value of each
  nodes: [1, 3, 3, 3, 3, 5]
  election-timeout: [1000, 2000]
  chaining: [true, false]
  --syncdelay: [default, 1]  # seconds between checkpoints
  --wiredTigerJournalCompressor: [default, none, zstd]
