// The "split" mode of counter.c, with two goroutines that share one thread.
package main

import (
	"fmt"
	"sync"
	"time"
)

var mutex sync.Mutex
var counter int

func split() {
	mutex.Lock()
	seen := counter
	mutex.Unlock()
	mutex.Lock()
	counter = seen + 1
	mutex.Unlock()
}

func work(done chan bool) {
	for i := 0; i < 100; i++ {
		split()
		time.Sleep(20 * time.Millisecond)
	}
	done <- true
}

// Release is inlined into its pointer wrapper, and leaves no instruction there.
type buffer []byte

func (buffer) Release() {}

var resource interface{ Release() }

func main() {
	resource = buffer{}
	resource.Release()
	done := make(chan bool)
	go work(done)
	go work(done)
	<-done
	<-done
	fmt.Println(counter)
}
