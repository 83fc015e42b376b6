model: register
functions:
  - {when: {.f: write}, f: write, argument: .value}
  - {f: read, result: .value}
