name: store
program: ./store
arguments: ["{client}"]
peers: direct
http:
  read: GET /{key}
  write: PUT /{key}?{value}
run: {nodes: 1, cas: 0}
