services:
  db:
    image: faultline-test/store:correct
    pull_policy: never
    command: ["0.0.0.0:8080", /data, "1"]
    expose: [8080]
x-faultline:
  http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
