// RawNode measures etcd's Raft core alone: three nodes in one thread, with a network and disks that take no time. For each line of its input, a number of
// milliseconds, it prints how many nanoseconds a command took from its proposal to its commit on all three.
package main

import (
	"bufio"
	"fmt"
	"io/ioutil"
	"log"
	"os"
	"strconv"
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const (
	batch = 64
	// As many entries as our core keeps for members that lag.
	kept = 10000
)

type node struct {
	raw       *raft.RawNode
	storage   *raft.MemoryStorage
	committed uint64
}

var network []pb.Message

func main() {
	nodes := start()
	entries := make([]pb.Entry, batch)
	for i := range entries {
		entries[i].Data = make([]byte, 16)
	}

	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		milliseconds, err := strconv.Atoi(lines.Text())
		check(err)
		began := time.Now()
		commands, first := 0, nodes[0].committed
		for ; time.Since(began) < time.Duration(milliseconds)*time.Millisecond; commands += batch {
			// In one message: Propose would send each command by itself.
			check(nodes[0].raw.Step(pb.Message{Type: pb.MsgProp, From: 1, Entries: append([]pb.Entry(nil), entries...)}))
			settle(nodes)
		}

		if nodes[0].committed-first != uint64(commands) {
			log.Fatal("not all proposals were committed")
		}

		fmt.Printf("%.1f\n", float64(time.Since(began).Nanoseconds())/float64(commands))
	}
}

func start() []*node {
	peers := []raft.Peer{{ID: 1}, {ID: 2}, {ID: 3}}
	var nodes []*node
	for _, peer := range peers {
		storage := raft.NewMemoryStorage()
		raw, err := raft.NewRawNode(&raft.Config{
			ID: peer.ID, ElectionTick: 10, HeartbeatTick: 1, Storage: storage, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
			Logger: &raft.DefaultLogger{Logger: log.New(ioutil.Discard, "", 0)},
		})
		check(err)
		check(raw.Bootstrap(peers))
		nodes = append(nodes, &node{raw: raw, storage: storage})
	}

	settle(nodes)
	check(nodes[0].raw.Campaign())
	settle(nodes)
	return nodes
}

// settle carries messages until nobody has anything to say.
func settle(nodes []*node) {
	for {
		for _, n := range nodes {
			n.drain()
		}

		if len(network) == 0 {
			break
		}

		arriving := network
		network = nil
		for _, message := range arriving {
			check(nodes[message.To-1].raw.Step(message))
		}
	}

	if nodes[2].committed != nodes[0].committed {
		log.Fatal("the batch is not committed everywhere")
	}
}

func (n *node) drain() {
	for n.raw.HasReady() {
		ready := n.raw.Ready()
		if !raft.IsEmptyHardState(ready.HardState) {
			check(n.storage.SetHardState(ready.HardState))
		}

		check(n.storage.Append(ready.Entries))
		network = append(network, ready.Messages...)
		for _, entry := range ready.CommittedEntries {
			n.committed = entry.Index
			if entry.Type == pb.EntryConfChange {
				var change pb.ConfChange
				check(change.Unmarshal(entry.Data))
				n.raw.ApplyConfChange(change)
			}
		}

		n.raw.Advance(ready)
	}

	if first, err := n.storage.FirstIndex(); err == nil && n.committed > first+2*kept {
		check(n.storage.Compact(n.committed - kept))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
