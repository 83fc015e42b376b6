# List-append transactions on etcd, which must be strictly serializable.
name: soundness-etcd-append
system: etcd
nodes: 3
workload: append
keys: 8
ops-per-key: 60
duration: 30s
faults: [partition, kill, pause, slow]
every: 5s
fault-duration: 2500ms
