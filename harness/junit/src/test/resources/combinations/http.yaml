name: store
program: ./correct/store
image: faultline-test/store:correct
arguments: ["{client}", "{data}", "{index}", "{clients:ADDRESS}"]
peers: direct
http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
