model: register
outcomes:
  - {when: {.Error: null}, is: ok}
  - {is: info}
