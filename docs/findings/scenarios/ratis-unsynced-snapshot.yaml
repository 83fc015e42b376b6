# n1 is down until it needs a snapshot. It installs one, and loses power after it has synced the next log entry.
#
# expect logs/n1/node.log: successfully install the entire snapshot
# expect logs/n1/node.log: at .*RatisServer\.load
# expect logs/n1/node.log: EOFException
# expect results.json: Node crashed:
name: ratis-unsynced-snapshot
system: ratis
cluster: simulated
arguments: [raft.server.snapshot.auto.trigger.threshold=20, raft.server.log.segment.size.max=2KB]
concurrency: 4
readers: 0
rate: 30
duration: 8s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "f1", "at": "200ms", "for": "4s", "fault": "kill:one", "nodes": ["n1"]},
    {"id": "p1", "at": "4s", "for": "200ms", "fault": "failpoint:power-loss", "nodes": ["n1"],
     "timing": "after", "site": "fsync:log_inprogress_N", "call": 2}
  ]}
