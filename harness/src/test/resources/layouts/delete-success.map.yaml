model: map=existed
client: .client_id
key: .input.key
time: {call: .call, return: .return}
functions:
  - {when: {.input.kind: [put, set]}, f: write, argument: .input.value}
  - {when: {.input.kind: get}, f: read, result: .output.value}
  - {when: {.input.kind: [del, delete]}, f: delete, result: .output.success}
