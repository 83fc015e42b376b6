rows: .
model: map
client: .ClientId
key: .Input.Key
time: {call: .Call, return: .Return, unit: ns}
functions:
  - {when: {.Input.operation_name: KVInsert}, f: write, argument: .Input.Value, result: .Input.Result}
  - {when: {.Input.operation_name: KVErase}, f: delete, result: .Input.Result}
absent: [0]
ignore: [.Output]
