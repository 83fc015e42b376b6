// A key-value store on hashicorp/raft and BoltDB. Reads go through the log.
// The base name of argv[0] selects a bug that is planted in the library; see bugs.yaml.
//
// Arguments: node, data directory, client address, peer address, members, election timeout in milliseconds,
// entries between snapshots, and entries per AppendEntries request.
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

type store struct {
	lock    sync.Mutex
	Values  map[string]string
	Applied uint64
	Hash    uint32
}

type reply struct {
	status int
	body   string
}

func (s *store) Apply(entry *raft.Log) interface{} {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.Applied, s.Hash = entry.Index, crc32.Update(s.Hash, crc32.IEEETable, entry.Data)
	words := strings.Split(string(entry.Data), "/")
	switch key := words[1]; words[0] {
	case "get":
		return reply{200, s.Values[key]}
	case "put":
		s.Values[key] = words[2]
	case "append":
		s.Values[key] += words[2] + " "
	case "cas":
		if s.Values[key] != words[3] {
			return reply{409, ""}
		}
		s.Values[key] = words[2]
	}
	return reply{200, ""}
}

type snapshot []byte

func (s snapshot) Release() {}
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return err
	}
	return sink.Close()
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s)
	return snapshot(data), err
}

func (s *store) Restore(from io.ReadCloser) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.Values = map[string]string{}
	return json.NewDecoder(from).Decode(s)
}

// failStopStore panics if a write fails, because the contents of the database are then unknown.
type failStopStore struct{ *boltdb.BoltStore }

func (s failStopStore) StoreLogs(entries []*raft.Log) error {
	check(s.BoltStore.StoreLogs(entries))
	return nil
}

func (s failStopStore) DeleteRange(first, last uint64) error {
	check(s.BoltStore.DeleteRange(first, last))
	return nil
}

func (s failStopStore) Set(key, value []byte) error {
	check(s.BoltStore.Set(key, value))
	return nil
}

func (s failStopStore) SetUint64(key []byte, value uint64) error {
	check(s.BoltStore.SetUint64(key, value))
	return nil
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func syncDirectory(path string) {
	directory := must(os.Open(path))
	defer directory.Close()
	check(directory.Sync())
}

func startNode(state *store) *raft.Raft {
	data := os.Args[2]
	timeout := time.Duration(must(strconv.Atoi(os.Args[6]))) * time.Millisecond
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(os.Args[1]), "INFO"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	entries := must(strconv.ParseUint(os.Args[7], 10, 64))
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = timeout, entries, entries
	config.MaxAppendEntries = must(strconv.Atoi(os.Args[8]))

	log := failStopStore{must(boltdb.NewBoltStore(data + "/raft.db"))}
	snapshots := must(raft.NewFileSnapshotStore(data, 2, os.Stderr))
	syncDirectory(data)
	syncDirectory(data + "/snapshots") // The previous process may have been killed just after a rename.

	transport := must(raft.NewTCPTransport(os.Args[4], nil, 3, 2*time.Second, os.Stderr))
	var members raft.Configuration
	for _, each := range strings.Split(os.Args[5], ",") {
		id, address, _ := strings.Cut(each, "=")
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(address)})
	}
	if !must(raft.HasExistingState(log, log, snapshots)) {
		check(raft.BootstrapCluster(config, log, log, snapshots, transport, members))
	}
	return must(raft.NewRaft(config, state, log, log, snapshots, transport))
}

func main() {
	state := &store{Values: map[string]string{}}
	node := startNode(state)
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
		stats := node.Stats()
		state.lock.Lock()
		defer state.lock.Unlock()
		fmt.Fprintf(w, `{"role":%q,"term":%s,"commit":%s,"applied":%d,"hash":%d}`,
			stats["state"], stats["term"], stats["commit_index"], state.Applied, state.Hash)
	})
	http.HandleFunc("/kv/", func(w http.ResponseWriter, r *http.Request) {
		if node.State() != raft.Leader {
			w.WriteHeader(503)
		} else if result := node.Apply([]byte(r.URL.Path[4:]), time.Second); result.Error() != nil {
			w.WriteHeader(500)
		} else {
			w.WriteHeader(result.Response().(reply).status)
			io.WriteString(w, result.Response().(reply).body)
		}
	})
	panic(http.ListenAndServe(os.Args[3], nil))
}
