rows:
  pattern:
    - '\[(?<client>\d+)] call (?<f>\w+)\((?<value>\d*)\)'
    - '\[(?<client>\d+)] return ?(?<value>\d*)'
  skip: '#'
events: {invoke: {.f: [enq, deq]}}
model: queue
client: .client
functions:
  - {when: {.f: enq}, f: enqueue, argument: .value}
  - {when: {.f: deq}, f: dequeue, result: .value}
