name: not-built
program: ./build/store
arguments: ["{client}"]
peers: direct
