# Runs the bundled server and etcd with the same seeds, and therefore the same faults and clients. Needs etcd on the
# PATH, and adds container runs if Docker is available. To compare their performance, use './faultline compare'.
name: compare-with-etcd
time: 3h
seeds: 3
duration: 2m
nodes: 3
matrix:
  - name: answers
    same-answers-as: etcd
    faults: none
    duration: 10s
  - workload: [register, append]
    faults: [partition, [kill, pause], [slow, lossy]]
    system: [raft, etcd]
  - name: containers
    optional: true
    cluster: docker
    faults: [partition, [kill, pause]]
    system: [raft, etcd]
