# Repair in setLastSnapshot: a slow local snapshot must not replace a newer one from the leader.
119i if index >= r.lastSnapshotIndex {
120a }
