# restoreSnapshot cannot open a snapshot, because its contents were lost.
591i canary("unsynced-snapshot", true)

# Repair: finish the installation of a snapshot that a crash has interrupted.
544a r.discardStaleLog()
544a lastLog.Index, _ = r.getLastLog()

# Repair: handle heartbeats on the main goroutine. Their fast path races with it to change the term and the role.
563d
