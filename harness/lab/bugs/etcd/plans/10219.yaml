# A follower is killed between saving the commit index of a received snapshot and the snapshot itself.
cluster: simulated
seed: 1
election: 500ms
nodes: 3
concurrency: 12
arguments: --snapshot-count=200
duration: 10s
rate: 20
faults: [partition:isolate-one]
every: 8s
fault-duration: 4s
fault-until: 5800 writes
without: [loss, delay, stall, power-loss]
failpoint: crash before create:N.snap:raftNode.start for 200ms
