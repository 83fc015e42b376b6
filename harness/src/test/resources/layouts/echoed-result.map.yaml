model: cas-register
client: .Client
key: .Input.Key
time: {call: .Call, return: .Return}
functions:
  - {when: {.Input.Op: put}, f: write, argument: .Input.Value}
  - {when: {.Input.Op: cas}, f: cas, argument: [.Input.Expect, .Input.Value], result: .Result.swapped}
  - {when: {.Input.Op: get}, f: read, result: .Result.value}
ignore: [.Result.found]
