rows: .ops
model: register
client: .client
key: .key
time: {call: .call_us, return: .return_us, unit: us}
functions:
  - {when: {.op: set}, f: write, argument: .value}
  - {when: {.op: get}, f: read, result: .result.value}
outcomes:
  - {when: {.result.type: [ok, nil, value]}, is: ok}
  - {when: {.result.type: err}, is: info}
ignore: [.node, .result.error]
