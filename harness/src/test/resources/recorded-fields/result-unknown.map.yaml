model: register
client: .client
time: {call: .call_ns, return: .return_ns}
functions:
  - {when: {.kind: write}, f: write, argument: .value}
  - {f: read, result: .value}
outcomes:
  - {when: {.result: unknown}, is: info}
  - {is: ok}
