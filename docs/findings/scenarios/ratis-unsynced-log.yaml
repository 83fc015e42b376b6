# The server is killed between writing an entry and syncing it. It restarts, opens a new segment, and loses power.
#
# expect logs/*/node.log: Found a gap between logs
# expect results.json: Node crashed:
name: ratis-unsynced-log
system: ratis
cluster: simulated
nodes: 1
rate: 20
duration: 5s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "p1", "at": "1s", "for": "200ms", "fault": "failpoint:crash", "nodes": ["n1"],
     "timing": "before", "site": "fsync:log_inprogress_N", "call": 1},
    {"id": "f1", "at": "4s", "for": "200ms", "fault": "disk:lost-writes", "nodes": ["n1"]}
  ]}
