model: cas-register
client: .process
key: .key
time: {call: .call, return: .return}
functions:
  - {f: .op, argument: .input, result: .output}
