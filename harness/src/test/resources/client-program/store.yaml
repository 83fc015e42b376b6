name: store
options: {mode: correct}
program: [/usr/bin/python3, -SEu, "{here}/server.py", "{client.port}"]
peers: direct
client:
  program: [/usr/bin/python3, -SEu, client.py]
  arguments: ["{client.port}", "{mode}"]
  workloads: [counter, append]
  remove: true
run: {nodes: 1, concurrency: 4, rate: 20, duration: 4s, timeout: 3s}
