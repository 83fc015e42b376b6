model: register
key: .Input.Key
functions:
  - {when: {.Input.Op: 1}, f: write, argument: .Input.Value}
  - {when: {.Input.Op: 0}, f: read, result: .Output.Value}
outcomes:
  - {when: {.Output.Err: OK}, is: ok}
ignore: [.Input.Version, .Output.Version]
