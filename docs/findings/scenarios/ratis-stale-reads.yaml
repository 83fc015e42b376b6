# The leader is partitioned four times. Writers time out and move to its successor, while readers stay with it.
#
# expect results.json: (Stale read|Non-monotonic read|Lost write): client [0-9]+ read
name: ratis-stale-reads
system: ratis
cluster: simulated
keys: 1
readers: 80
rate: 60
timeout: 200ms
duration: 13s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "f1", "at": "1s", "for": "2s", "fault": "partition:isolate-leader"},
    {"id": "f2", "at": "4s", "for": "2s", "fault": "partition:isolate-leader"},
    {"id": "f3", "at": "7s", "for": "2s", "fault": "partition:isolate-leader"},
    {"id": "f4", "at": "10s", "for": "2s", "fault": "partition:isolate-leader"}
  ]}
