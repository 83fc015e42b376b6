package raft

// inSnapshot returns whether the latest snapshot covers the index. Such an entry is committed, and so matches the
// leader's even if it is no longer in the log.
func (r *Raft) inSnapshot(index uint64) bool {
	last, _ := r.getLastSnapshot()
	return index <= last
}

// discardStaleLog empties the log unless it contains or follows the snapshot's last entry (Raft paper, figure 13).
func (r *Raft) discardStaleLog() {
	index, term := r.getLastSnapshot()
	first, err := r.logs.FirstIndex()
	if err != nil {
		panic(err)
	}
	var entry Log
	if first == 0 || first > index || r.logs.GetLog(index, &entry) == nil && entry.Term == term {
		return
	}
	last, _ := r.getLastLog()
	if err := r.logs.DeleteRange(first, last); err != nil {
		panic(err)
	}
	r.setLastLog(0, 0)
}
