model: cas-register
functions:
  - {when: {.f: cas}, f: cas, argument: [.value.old, .value.new], result: .value}
  - {f: .f, argument: .value, result: .value}
