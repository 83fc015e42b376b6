model: cas-register
functions:
  - {when: {.op: set, .nx: true}, f: cas, argument: [null, .value]}
outcomes:
  - {when: {.result: OK}, is: ok}
  - {is: mismatch}
