# From 8 s, n3 is alone, and the others restart without it. The bug needs n3 to be the leader then. f1 makes it the
# oldest member, but the seed still decides the election.
# The first pattern is a write that n3 acknowledges between 8.5 s and 10 s.
#
# expect history.ndjson: "time":(8[5-9]|9[0-9])[0-9]{8},.*"type":"ok","f":"write".*"node":"n3"
# expect results.json: (Lost write|Stale read|Non-monotonic read|Resurrected value):
name: jgroups-raft-lost-writes
system: jgroups-raft
cluster: simulated
rate: 60
duration: 15s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "f1", "at": "500ms", "for": "3500ms", "fault": "kill:majority", "nodes": ["n1", "n2"]},
    {"id": "f2", "at": "8s", "for": "1s", "fault": "kill:majority", "nodes": ["n1", "n2"]},
    {"id": "f3", "at": "8s", "for": "6s", "fault": "partition:isolate-one", "nodes": ["n3"]}
  ]}
