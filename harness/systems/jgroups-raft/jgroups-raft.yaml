name: jgroups-raft
description: the replicated map of jgroups-raft behind HTTP; its jars are downloaded from Maven Central
version: 1.1.4.Final
options:
  fsync: "true"  # whether a server syncs its log before it acknowledges an entry
  log-size: 1000000  # bytes of the log after which a server takes a snapshot
run: {nodes: 3, faults: [kill, pause], cas: 0}

libraries:
  - org.jgroups:jgroups-raft:{version}
program: "{java}"
arguments:
  - -Xmx160m
  - -XX:+UseSerialGC
  - -XX:TieredStopAtLevel=1
  - -Dnode={node}  # raft.xml refers to these properties
  - -Ddata={data}
  - -Dhost={peer.host}
  - -Dport={peer.port}
  - -Dhosts={cluster:HOST[PORT]}
  - -Dmembers={cluster:NODE}
  - -Dfsync={fsync}
  - -Dlog_size={log-size}
  - -cp
  - "{libraries}/*"
  - "{here}/RaftStore.java"
  - "{here}/raft.xml"
  - "{client.host}"
  - "{client.port}"
peers: direct
health: /ready
api: http
http:
  read: GET /map/{key}
  write: PUT /map/{key} {value}
  replica: {request: GET /replica, position: /applied, data: /hash}

variants:  # hunts choose one value of each
  log-size: [default, 2000]
snapshot-after: {writes: 200, arguments: [log-size=2000]}
maintenance:
  snapshot:
    description: Make one server take a snapshot and truncate its log
    requests: POST /snapshot
