rows: {pattern: '(?<f>\w+) (?<v>\S+) (?<s>\d+) (?<e>\d+)', skip: '#'}
model: queue
time: {call: .s, return: .e, unit: ns}
functions:
  - {when: {.f: enq}, f: enqueue, argument: .v}
  - {when: {.f: deq}, f: dequeue, result: .v}
