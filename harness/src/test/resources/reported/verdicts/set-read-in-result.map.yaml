model: set
functions:
  - {when: {.f: add}, f: add, argument: .value}
  - {f: read, result: .result}
