# yaml-language-server: $schema=schemas/system.schema.json
# Describes a system with its own protocol to Faultline. As generated, it tests the example in Server.java.
# To test your system, edit the three numbered parts and Driver.java, and delete Server.java.
name: my-system

# 1. How to start one node. The program must stay in the foreground.
#    `program` is a command on the PATH or a path relative to this file, such as ../build/server.
#    {client.port} is the port to listen on, and {data} a directory that survives restarts.
#    {here} is the directory of this file. Quote any value that begins with a brace.
program: "{java}"
arguments: ["{here}/Server.java", "{client.port}", "{data}"]

# 2. The driver, which Faultline compiles, and the client library that it needs.
client: Driver.java
# libraries: ["com.example:my-client:1.0"]     # Maven coordinates.

# 3. The cluster. For a replicated system, raise `nodes` and pass each node the addresses of all nodes with
#    "{clients:HOST:PORT}" in `arguments`.
peers: direct            # Nodes connect to each other directly, so local processes can be killed and paused only.
run:                     # Default options of `faultline run`; the command line overrides them.
  nodes: 1
  rate: 50               # Operations per second.
  faults: [kill, pause]
  every: 8s
  fault-duration: 1s
  duration: 20s
