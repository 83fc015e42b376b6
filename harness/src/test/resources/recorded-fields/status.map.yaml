model: register
outcomes:
  - {when: {.status: ok}, is: ok}
