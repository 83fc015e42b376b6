# An isolated leader that does not yet know it was replaced serves stale reads. The shorter the election timeout is
# relative to the heartbeat interval, the more often the others elect a new leader before it notices.
name: leader-local-read
deviation: leader-local-read
duration: 40s
rate: 800
keys: 3
faults: [partition:isolate-leader]
every: 1600ms
fault-duration: 1200ms
heartbeat: 60ms
election: 300ms
