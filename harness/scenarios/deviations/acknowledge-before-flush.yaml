# All nodes are killed at once and lose writes that they had acknowledged but not yet passed to the operating system.
name: acknowledge-before-flush
deviation: acknowledge-before-flush
duration: 30s
faults: [kill:all]
every: 6s
fault-duration: 1s
