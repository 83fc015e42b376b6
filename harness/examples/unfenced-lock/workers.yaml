# Workers that update a document under a Redis lock without fencing, and so can overwrite each other's entries.
# Needs the Debian packages redis-server and python3-redis.
name: workers
options: {fixed: no}  # --arguments fixed=yes turns the fix on
roles:
  redis:
    program: redis-server
    arguments: [--bind, "{client.host}", --port, "{client.port}", --dir, "{data}", --save, "",
      --appendonly, "yes", --appendfsync, always]
  worker:
    program: ./worker.py
    count: 2
    arguments: ["{client.port}", "{redis.client}", "fixed={fixed}"]
    after: [redis]
clients: worker
http: {failed: [409]}  # another worker holds the lock
operations:
  add:
    arguments: {entry: unique}
    do: PUT /entries/{entry}
rules:
  entries-kept: {ask: GET /entries, always: each add.entry exactly once}
