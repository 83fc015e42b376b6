# This run must fail. It injects a known bug to prove that the CI pipeline would notice one, so expect exit code 1.
name: canary
deviation: acknowledge-before-commit
duration: 20s
faults: [partition:isolate-leader]
every: 4s
fault-duration: 3s
seed: 42
