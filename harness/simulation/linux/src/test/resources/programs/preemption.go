// Goroutines that wait without blocking, and so must be preempted. Prints how late each wait ended.
package main

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
)

func wait(name string, loop func(*int32)) {
	time.Sleep(2 * time.Second) // The runtime's monitor thread goes idle.
	for i := 0; i < 50; i++ {
		time.Sleep(time.Microsecond)
	}
	var flag int32
	start := time.Now()
	go loop(&flag)
	time.Sleep(time.Millisecond)
	runtime.GC()
	atomic.StoreInt32(&flag, 1)
	fmt.Println(name, time.Since(start).Milliseconds())
}

// Prints how many thousand iterations a loop needs for each 100 ms, if other calls interrupt its polling.
func interrupted() {
	count := 0
	for start := time.Now(); time.Since(start) < time.Second; count++ {
		if count%50000 == 0 {
			syscall.Getuid()
		}
	}
	fmt.Println("interrupted", count/10000)
}

func main() {
	interrupted()
	wait("load", func(flag *int32) {
		for atomic.LoadInt32(flag) == 0 {
		}
	})
	wait("clock", func(flag *int32) {
		for atomic.LoadInt32(flag) == 0 {
			time.Now()
		}
	})
	wait("gosched", func(flag *int32) {
		for atomic.LoadInt32(flag) == 0 {
			runtime.Gosched()
		}
	})
	wait("select", func(flag *int32) {
		never := make(chan int)
		for atomic.LoadInt32(flag) == 0 {
			select {
			case <-never:
			default:
			}
		}
	})
}
