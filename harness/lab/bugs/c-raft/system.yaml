name: c-raft
program: ./bin/correct
arguments: ["{index}", "{data}", "{client}", "{peer}", "{cluster:ADDRESS}", "{heartbeat.ms}", "{election.ms}",
            "{snapshot-every}"]
peers: direct
replication: consensus
options: {snapshot-every: 200}
variants:
  snapshot-every: [50, 200, 1000]
snapshot-after:
  - {writes: 120, arguments: [snapshot-every=50]}
http:
  read: GET /get/{key}
  write: PUT /put/{key}/{value}
  cas: PUT /cas/{key}/{value}/{expected}
  append: POST /append/{key}/{value}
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
