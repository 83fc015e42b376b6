# Bug in replicateTo: an error from sendLatestSnapshot ends the follower's goroutine.
272s/stop {/canary("replication-stops", err != nil) \&\& err != nil || stop {/
