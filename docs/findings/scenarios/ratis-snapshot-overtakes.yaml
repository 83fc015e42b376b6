# A follower's log writer stalls until the leader has taken one snapshot and purged its log. The plan does this to two
# servers in turn, because one of them may be the leader.
#
# expect logs/*/node.log: successfully install the entire snapshot
# expect logs/*/node.log: IllegalStateException: lastWrittenIndex == [0-9]+, entry ==
# expect results.json: Node crashed:
name: ratis-snapshot-overtakes
system: ratis
cluster: simulated
arguments: [raft.server.snapshot.auto.trigger.threshold=100, raft.server.log.segment.size.max=2KB]
concurrency: 4
readers: 0
rate: 30
duration: 7s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "p1", "at": "1s", "for": "2200ms", "fault": "failpoint:stall", "nodes": ["n1"],
     "timing": "before", "site": "fsync:log_inprogress_N:WriteLog.execute", "call": 1},
    {"id": "p2", "at": "3700ms", "for": "2200ms", "fault": "failpoint:stall", "nodes": ["n2"],
     "timing": "before", "site": "fsync:log_inprogress_N:WriteLog.execute", "call": 1, "optional": true}
  ]}
