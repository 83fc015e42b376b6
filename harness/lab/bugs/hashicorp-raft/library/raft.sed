# Bug in appendEntries.
1278a if canary("unchecked-last-term", lastTerm != a.PrevLogTerm) { prevLogTerm = a.PrevLogTerm }

# Bugs in requestVote. Both are triggered only if the vote is granted.
1451i votedForOther := lastVoteTerm == req.Term && !bytes.Equal(lastVoteCandBytes, req.Candidate)
1451i if !votedSinceStart && lastVoteTerm > 0 && canary("forgotten-vote", false) { lastVoteTerm = 0 }
1484i if votedForOther { canary("forgotten-vote", true) }
1694a votedSinceStart = true
1462s/if /if !(canary("vote-for-longer-log", false) \&\& req.LastLogIndex > lastIdx) \&\& /
1484i canary("vote-for-longer-log", req.LastLogTerm < lastTerm)

# Bug in installSnapshot.
1543i savedIndex := req.LastLogIndex
1543i if canary("snapshot-index", true) { savedIndex++ }
1543s/req.LastLogIndex/savedIndex/

# Repair: accept entries that a snapshot has replaced, or the leader may send them forever.
1273s/if .*/if !r.inSnapshot(a.PrevLogEntry) {/
1309a if r.inSnapshot(entry.Index) { continue }

# Repair: a follower commits only entries that this request has shown to match the leader's.
1362a idx = max(r.getCommitIndex(), min(idx, a.PrevLogEntry+uint64(len(a.Entries))))

# Repair: a late snapshot must not undo applied entries, and a new one must not leave conflicting entries behind.
1530a if req.LastLogIndex <= r.getLastApplied() { resp.Success = true; return }
1598a r.discardStaleLog()

# Repair: save a vote's candidate before its term. Otherwise a crash in between leaves a vote in the new term for the
# previous candidate, whose log is then not checked.
1695{h;d}
1696,1697{H;d}
1700G
