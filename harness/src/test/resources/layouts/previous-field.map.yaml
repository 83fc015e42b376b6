model: map
functions:
  - {when: {.op: put}, f: write, argument: .value, result: .previous}
  - {when: {.op: get}, f: read, result: .result}
absent: [0]
