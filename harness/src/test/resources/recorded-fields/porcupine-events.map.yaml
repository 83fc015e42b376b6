model: cas-register=5
client: .ClientId
events: {invoke: {.Kind: false}, pair: .Id}
functions:
  - {when: {.Value.Op: 1}, f: write, argument: .Value.Value}
  - {when: {.Value.Op: 0}, f: read, result: .Value.Value}
ignore: .Value.Ok
