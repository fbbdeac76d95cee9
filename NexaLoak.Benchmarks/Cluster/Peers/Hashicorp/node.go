package main

import (
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const cachedLogs = 16384

type node struct {
	*raft.Raft
	state *machine
}

// start runs one node. The arguments are those of NodeArguments.cs.
func start(id string, arguments []string) node {
	addresses, election := strings.Split(arguments[2], ","), milliseconds(arguments[3])
	address, listen := addresses[number(id)-1], strings.Split(arguments[5], ",")[number(id)-1]
	folder := filepath.Join(arguments[0], "node"+id)
	must(os.MkdirAll(folder, 0o700))

	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(address)
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = election, election, election
	config.SnapshotThreshold, config.SnapshotInterval = uint64(number(arguments[6])), 100*time.Millisecond
	config.MaxAppendEntries = 1024
	config.Logger = hclog.NewNullLogger()
	setIfSupported(config, "BatchApplyCh", true)

	network := &raft.NetworkTransportConfig{
		Stream:  listenTLS(arguments[0], id, listen, address),
		MaxPool: 3,
		Timeout: 10 * time.Second,
		Logger:  config.Logger,
	}
	if listen != address {
		// The default of 2 is meant for short round trips.
		setIfSupported(network, "MaxRPCsInFlight", 128)
	}

	store, err := raftboltdb.NewBoltStore(filepath.Join(folder, "log"))
	must(err)
	cache, err := raft.NewLogCache(cachedLogs, countedLog{store})
	must(err)
	snapshots, err := raft.NewFileSnapshotStore(folder, 1, io.Discard)
	must(err)
	var servers []raft.Server
	for _, address := range addresses {
		servers = append(servers, raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)})
	}

	transport := countedTransport{raft.NewNetworkTransportWithConfig(network)}
	must(raft.BootstrapCluster(config, cache, store, snapshots, transport, raft.Configuration{Servers: servers}))
	state := &machine{values: map[uint16][]byte{}}
	started, err := raft.NewRaft(config, state, cache, store, snapshots, transport)
	must(err)
	return node{started, state}
}

// setIfSupported sets an option that version 1.1, in Debian 12, does not have.
func setIfSupported(config interface{}, name string, value interface{}) {
	if field := reflect.ValueOf(config).Elem().FieldByName(name); field.IsValid() {
		field.Set(reflect.ValueOf(value))
	}
}
