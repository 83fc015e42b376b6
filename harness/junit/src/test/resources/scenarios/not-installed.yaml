name: not-installed
program: not-installed
arguments: ["{client}"]
peers: direct
