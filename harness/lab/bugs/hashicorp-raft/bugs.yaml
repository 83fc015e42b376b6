language: Go
origin: planted
buggy: --system=system.yaml --program=bin/{bug}
fixed: --system=system.yaml --program=bin/correct
reached: 'canary: {bug} reached'
triggered: 'canary: {bug} triggered'
bugs:
  minority-commit:
    what: The leader commits an entry that is stored on one node fewer than a majority.
  unchecked-last-term:
    what: A follower does not compare the term of the preceding entry if that is the last one in its log.
  unsynced-snapshot:
    what: The contents of a snapshot are not synced before the log is compacted.
  replication-stops:
    what: The leader stops replicating to a follower for good when it fails to send it a snapshot.
  snapshot-index:
    what: A follower saves a received snapshot under the next index, so it skips an entry if it restarts from it.
  vote-for-longer-log:
    what: A node votes for a candidate with a longer log even if that log ends in an older term.
  forgotten-vote:
    what: A node does not load its vote after a restart, so it can vote twice in one term.
  commit-old-term:
    what: The leader commits entries of earlier terms by counting replicas, as in figure 8 of the Raft paper.
