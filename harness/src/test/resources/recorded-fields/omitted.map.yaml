model: cas-register=0
absent: []
functions:
  - {when: {.op: cas, .expected: null}, f: cas, argument: [0, .value]}
  - {when: {.op: cas}, f: cas, argument: [.expected, .value]}
  - {when: {.op: write}, f: write, argument: .value}
  - {when: {.op: read}, f: read, result: .value}
outcomes:
  - {when: {.op: cas, .ok: null}, is: mismatch}
  - {is: ok}
