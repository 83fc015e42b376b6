// Exercises what the fast path for Go replaces: reads and writes of non-blocking descriptors, futex wakes, and epoll
// without a timeout. The output must not depend on the schedule.
package main

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func connect(listener net.Listener) (*net.TCPConn, *net.TCPConn) {
	client, err := net.Dial("tcp", listener.Addr().String())
	must(err)
	server, err := listener.Accept()
	must(err)
	return client.(*net.TCPConn), server.(*net.TCPConn)
}

// echo sends messages with sizes on both sides of the fast path's limits, and returns the checksum of the replies.
func echo(client, server *net.TCPConn, salt int) uint32 {
	go func() {
		buffer := make([]byte, 1000+977*salt)
		for {
			n, err := server.Read(buffer)
			if err != nil {
				server.Close()
				return
			}
			server.Write(buffer[:n])
		}
	}()
	sum := crc32.NewIEEE()
	for _, size := range []int{1, 7, 8, 100, 4095, 4096, 4097, 8191, 8192, 8193, 33000, 3} {
		message := make([]byte, size)
		for i := range message {
			message[i] = byte(i*31 + i/256 + salt)
		}
		_, err := client.Write(message)
		must(err)
		_, err = io.CopyN(sum, client, int64(size))
		must(err)
	}
	client.CloseWrite()
	_, err := client.Read(make([]byte, 1))
	if err != io.EOF {
		panic(err)
	}
	client.Close()
	return sum.Sum32()
}

// manyConnections uses more descriptors at once than the fast path caches.
func manyConnections(listener net.Listener) {
	sums := make([]uint32, 12)
	var group sync.WaitGroup
	for i := range sums {
		client, server := connect(listener)
		group.Add(1)
		go func(i int) {
			defer group.Done()
			sums[i] = echo(client, server, i)
		}(i)
	}
	group.Wait()
	fmt.Printf("echoes: %x\n", sums)
}

// smallWrites overflows the queue of writes, and then the socket's buffer.
func smallWrites(listener net.Listener) {
	client, server := connect(listener)
	go func() {
		for i := 0; i < 5000; i++ {
			fmt.Fprintf(client, "%*d", 1+i%300, i)
		}
		client.Close()
	}()
	time.Sleep(20 * time.Millisecond)
	sum := crc32.NewIEEE()
	n, err := io.Copy(sum, server)
	fmt.Printf("small writes: %d %x %v\n", n, sum.Sum32(), err)
}

func failures(listener net.Listener) {
	client, server := connect(listener)
	buffer := make([]byte, 2)
	client.Write([]byte("abc"))
	for i := 0; i < 2; i++ {
		n, _ := server.Read(buffer)
		fmt.Printf("partial read: %s\n", buffer[:n])
	}
	server.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	_, err := server.Read(buffer)
	fmt.Println("deadline:", errors.Is(err, os.ErrDeadlineExceeded))
	server.SetReadDeadline(time.Time{})
	client.SetLinger(0)
	client.Close()
	_, err = server.Read(buffer)
	fmt.Println("reset:", errors.Is(err, syscall.ECONNRESET))
	_, err = server.Write(buffer)
	fmt.Println("broken pipe:", errors.Is(err, syscall.EPIPE))
}

// reusedNumbers closes cached descriptors with data in them, and opens others with the same numbers.
func reusedNumbers() {
	for i := 0; i < 3; i++ {
		reader, writer, err := os.Pipe()
		must(err)
		buffer := make([]byte, 16)
		fmt.Fprint(writer, "first ", i)
		n, _ := reader.Read(buffer)
		fmt.Fprint(writer, "never read")
		reader.Close()
		writer.Close()
		fmt.Printf("pipe: %s\n", buffer[:n])
	}
}

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	manyConnections(listener)
	smallWrites(listener)
	failures(listener)
	reusedNumbers()
}
