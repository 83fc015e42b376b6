# A nightly run: every kind of fault, overlapping, for five minutes.
name: nightly
duration: 5m
faults: [partition, kill, pause, slow, lossy, reset]
every: 8s
fault-duration: 4s
rate: 400
