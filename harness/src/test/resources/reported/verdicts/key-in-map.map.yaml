model: register
functions:
  - {when: {.f: write}, f: write, key: .value.key, argument: .value.value}
  - {f: read, key: .value, result: .value.value}
