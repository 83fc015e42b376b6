model: map=cas
client: .client
key: .key
time: {call: .call, return: .end}
functions:
  - {when: {.op: get}, f: read, result: .result}
  - {f: .op, argument: .value}
