model: map
functions:
  - {when: {.f: write}, f: write, argument: .value, result: .previous}
  - {when: {.f: read}, f: read, result: .value}
absent: [0]
