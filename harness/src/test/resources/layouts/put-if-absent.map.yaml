model: map=cas
client: .client
key: .key
time: {call: .call_ns, return: .return_ns, unit: ns}
functions:
  - {when: {.op: putIfAbsent}, f: cas, argument: [null, .value], result: .result}
  - {when: {.op: get}, f: read, result: .result}
