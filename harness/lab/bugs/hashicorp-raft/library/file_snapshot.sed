# Bug in finalize: skip the sync.
465i if !canary("unsynced-snapshot", false) {
467a }
