model: cas-register
key: .key
time: {call: .start, return: .end}
functions:
  - {f: .op, argument: .input, result: .output}
