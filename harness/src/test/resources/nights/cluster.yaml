name: kv
program: ./kv
arguments: ["{client.port}", "{data}", "{clients:PORT}"]
peers: direct
http:
  read: GET /kv/{key}
  write: PUT /kv/{key} {value}
  cas: PUT /kv/{key}?expected={expected} {value}
