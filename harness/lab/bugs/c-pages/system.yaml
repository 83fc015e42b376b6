name: c-pages
description: A single-node key-value store in C, with a page file and a rollback journal
program: ./bin/correct
arguments: ["{client.port}", "{data}"]
peers: direct
run: {nodes: 1}
http:
  read: GET /get/{key}
  write: PUT /put/{key}/{value}
  cas: PUT /cas/{key}/{value}/{expected}
  append: POST /append/{key}/{value}
