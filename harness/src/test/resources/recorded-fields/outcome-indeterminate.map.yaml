model: register
client: .client
key: .key
time: {call: .call_ns, return: .return_ns}
functions:
  - {when: {.op: put}, f: write, argument: .input.value}
  - {when: {.op: get}, f: read, result: .output.value}
outcomes:
  - {when: {.outcome: indeterminate}, is: info}
  - {when: {.output.found: false}, is: absent}
  - {is: ok}
ignore: .id
