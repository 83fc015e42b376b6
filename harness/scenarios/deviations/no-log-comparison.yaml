# A node that missed many writes starts an election while the leader is unavailable, and wins.
name: no-log-comparison
deviation: no-log-comparison
duration: 60s
faults: [partition, kill, pause]
every: 2s
fault-duration: 3s
