name: store
program: ./correct/store
image: faultline-test/store:correct
arguments: ["{client}", "{data}", "{index}", "{clients:ADDRESS}"]
peers: direct
client: {program: ./client, arguments: ["{client.host}", "{client.port}"]}
run: {cas: 0}
