# etcd in containers with a packet filter: all packet-level partitions, packet loss and disconnected nodes.
name: soundness-etcd-docker-packets
system: etcd
cluster: docker
links: packets
nodes: 3
duration: 30s
faults: [partition, kill, pause, lossy, disconnect]
every: 5s
fault-duration: 2500ms
