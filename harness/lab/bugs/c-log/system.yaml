name: c-log
description: A single-node key-value store in C, with a log, group commit and snapshots
program: ./bin/correct
arguments: ["{client.port}", "{data}", "{max-log-bytes}"]
peers: direct
run: {nodes: 1}
options: {max-log-bytes: 8192}
variants:
  max-log-bytes: [2048, 8192, 65536]
http:
  read: GET /get/{key}
  write: PUT /put/{key}/{value}
  cas: PUT /cas/{key}/{value}/{expected}
  append: POST /append/{key}/{value}
