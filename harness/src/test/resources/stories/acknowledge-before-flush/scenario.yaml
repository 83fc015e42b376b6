name: register
system: raft
deviation: acknowledge-before-flush
cluster: simulated
arguments: '--entries-in-heartbeats --max-batch-bytes 500 --snapshot-count 200 --snapshot-catchup-entries 50'
nodes: 3
workload: register
progress-requests: yes
cas: 2
group-size: 2
keys: 2
lease-ttl: 2
locking: service
ops-per-key: 150
readers: 50
stalled-holders: 20
txn-length: 4
values: unique
concurrency: 2
clients: pinned
rate: 50
duration: 100ms
timeout: 1s
faults: [partition, pause, slow]
every: 30s
fault-duration: 3s
heartbeat: 20ms
election: 500ms
recovery: 60s
check-time: 60s
without: [loss, duplication, delay, power-loss, drift, clock-jump, stall, disk-errors, bit-rot, split-votes, targeted-faults]
seed: '0x21539777c9b5118d'
