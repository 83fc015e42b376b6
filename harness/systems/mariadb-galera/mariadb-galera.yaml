name: mariadb-galera
description: MariaDB with Galera, three servers; needs Debian's packages mariadb-server and galera-4
options:
  isolation: serializable  # or repeatable-read, read-committed, read-uncommitted
  sync-wait: 7  # wsrep_sync_wait: 0 waits for nothing, 1 before reads, 7 before writes too
program: ./node.sh
arguments: ["{index}", "{data}", "{client.port}", "{peer.port}", "{ist.port}", "{sst.port}", "{cluster:ADDRESS}",
  "--transaction-isolation={isolation}", "--wsrep-sync-wait={sync-wait}"]
peers: direct
ports: {ist: 4568, sst: 4444}
run: {nodes: 3, concurrency: 12, workload: append, faults: none, consistency-model: snapshot-isolation}

libraries: ["org.mariadb.jdbc:mariadb-java-client:3.5.11"]
api: jdbc
jdbc:  # A COMMIT that the cluster rejects fails with SQLSTATE 40001, like a deadlock.
  url: jdbc:mariadb://{client}/test?user=root&connectTimeout=2000
  tables: kv
  prepare: create table if not exists kv (k varchar(100) primary key, v text)
  read: select v from kv where k = :key
  write: insert into kv values (:key, :value) on duplicate key update v = values(v)
  cas: update kv set v = :value where k = :key and v = :expected
  append: insert into kv values (:key, :value) on duplicate key update v = concat(v, ' ', values(v))
  delete: delete from kv where k = :key
  scan: select k, v from kv where k >= :from and k < :to
  replica-position: show status like 'wsrep_last_committed'
  replica-dump: select k, v from kv

variants:  # hunts choose one value of each
  --wsrep-slave-threads: [default, 4]  # threads that apply the transactions of other servers
  --wsrep-trx-fragment-size: [default, default, 1]  # 1 replicates each row before the commit
  --innodb-flush-log-at-trx-commit: [default, 2]
maintenance:
  rebuild-table: {sql: alter table kv force}
  flush-table: {sql: flush table kv}
