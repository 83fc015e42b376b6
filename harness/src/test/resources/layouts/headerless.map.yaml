rows: {columns: [written, read, start, end], skip: PerSecond}
model: register
time: {call: .start, return: .end, unit: s}
functions:
  - {when: {.written: null}, f: read, result: .read}
  - {f: write, argument: .written}
absent: [<nil>]
