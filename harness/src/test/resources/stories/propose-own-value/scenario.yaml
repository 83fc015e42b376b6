name: register
system: paxos
deviation: propose-own-value
cluster: simulated
arguments: '--max-inflight 1 --snapshot-count 200 --snapshot-catchup-entries 50'
nodes: 5
workload: register
progress-requests: yes
cas: 2
group-size: 2
keys: 1
lease-ttl: 2
locking: service
ops-per-key: 150
readers: 50
stalled-holders: 20
txn-length: 4
values: unique
concurrency: 10
clients: pinned
rate: 5
duration: 1s
timeout: 1s
faults: [partition, pause, slow]
every: 30s
fault-duration: 3s
heartbeat: 20ms
election: 500ms
recovery: 60s
check-time: 60s
without: [loss, duplication, delay, power-loss, drift, clock-jump, stall, bit-rot, split-votes]
seed: '0xa45ebe27a09b53cb'
