model: register
client: .client_id
key: .key
time: {call: .call_time, return: .return_time}
functions:
  - {when: {.op_type: get}, f: read, result: .output_value}
  - {when: {.op_type: put}, f: write, argument: .input_value}
outcomes:
  - {when: {.status: not_found}, is: absent}
  - {when: {.status: timeout}, is: info}
  - {when: {.status: ok}, is: ok}
ignore: [.op_id]
