# build.sh makes a copy for each build, in which it replaces BROKEN.
name: java-store
program: ["{java}", -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -jar, "{here}/store.jar", "BROKEN"]
image: faultline-test/java:correct
arguments: ["{client.host}", "{client.port}", "{data}"]
peers: direct
http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
