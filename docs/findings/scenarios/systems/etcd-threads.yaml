# One etcd member whose goroutines run on several threads. The simulated host has one CPU, so Go would otherwise run
# one goroutine at a time, and the simulator could seldom switch between two of them.
name: etcd-threads
program: etcd
arguments:
  - --name={node}
  - --data-dir={data}
  - --listen-client-urls=http://{client}
  - --advertise-client-urls=http://{client}
  - --listen-peer-urls=http://{peer}
  - --initial-advertise-peer-urls=http://{peer}
  - --initial-cluster={node}=http://{peer}
environment: {GOMAXPROCS: "8"}
peers: direct
api: etcd-v3
