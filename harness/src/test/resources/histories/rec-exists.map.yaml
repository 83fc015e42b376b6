model: register
functions:
  - {when: {.Input.op: [put, write]}, f: write, argument: .Input.value}
  - {when: {.Input.op: [get, read]}, f: read, result: .Output.value}
outcomes:
  - {when: {.Output.exists: false}, is: absent}
  - {is: ok}
