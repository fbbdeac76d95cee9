// A process of hashicorp/raft nodes with BoltDB, which is told and asked the same as the benchmark's other programs: see NodeArguments and NodeCommands.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

var writes *writeSequence

func main() {
	var nodes []node
	for _, id := range strings.Split(os.Args[2], ",") {
		nodes = append(nodes, start(id, os.Args[1:]))
	}

	fmt.Println("started")
	input := bufio.NewScanner(os.Stdin)
	for input.Scan() {
		fmt.Println(answer(strings.Split(input.Text(), " "), nodes))
	}
}

func answer(request []string, nodes []node) string {
	node := nodes[0]
	for _, other := range nodes {
		if other.State() == raft.Leader {
			node = other
		}
	}

	leads := node.State() == raft.Leader
	switch request[0] {
	case "leads":
		return flag(leads)
	case "try":
		return flag(leads && node.Apply(make([]byte, 16), 0).Error() == nil)
	case "counts":
		node.state.lock.RLock()
		defer node.state.lock.RUnlock()
		return fmt.Sprint(counts(), " ", node.state.snapshots, node.state.applied)
	case "verify":
		return writes.verify()
	case "write":
		return closedLoop(writer(node, number(request[1])), number(request[2]), milliseconds(request[3]))
	case "rate":
		return openLoop(writer(node, number(request[1])), number(request[2]), milliseconds(request[3]))
	case "read":
		read := func() bool { return node.VerifyLeader().Error() == nil && node.state.contains(0) }
		return closedLoop(read, number(request[2]), milliseconds(request[3]))
	}

	panic("unknown request: " + request[0])
}

// writer continues the same sequence in every load, so that no value repeats.
func writer(leader node, bytes int) func() bool {
	if writes == nil {
		writes = newWriteSequence(leader, bytes)
	}

	return writes.send
}

func milliseconds(text string) time.Duration { return time.Duration(number(text)) * time.Millisecond }

func flag(holds bool) string {
	if holds {
		return "1"
	}

	return "0"
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	must(err)
	return value
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
