# Threads stall after the comparison, while other clients change the key.
cluster: simulated
seed: 1
workload: register
arguments: max-log-bytes=65536
rate: 100
duration: 2s
recovery: 5s
without: power-loss,stall,delay,loss
keys: 1
concurrency: 16
cas: 8
plan: |
  {"version": 1, "steps": [
    {"id": "stall1", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:*:compare_and_set", "call": 1, "optional": true},
    {"id": "stall2", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:*:compare_and_set", "call": 2, "optional": true},
    {"id": "stall3", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:*:compare_and_set", "call": 3, "optional": true},
    {"id": "stall4", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:*:compare_and_set", "call": 4, "optional": true},
    {"id": "stall5", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:*:compare_and_set", "call": 5, "optional": true},
    {"id": "stall6", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:*:compare_and_set", "call": 6, "optional": true}]}
