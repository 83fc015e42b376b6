name: java-segments
description: A single-node key-value store in Java, with a write-ahead log, segments, a manifest and compaction
program: "{java}"
arguments:
  - -Dsun.net.httpserver.nodelay=true
  - -cp
  - "{here}/bin"
  - Store
  - "{client.port}"
  - "{data}"
  - "{max-log-bytes}"
  - "{max-segments}"
peers: direct
run: {nodes: 1}
options: {max-log-bytes: 256, max-segments: 2}
variants:
  max-log-bytes: [256, 1024, 8192]
  max-segments: [2, 4]
http:
  read: GET /get/{key}
  write: PUT /put/{key}/{value}
  cas: PUT /cas/{key}/{value}/{expected}
  append: POST /append/{key}/{value}
