# yaml-language-server: $schema=schemas/system.schema.json
# Describes an HTTP service to Faultline. As generated, it tests the example in Server.java.
# To test your service, edit the three numbered parts and delete Server.java.
name: my-service

# 1. How to start one node. The program must stay in the foreground.
#    `program` is a command on the PATH or a path relative to this file, such as ../build/server or python3.
#    {client.port} is the port to listen on, and {data} a directory that survives restarts.
#    {here} is the directory of this file. Quote any value that begins with a brace.
program: "{java}"
arguments: ["{here}/Server.java", "{client.port}", "{data}"]
# environment: {PORT: "{client.port}", DATA_DIR: "{data}"}
# health: /health        # A node is ready when this path returns 2xx. Default: when its port accepts connections.

# 2. The request for each operation: method, path and an optional body. Values are integers.
http:
  read: GET /kv/{key}                        # Returns the value as the body, or 404.
  write: PUT /kv/{key} {value}               # With JSON: 'PUT /kv/{key} {"value": {value}}'
  cas: PUT /kv/{key}?{expected} {value}      # Compare-and-set; 409 if the value differs. Delete it if you have none.
  # value: /value        # JSON pointer to the value in the response to a read.
  # failed: [400, 429]   # Statuses that guarantee that the request had no effect. If in doubt, leave it out.

# A service that is not a key-value store declares operations and invariants instead of read, write and cas:
# operations:
#   transfer:
#     arguments: {from: 0..4, to: 0..4, amount: 1..100}
#     do: 'POST /transfers {"from": {from}, "to": {to}, "amount": {amount}}'
# rules:
#   no-debts: {ask: GET /balances, value: /lowest, always: ">= 0"}

# 3. The cluster. For a replicated service, raise `nodes` and pass each node the addresses of all nodes with
#    "{clients:HOST:PORT}" in `arguments`.
peers: direct            # Nodes connect to each other directly, so local processes can be killed and paused only.
run:                     # Default options of `faultline run`; the command line overrides them.
  nodes: 1
  rate: 50               # Operations per second.
  faults: [kill, pause]
  every: 8s
  fault-duration: 1s
  duration: 20s

# A service that needs a database or a cache declares roles. Move `program` and `arguments` into a role, delete `peers`
# and `nodes`, and aim faults at roles and links, as in `faults: [kill:db, reset:app-db]`:
# roles:
#   db: {system: postgresql, setup: [{sql: "create table kv (k text primary key, v text)"}]}
#   app:
#     program: ../build/server
#     arguments: ["{client.port}", "{db.client}"]
#     count: 2
#     after: [db]
# clients: app
