model: register
functions:
  - {when: {.Input.op: [put, write]}, f: write, argument: .Input.value}
  - {when: {.Input.op: [get, read]}, f: read, result: .Output}
