# Bugs are named by their issue in ZooKeeper's tracker.
language: Java
origin: released
reserved: true
buggy: --system=zookeeper:3.9.1
fixed: --system=zookeeper:3.9.5
bugs:
  "2332":
    what: A server cannot start after a crash between creating a log file and writing its header.
    triggered: 'FileHeader.deserialize'
    kind: 'EOFException'
  "4394":
    what: A follower fails when a commit arrives while it synchronizes with the leader.
    triggered: 'NullPointerException.*"pif" is null'
    kind: 'NullPointerException.*syncWithLeader'
    only-logged: true
  "4409":
    what: A follower's sync thread dies when the connection to the leader closes.
    triggered: 'NullPointerException.*"this.learner.sock" is null'
    kind: 'NullPointerException.*SendAckRequestProcessor'
    only-logged: true
