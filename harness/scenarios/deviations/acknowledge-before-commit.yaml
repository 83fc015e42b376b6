# An isolated leader keeps acknowledging writes that it can never commit.
name: acknowledge-before-commit
deviation: acknowledge-before-commit
duration: 20s
faults: [partition:isolate-leader]
every: 4s
fault-duration: 3s
