# The power fails just after the rename, which survives while the contents do not.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=64
rate: 50
duration: 5s
recovery: 5s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "power1", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 1},
    {"id": "power2", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 2},
    {"id": "power3", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 3},
    {"id": "power4", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 4},
    {"id": "power5", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 5},
    {"id": "power6", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 6},
    {"id": "power7", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 7},
    {"id": "power8", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "rename", "call": 8}]}
