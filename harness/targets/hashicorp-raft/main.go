// A key-value store over HTTP on hashicorp/raft: BoltDB for log and votes, files for snapshots. The leader answers reads after VerifyLeader, and only once
// a Barrier of its own has shown that it applied everything from before its election.
package main

import (
	"encoding/json"
	"flag"
	"hash/crc32"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

const patience = 10 * time.Second

type command struct {
	Key, Value string
	IsCas      bool
	IsDelete   bool `json:",omitempty"`
	Expected   *string
}

// The value that a command found; nil for none.
type outcome struct {
	found *string
	isSet bool
}

type store struct {
	sync.RWMutex
	state
}

// state is the content of a snapshot. Index is that of the last command, because the library's applied index runs ahead of Apply.
type state struct {
	Index  uint64
	Values map[string]string
}

func (s *store) read(key string) *string {
	s.RLock()
	defer s.RUnlock()
	if value, ok := s.Values[key]; ok {
		return &value
	}
	return nil
}

func (s *store) Apply(entry *raft.Log) interface{} {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(err)
	}
	found := s.read(c.Key)
	isSet := !c.IsCas || (found == nil) == (c.Expected == nil) && (found == nil || *found == *c.Expected)
	s.Lock()
	defer s.Unlock()
	s.Index = entry.Index
	if c.IsDelete {
		delete(s.Values, c.Key)
	} else if isSet {
		s.Values[c.Key] = c.Value
	}
	return outcome{found, isSet}
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.RLock()
	defer s.RUnlock()
	content, err := json.Marshal(s.state)
	return snapshot(content), err
}

func (s *store) Restore(from io.ReadCloser) error {
	var restored state
	err := json.NewDecoder(from).Decode(&restored)
	s.Lock()
	defer s.Unlock()
	s.state = restored
	return err
}

func (s *store) digest(w http.ResponseWriter, _ *http.Request) {
	s.RLock()
	defer s.RUnlock()
	content, _ := json.Marshal(s.Values)
	json.NewEncoder(w).Encode(map[string]uint64{"applied": s.Index, "hash": uint64(crc32.ChecksumIEEE(content))})
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (s snapshot) Release() {}

type server struct {
	*raft.Raft
	*store
	clientPort string
	// epoch counts the changes of this node's leadership, from 1. barrierEpoch is the epoch of the last barrier.
	epoch, barrierEpoch int64
}

// mayRead reports whether this node leads and has applied the entries of earlier leaders, which takes one barrier in each leadership.
func (s *server) mayRead() bool {
	epoch := atomic.LoadInt64(&s.epoch)
	if atomic.LoadInt64(&s.barrierEpoch) != epoch {
		if s.Barrier(patience).Error() != nil {
			return false
		}
		atomic.StoreInt64(&s.barrierEpoch, epoch)
	}
	return s.VerifyLeader().Error() == nil && atomic.LoadInt64(&s.epoch) == epoch
}

func (s *server) keys(w http.ResponseWriter, r *http.Request) {
	if s.State() != raft.Leader {
		s.redirect(w, r)
		return
	}
	path := strings.Split(r.URL.Path, "/")
	c := command{Key: path[2]}
	switch r.Method {
	case http.MethodGet:
		if !s.mayRead() {
			http.Error(w, "not the leader any more", http.StatusServiceUnavailable)
		} else if value := s.read(c.Key); value == nil {
			http.NotFound(w, r)
		} else {
			io.WriteString(w, *value)
		}
		return
	case http.MethodPut:
		value, _ := io.ReadAll(r.Body)
		c.Value = string(value)
	case http.MethodDelete:
		c.IsDelete = true
	case http.MethodPost:
		c.IsCas = true
		if err := json.NewDecoder(r.Body).Decode(&c); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
	}
	entry, _ := json.Marshal(c)
	future := s.Raft.Apply(entry, patience)
	switch err := future.Error(); err {
	case nil:
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress: // It was not proposed.
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	default:
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if result := future.Response().(outcome); !result.isSet {
		w.WriteHeader(http.StatusConflict)
		json.NewEncoder(w).Encode(map[string]*string{"found": result.found})
	}
}

func (s *server) redirect(w http.ResponseWriter, r *http.Request) {
	host, _, err := net.SplitHostPort(string(s.Leader()))
	if err != nil {
		http.Error(w, "no leader", http.StatusServiceUnavailable)
		return
	}
	http.Redirect(w, r, "http://"+net.JoinHostPort(host, s.clientPort)+r.URL.Path, http.StatusTemporaryRedirect)
}

func (s *server) status(w http.ResponseWriter, r *http.Request) {
	role := "follower"
	if s.State() == raft.Leader {
		role = "leader"
	}
	stats := s.Stats()
	json.NewEncoder(w).Encode(map[string]string{
		"role": role, "term": stats["term"], "applied": stats["applied_index"], "snapshot": stats["last_snapshot_index"],
		"members": stats["latest_configuration"]})
}

func (s *server) add(w http.ResponseWriter, r *http.Request) {
	member := r.FormValue("member")
	await(w, s.AddNonvoter(raft.ServerID(member), raft.ServerAddress(member), 0, patience))
}

func (s *server) promote(w http.ResponseWriter, r *http.Request) {
	member := r.FormValue("member")
	await(w, s.AddVoter(raft.ServerID(member), raft.ServerAddress(member), 0, patience))
}

func (s *server) remove(w http.ResponseWriter, r *http.Request) {
	await(w, s.RemoveServer(raft.ServerID(r.FormValue("member")), 0, patience))
}

func (s *server) transfer(w http.ResponseWriter, r *http.Request) {
	to := r.FormValue("to")
	await(w, s.LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to)))
}

func await(w http.ResponseWriter, future raft.Future) {
	if err := future.Error(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	address := flag.String("address", "", "for peers, IP:PORT")
	clientPort := flag.String("client-port", "", "for clients, on the same IP")
	members := flag.String("members", "", "addresses of all nodes, with commas")
	data := flag.String("data", "", "directory")
	threshold := flag.Uint64("snapshot-threshold", 1000, "entries between snapshots")
	trailing := flag.Int64("trailing-logs", 10, "entries that stay in the log after a snapshot; -1 for a tenth of the threshold")
	joins := flag.Bool("join", false, "wait to be added to an existing cluster")
	flag.Parse()

	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*address)
	config.SnapshotThreshold = *threshold
	config.TrailingLogs = *threshold / 10
	if *trailing >= 0 {
		config.TrailingLogs = uint64(*trailing)
	}
	config.SnapshotInterval = time.Second
	// LeaderCh would drop a change that comes while nobody receives.
	leadership := make(chan bool)
	config.NotifyCh = leadership
	disk, err := boltdb.NewBoltStore(filepath.Join(*data, "raft.db"))
	must(err)
	snapshots, err := raft.NewFileSnapshotStore(*data, 2, os.Stderr)
	must(err)
	transport, err := raft.NewTCPTransport(*address, nil, 3, time.Second, os.Stderr)
	must(err)
	var cluster raft.Configuration
	for _, member := range strings.Split(*members, ",") {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
	}
	if !*joins {
		if err := raft.BootstrapCluster(config, disk, disk, snapshots, transport, cluster); err != raft.ErrCantBootstrap {
			must(err)
		}
	}
	values := &store{state: state{Values: map[string]string{}}}
	node, err := raft.NewRaft(config, values, disk, disk, snapshots, transport)
	must(err)

	s := &server{Raft: node, store: values, clientPort: *clientPort, epoch: 1}
	go func() {
		for range leadership {
			atomic.AddInt64(&s.epoch, 1)
		}
	}()
	http.HandleFunc("/keys/", s.keys)
	http.HandleFunc("/status", s.status)
	http.HandleFunc("/digest", s.digest)
	http.HandleFunc("/add", s.add)
	http.HandleFunc("/promote", s.promote)
	http.HandleFunc("/remove", s.remove)
	http.HandleFunc("/transfer", s.transfer)
	http.HandleFunc("/snapshot", func(w http.ResponseWriter, _ *http.Request) { await(w, node.Snapshot()) })
	host, _, err := net.SplitHostPort(*address)
	must(err)
	must(http.ListenAndServe(net.JoinHostPort(host, *clientPort), nil))
}
