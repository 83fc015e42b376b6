# etcd in containers with link proxies: all message-level partitions, kills, pauses and slow links.
name: soundness-etcd-docker
system: etcd
cluster: docker
nodes: 3
duration: 30s
faults: [partition, kill, pause, slow]
every: 5s
fault-duration: 2500ms
