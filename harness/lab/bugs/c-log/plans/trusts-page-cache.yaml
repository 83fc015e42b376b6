# A sync of the log fails. The restarted store serves that batch from the page cache, and then loses power.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=65536
rate: 100
duration: 3s
recovery: 5s
faults: none
without: power-loss,stall,delay,loss
failpoint: error during fsync:log:commit call 5 for 100ms then power-loss
