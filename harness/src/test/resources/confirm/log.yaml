name: kv
program: ./kv
arguments: ["{client.port}", "{data}"]
peers: direct
http:
  read: GET /{key}
  write: PUT /{key}?{value}
  cas: PATCH /{key}?{expected},{value}
  increment: POST /{key}?{value}
run: {nodes: 1, rate: 30, duration: 2s, faults: none}
