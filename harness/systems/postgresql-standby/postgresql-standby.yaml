name: postgresql-standby
description: a PostgreSQL server with a standby that is promoted; needs Debian's package postgresql
program: ./node.sh
arguments: ["{index}", "{data}", "{client.port}", "{other-clients:PORT}", "{takeover}"]
options: {takeover: 3}  # seconds without a reply from the primary before the standby is promoted
peers: direct
run: {nodes: 2, concurrency: 12, workload: append, faults: none, consistency-model: serializable}

libraries: ["org.postgresql:postgresql:42.7.13"]
api: jdbc
jdbc:
  # Clients connect to whichever server accepts writes.
  url: jdbc:postgresql://{clients}/postgres?user=postgres&targetServerType=primary&connectTimeout=1&hostRecheckSeconds=0&loadBalanceHosts=true
  isolation: serializable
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
  --hot-standby-feedback: [default, on]
  --recovery-prefetch: [default, off]
  --autovacuum-naptime: [default, 1]
maintenance:  # like all statements, these go to the primary
  checkpoint: {sql: checkpoint}
  vacuum: {sql: vacuum freeze kv}
  rewrite-table: {sql: vacuum full kv}
  switch-wal: {sql: select pg_switch_wal()}
