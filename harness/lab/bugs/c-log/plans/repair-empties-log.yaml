# A crash tears a record, and a second one interrupts the repair.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=65536
rate: 200
duration: 4s
recovery: 5s
faults: none
without: power-loss,stall,delay,loss
failpoint: crash inside write:log:commit for 100ms, crash after resize:log:recover for 100ms
