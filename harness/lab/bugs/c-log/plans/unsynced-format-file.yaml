# The power fails before the kernel has written back the files of the first start.
cluster: simulated
seed: 1
rate: 100
duration: 3s
recovery: 5s
faults: none
with: unsynced-startup
without: power-loss,stall,delay,loss
failpoint: power-loss after write:log:commit leaving old-data for 100ms
