// Prints the stack that Go's runtime finds, and then makes a system call from the same line.
package main

import (
	"fmt"
	"runtime"
	"syscall"
)

type store struct{ depth int }

//go:noinline
func show() int {
	addresses := make([]uintptr, 64)
	frames := runtime.CallersFrames(addresses[:runtime.Callers(2, addresses)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		fmt.Printf("%s (%s:%d)\n", frame.Function, frame.File, frame.Line)
	}
	return 1
}

//go:noinline
func (s *store) commit() {
	if s.depth > 0 {
		s.depth--
		inlinedTwice(s)
		return
	}
	syscall.Fsync(show())
}

func inlined(s *store) { s.commit() }

func inlinedTwice(s *store) { inlined(s) }

func main() {
	done := make(chan bool)
	go func() {
		defer close(done)
		inlinedTwice(&store{2})
	}()
	<-done
}
