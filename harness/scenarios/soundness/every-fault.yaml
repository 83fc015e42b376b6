# The bundled server as local processes, under every kind of fault that does not need root.
name: soundness-every-fault
duration: 20s
faults: [partition, kill, pause, slow, bandwidth, slice, lossy, reset]
every: 3s
fault-duration: 2s
