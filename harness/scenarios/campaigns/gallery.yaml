# Tests each built-in system with the faults and consistency model from its system file, then runs the configurations
# that are known to fail. Takes about 45 minutes. './faultline campaign table' prints a table of the verdicts.
name: gallery
time: 1h
seeds: 1
duration: 15s
matrix:
  - system: [zookeeper, redis, postgresql, postgresql-standby, mariadb-galera]
    workload: [register, append, bank, set]
  - name: nats
    system: nats
    workload: [register, set, queue]
  - name: simulated
    cluster: simulated
    duration: 10s
    system: [zookeeper, ratis]
    workload: [register, append, bank, set]
    faults: [[kill, pause, partition]]
  - system: kafka
    workload: [log, log-transactions]
  - name: rabbitmq
    system: rabbitmq
    workload: queue
  - name: failover
    system: redis
    workload: [register, append]
    faults: pause:leader
    every: 8s
    fault-duration: 4s
  - name: two-primaries
    system: postgresql-standby
    workload: append
    faults: pause:one
    every: 12s
    fault-duration: 8s
  - name: weaker
    system: postgresql
    arguments: [isolation=repeatable-read]
    workload: append
  - name: between-servers
    system: mariadb-galera
    arguments: [isolation=repeatable-read]
    workload: [bank, set]
  - name: stale
    system: mariadb-galera
    arguments: [sync-wait=0]
    workload: register
  - name: one-subject
    system: nats
    arguments: [expect=subject]
    workload: set
    faults: none
  - name: stored-twice
    system: nats
    arguments: [ids=no]
    workload: register
    keys: 12
    cas: 6
    faults: kill:all
    every: 5s
    fault-duration: 1s
    duration: 5s
  - name: power-cut
    system: nats
    workload: set
    faults: disk:lost-writes
    every: 6s
    fault-duration: 2s
    seeds: [2]
  - name: cut-off
    cluster: simulated
    system: ratis
    workload: register
    keys: 1
    readers: 80
    rate: 200
    duration: 20s
    faults: partition:isolate-leader
    every: 3s
    fault-duration: 2s
    seeds: [1]
  - name: one-replica
    system: kafka
    arguments: [acks=1]
    workload: log
    keys: 12
    faults: partition:isolate-one
    every: 11s
    fault-duration: 8s
    duration: 30s
