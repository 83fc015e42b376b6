model: register
client: .client
key: .key
time: {call: .call, return: .end}
functions:
  - {f: .op, argument: .value, result: .result}
outcomes:
  - {when: {.error: {contains: KeyError}}, is: absent}
  - {is: ok}
