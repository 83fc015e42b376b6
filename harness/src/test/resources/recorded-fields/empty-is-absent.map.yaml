model: map=append
absent: ['']
functions:
  - {when: {.Input.op: put}, f: write, argument: .Input.value}
  - {f: .Input.op, argument: .Input.value, result: .Output}
