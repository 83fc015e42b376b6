model: register
client: .client
key: .key
time: {call: .req_time, return: .res_time}
functions:
  - {when: {.op_type: read}, f: read, result: .result}
  - {when: {.op_type: write}, f: write, argument: .value}
ignore: [.op_id]
