# n1 is killed between writing a transaction and syncing it. The others are killed at their next write, which ends the
# epoch. n1 restarts, opens a new log file, and loses power. Clients change keys often, so the gap stays visible.
#
# expect logs/n1/node.log: First digest mismatch on txn|Committed proposal cached out of order
name: zookeeper-unsynced-log
system: zookeeper
cluster: simulated
ops-per-key: 2
rate: 20
duration: 8s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "p1", "at": "2s", "for": "1s", "fault": "failpoint:crash", "nodes": ["n1"],
     "timing": "before", "site": "fsync:log.N", "call": 1},
    {"id": "p2", "at": "2s", "for": "500ms", "fault": "failpoint:crash", "nodes": ["n2"],
     "timing": "before", "site": "write:log.N", "call": 2},
    {"id": "p3", "at": "2s", "for": "500ms", "fault": "failpoint:crash", "nodes": ["n3"],
     "timing": "before", "site": "write:log.N", "call": 2},
    {"id": "f1", "at": "6s", "for": "500ms", "fault": "disk:lost-writes", "nodes": ["n1"]}
  ]}
