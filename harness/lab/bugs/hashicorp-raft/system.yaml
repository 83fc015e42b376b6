name: hashicorp-raft
description: A key-value store in Go, on hashicorp/raft and BoltDB
program: ./bin/correct
arguments: ["{node}", "{data}", "{client}", "{peer}", "{cluster:NODE=ADDRESS}", "{election.ms}",
            "{snapshot-entries}", "{append-entries}"]
peers: direct
replication: consensus
options: {snapshot-entries: 200, append-entries: 64}
variants:
  snapshot-entries: [30, 200, 8192]
  append-entries: [1, 8, 64]
snapshot-after:
  - {writes: 200, arguments: [snapshot-entries=30]}
http:
  read: GET /kv/get/{key}
  write: PUT /kv/put/{key}/{value}
  cas: PUT /kv/cas/{key}/{value}/{expected}
  append: POST /kv/append/{key}/{value}
  failed: [503]
  status:
    request: GET /status
    role: /role
    leader: Leader
    candidate: [Candidate]
    term: /term
    commit: /commit
    applied: /applied
    hash: /hash
