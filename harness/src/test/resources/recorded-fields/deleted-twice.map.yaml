model: map=existed
client: .client
key: .key
time: {call: .call, return: .end}
functions:
  - {f: .op, argument: .value, result: .result}
