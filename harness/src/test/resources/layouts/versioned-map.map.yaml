model: register
functions:
  - {when: {.f: write}, f: write, argument: .value}
  - {when: {.f: read}, f: read, result: .value.value}
