# An isolated leader that does not yet know it was replaced answers read-only transactions with stale data. Each is
# consistent in itself, so only a real-time edge closes the cycle (G-single-realtime). Short transactions are the most
# likely to be read-only.
name: leader-local-read-append
deviation: leader-local-read
workload: append
txn-length: 1
keys: 6
ops-per-key: 60
concurrency: 30
rate: 2000
duration: 40s
faults: [partition:isolate-leader]
every: 1600ms
fault-duration: 1200ms
heartbeat: 60ms
election: 300ms
