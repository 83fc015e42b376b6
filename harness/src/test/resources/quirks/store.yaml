name: quirks
program: ./store.py
options: {quirks: none}
arguments: ["{client.port}", "{data}", "{quirks}"]
peers: direct
http:
  read: GET /kv/{key}
  write: PUT /kv/{key} {value}
run: {nodes: 1, cas: 0, rate: 100, duration: 5s, every: 2s, fault-duration: 300ms}
faults:
  backup: {on: cluster, begin: POST /backup}
