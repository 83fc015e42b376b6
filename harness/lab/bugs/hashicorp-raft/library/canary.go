package raft

import (
	"os"
	"path/filepath"
	"sync/atomic"
)

var (
	selectedBug              = filepath.Base(os.Args[0])
	wasReached, wasTriggered atomic.Bool

	// votedSinceStart serves the bug forgotten-vote. Only Raft's main goroutine uses it.
	votedSinceStart bool
)

func init() {
	canary("", false) // Every run covers this function, so coverage does not reveal a bug.
}

// canary returns whether the bug is selected. If so, it logs once that it was reached, and once that it was triggered.
//
//go:noinline
func canary(bug string, triggered bool) bool {
	if bug != selectedBug {
		return false
	}
	if !wasReached.Swap(true) {
		os.Stderr.WriteString("canary: " + bug + " reached\n")
	}
	if triggered && !wasTriggered.Swap(true) {
		os.Stderr.WriteString("canary: " + bug + " triggered\n")
	}
	return true
}
