# A leader can send but not receive. Its proposals reach all followers, but it gets no reply, steps down, and reports
# them as failed.
name: fail-on-step-down
deviation: fail-on-step-down
duration: 30s
faults: [partition:deaf-leader]
every: 4s
fault-duration: 3s
