# A server is killed when it has created a log file.
cluster: simulated
seed: 1
nodes: 3
duration: 4s
rate: 100
arguments: snap-count=50 preallocation=8
without: [power-loss]
faults: none
failpoint: crash after create:log* for 200ms
