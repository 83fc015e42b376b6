# An isolated leader keeps acknowledging writes that it can never commit. Appends that clients have seen disappear,
# which shows as a lost update, an incompatible order, or a cycle with a real-time edge.
name: acknowledge-before-commit-append
deviation: acknowledge-before-commit
workload: append
keys: 8
ops-per-key: 60
duration: 20s
faults: [partition:isolate-leader]
every: 4s
fault-duration: 3s
