# yaml-language-server: $schema=schemas/system.schema.json
# Describes a SQL database to Faultline. As generated, it tests a new PostgreSQL server that node.sh starts
# (on Debian: apt install postgresql). To test your database, edit the three numbered parts.
name: my-database

# 1. How to start one node. The program must stay in the foreground.
#    {data} is a directory that survives restarts, and {client.port} the port to listen on.
#    Quote any value that begins with a brace.
program: ./node.sh
arguments: ["{data}", "{client.port}"]

# 2. The JDBC driver, which Maven downloads, and one statement per operation. Each operation is one transaction.
libraries: ["org.postgresql:postgresql:42.7.13"]
jdbc:
  url: jdbc:postgresql://{client}/postgres?user=postgres&connectTimeout=2
  isolation: serializable
  tables: kv             # Every table that the statements use; required for --cluster existing.
  prepare: create table if not exists kv (k text primary key, v text)
  read: select v from kv where k = :key
  write: insert into kv values (:key, :value) on conflict (k) do update set v = excluded.v
  cas: update kv set v = :value where k = :key and v = :expected
  append: insert into kv values (:key, :value) on conflict (k) do update set v = kv.v || ' ' || excluded.v
  delete: delete from kv where k = :key
  scan: select k, v from kv where k >= :from and k < :to

# 3. The cluster, and the guarantee to check.
peers: direct            # Nodes connect to each other directly, so local processes can be killed and paused only.
run:                     # Default options of `faultline run`; the command line overrides them.
  nodes: 1
  concurrency: 12
  workload: append                    # Transactions that append to lists, as in Jepsen's Elle.
  consistency-model: serializable     # Must match `isolation` above.
  rate: 50               # Transactions per second.
  faults: [kill, pause]
  every: 8s
  fault-duration: 1s
  duration: 20s
