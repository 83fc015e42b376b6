name: c-quorum
description: A key-value store in C that reads from and writes to majorities, with a log on each node
program: ./bin/correct
arguments: ["{index}", "{client}", "{cluster:ADDRESS}", "{data}"]
peers: direct
run: {nodes: 3, cas: 0}
http:
  read: GET /kv/{key}
  write: PUT /kv/{key}/{value}
