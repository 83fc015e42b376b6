# A leader can send but not receive. Its successor commits its proposals, and after the partition heals the old leader
# forwards them again.
name: apply-twice
deviation: apply-twice
duration: 30s
faults: [partition:deaf-leader]
every: 4s
fault-duration: 3s
