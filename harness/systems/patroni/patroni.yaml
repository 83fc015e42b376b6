name: patroni
description: Patroni with three PostgreSQL servers and etcd; needs Debian's patroni, python3-etcd, postgresql and etcd-server
options:
  synchronous: true  # false lets a failover lose acknowledged transactions
  standbys: 1  # synchronous standbys that must confirm a commit
  ttl: 20  # seconds until the leader lock expires; Patroni's documented minimum
  rewind: true  # whether a former primary rejoins with pg_rewind, or copies the new primary
roles:
  etcd:
    system: etcd
    count: 3
    setup:
      - {do: [./wait-for-etcd.sh, "{client}"], on: all}
  db:
    count: 3
    after: [etcd]
    program: ./node.sh
    arguments: ["{data}"]
    ports: {metrics: 8008}  # Patroni's REST API
    health: /health
    files:
      patroni.yml: |
        scope: faultline
        name: {node}
        restapi: {{listen: "{metrics}", connect_address: "{metrics}"}}
        etcd3:
          hosts: [{etcd.clients:"ADDRESS"}]
          use_proxies: true  # use only these addresses, so that network faults apply
        bootstrap:
          initdb: [no-locale, {{encoding: UTF8}}, {{auth: trust}}]
          pg_hba: [{other-clients:"host replication replicator HOST/32 trust"}]
          dcs:
            ttl: {ttl}
            loop_wait: 2
            retry_timeout: 3
            synchronous_mode: {synchronous}
            synchronous_mode_strict: {synchronous}
            synchronous_node_count: {standbys}
            postgresql:
              use_pg_rewind: {rewind}
              remove_data_directory_on_rewind_failure: true
              remove_data_directory_on_diverged_timelines: true
              parameters: {{max_connections: 200, shared_buffers: 16MB, deadlock_timeout: 50ms}}
        postgresql:
          listen: "{client}"
          connect_address: "{advertised-client}"
          basebackup: [{{checkpoint: fast}}]
          authentication: {{superuser: {{username: postgres}}, replication: {{username: replicator}}}}
          parameters: {{unix_socket_directories: ""}}
        watchdog: {{mode: "off"}}
clients: db
run:
  workload: append
  consistency-model: serializable
  concurrency: 18
  rate: 60
  faults: [kill, pause, partition]
  every: 45s
  fault-duration: 30s  # mostly longer than the leader lock lasts
  duration: 90s
  start-timeout: 3m
  recovery: 2m

libraries: ["org.postgresql:postgresql:42.7.13"]
jdbc:
  # Each client stays on one server. A standby rejects serializable transactions, so only a primary serves them.
  url: jdbc:postgresql://{client}/postgres?user=postgres&connectTimeout=2
  isolation: serializable
  leads: select not pg_is_in_recovery()
  prepare: create table if not exists kv (k text primary key, v text)
  # The message is a WAL record, which makes the commit of a read-only transaction wait for the standby too.
  read: select (select v from kv where k = :key), pg_logical_emit_message(true, 'read', '')
  write: insert into kv values (:key, :value) on conflict (k) do update set v = excluded.v
  append: insert into kv values (:key, :value) on conflict (k) do update set v = kv.v || ' ' || excluded.v
  # The subqueries write that record once, even if no row matches.
  delete: delete from kv where k = :key and (select pg_logical_emit_message(true, 'read', '')) is not null
  scan: select k, v from kv where k >= :from and k < :to and (select pg_logical_emit_message(true, 'read', '')) is not null

variants:  # hunts choose one value of each
  standbys: [1, 1, 2]
  rewind: [true, true, false]
maintenance:
  checkpoint: {sql: checkpoint}
  restart-postgres:
    description: Restart one PostgreSQL server through Patroni
    requests: POST http://{metrics}/restart {}
faults:
  switchover:  # not under 'maintenance', because only the leader accepts it: --faults switchover:leader
    description: Hand the leader's role to a standby
    begin: 'POST http://{metrics}/switchover {"leader": "{node}"}'
