rows: .operations
model: map=existed
client: .client_id
key: .input.key
time: {call: .call, return: .return}
functions:
  - {when: {.input.op: 0}, f: read, result: .output.value}
  - {when: {.input.op: 1}, f: write, argument: .input.value}
  - {when: {.input.op: 2}, f: delete, result: .output.existed}
ignore: [.output.found]
