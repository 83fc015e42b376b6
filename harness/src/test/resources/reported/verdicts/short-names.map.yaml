model: register
client: .p
key: .k
time: {at: .t}
events: {invoke: {.type: invoke}, pair: .i}
functions:
  - {f: .f, argument: .v, result: .v}
