# The bundled server in containers with link proxies: all message-level partitions, kills, pauses and slow links.
name: soundness-raft-docker
system: raft
cluster: docker
nodes: 3
duration: 30s
faults: [partition, kill, pause, slow]
every: 5s
fault-duration: 2500ms
