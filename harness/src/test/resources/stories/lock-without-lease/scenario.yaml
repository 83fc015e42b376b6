name: lock
system: raft
deviation: lock-without-lease
cluster: simulated
arguments: '--entries-in-heartbeats --max-batch-bytes 500 --snapshot-count 200 --snapshot-catchup-entries 50'
nodes: 3
workload: lock
progress-requests: yes
cas: 2
consistency-model: strict-serializable
duplicates: forbidden
group-size: 2
keys: 1
lease-ttl: 2
locking: service
ops-per-key: 150
readers: 50
stalled-holders: 0
txn-length: 4
values: unique
concurrency: 3
clients: pinned
rate: 5
duration: 300ms
timeout: 10s
faults: [partition, pause, slow]
every: 30s
fault-duration: 3s
heartbeat: 80ms
election: 2s
recovery: 60s
check-time: 60s
without: [loss, duplication, delay, power-loss, drift, clock-jump, stall, disk-errors, bit-rot, split-votes, targeted-faults, race]
seed: '0x8bac8f1ae917938a'
