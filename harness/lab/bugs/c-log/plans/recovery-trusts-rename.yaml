# A crash leaves the rename of the snapshot unsynced, and the power fails during the recovery.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=2048
rate: 200
duration: 4s
recovery: 5s
faults: none
without: power-loss,stall,delay,loss
failpoint: crash after rename for 100ms, power-loss after fsync:log:recover leaving btrfs-names for 100ms
