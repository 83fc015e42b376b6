# The bundled server as local processes: all message-level partitions, kills, pauses and slow links.
name: soundness-raft-process
system: raft
cluster: process
nodes: 3
duration: 30s
faults: [partition, kill, pause, slow]
every: 5s
fault-duration: 2500ms
