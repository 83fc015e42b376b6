model: stack
client: .client
key: .key
time: {call: .call, return: .end}
functions:
  - {when: {.op: push}, f: push, argument: .value.cell}
  - {f: pop, result: .result.popped}
ignore: [.value.stack, .result.stack]
