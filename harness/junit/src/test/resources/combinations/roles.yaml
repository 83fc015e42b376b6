name: roles
roles:
  db:
    program: ./correct/store
    image: faultline-test/store:correct
    arguments: ["{client}", "{data}", "1"]
  app:
    program: ./correct/store
    image: faultline-test/store:correct
    after: [db]
    arguments: ["{client}", "{data}", "2", "{db.client}"]
clients: app
http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
