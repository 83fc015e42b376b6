# The power fails just after compaction has emptied the log, which undoes the rename.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=512
rate: 100
duration: 3s
recovery: 5s
without: power-loss,stall,delay,loss
faults: none
failpoint: power-loss after fsync:log:compact leaving btrfs-names for 100ms optional
