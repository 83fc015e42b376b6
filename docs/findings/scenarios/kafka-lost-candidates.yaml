# 1. From 1 s, only n1 can reach a majority, so it becomes the leader.
# 2. At 5 s, n1 is paused, and only n4 can reach a majority. n4 votes for itself, and stalls before it requests votes.
# 3. From 8 s, n5 does the same, in the same epoch.
# 4. At 11 s, n1 resumes, and n1 to n3 elect a leader in that epoch. n4 and n5 later follow it.
# 5. At 15 s, n4 and n5 restart. The others are paused, so that these two hear from each other first.
#
# expect logs/*/node.log: Received a vote request from replica [0-9]+ with illegal epoch
# expect logs/*/node.log: Received unexpected invalid request error
# expect results.json: Node crashed:
name: kafka-lost-candidates
system: kafka
cluster: simulated
nodes: 5
arguments: [controller.quorum.election.timeout.ms=300, controller.quorum.fetch.timeout.ms=1000]
keys: 1
concurrency: 2
rate: 4
duration: 17s
without: [power-loss, stall, delay, loss, race]
plan: |
  {"version": 1, "steps": [
    {"id": "f1", "at": "1s", "for": "4s", "fault": "partition:n2-n4"},
    {"id": "f2", "at": "1s", "for": "4s", "fault": "partition:n3-n4"},
    {"id": "f3", "at": "1s", "for": "4s", "fault": "partition:n4-n5"},
    {"id": "f4", "at": "1s", "for": "7s", "fault": "partition:n2-n5"},
    {"id": "f5", "at": "1s", "for": "7s", "fault": "partition:n3-n5"},
    {"id": "f6", "at": "1s", "for": "9s", "fault": "partition:n2-n3"},
    {"id": "f7", "at": "5s", "for": "6s", "fault": "pause:n1"},
    {"id": "p1", "at": "5s", "for": "6s", "fault": "failpoint:stall", "nodes": ["n4"],
     "timing": "after", "site": "rename:quorum-state:transitionToCandidate", "call": 1},
    {"id": "p2", "at": "5s", "for": "4s", "fault": "failpoint:stall", "nodes": ["n5"],
     "timing": "after", "site": "rename:quorum-state:transitionToCandidate", "call": 1},
    {"id": "f8", "at": "15s", "for": "1500ms", "fault": "pause:majority", "nodes": ["n1", "n2", "n3"]},
    {"id": "f9", "at": "15s", "for": "200ms", "fault": "kill:minority", "nodes": ["n4", "n5"]}
  ]}
