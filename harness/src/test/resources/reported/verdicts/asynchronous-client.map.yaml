model: register
client: .process
events: {invoke: {.type: invoke}, pair: .id}
functions:
  - {f: .f, argument: .value, result: .value}
