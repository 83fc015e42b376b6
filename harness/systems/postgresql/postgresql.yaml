name: postgresql
description: one PostgreSQL server; needs Debian's package postgresql, or another with its programs
program: ./node.sh
arguments: ["{data}", "{client.port}"]
simulated-init: [./node.sh, "{data}"]  # so that a hunt runs initdb only once
peers: direct
run: {nodes: 1, concurrency: 12, workload: append, faults: [kill, pause], consistency-model: serializable}

libraries: ["org.postgresql:postgresql:42.7.13"]
api: jdbc
jdbc:
  url: jdbc:postgresql://{client}/postgres?user=postgres&connectTimeout=2
  tables: kv
  prepare: create table if not exists kv (k text primary key, v text)
  read: select v from kv where k = :key
  write: insert into kv values (:key, :value) on conflict (k) do update set v = excluded.v
  cas: update kv set v = :value where k = :key and v = :expected
  append: insert into kv values (:key, :value) on conflict (k) do update set v = kv.v || ' ' || excluded.v
  delete: delete from kv where k = :key
  scan: select k, v from kv where k >= :from and k < :to

variants:  # hunts choose one value of each
  --wal-compression: [default, pglz]
  --wal-level: [default, logical]
  --commit-delay: [default, 1000]  # microseconds that a commit waits for others, to share their sync
  --max-pred-locks-per-page: [default, 0]  # 0 turns predicate locks on rows into locks on pages
  --autovacuum-naptime: [default, 1]
maintenance:
  checkpoint: {sql: checkpoint}
  vacuum: {sql: vacuum freeze kv}
  rewrite-table: {sql: vacuum full kv}
  reindex: {sql: reindex table kv}
