package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand"
	"sync"
	"sync/atomic"
)

const sampledKeys, stride = 256, 2654435761

// candidate is a write that can be the last of its key, with the newest write that had begun when it was acknowledged.
type candidate struct{ number, newest uint64 }

// writeSequence matches WriteSequence.cs and RawTarget.cs.
type writeSequence struct {
	newest     uint64
	target     node
	filler     []byte
	lock       sync.Mutex
	candidates [sampledKeys][]candidate
}

func newWriteSequence(target node, size int) *writeSequence {
	filler := make([]byte, size)
	_, err := rand.New(rand.NewSource(1)).Read(filler)
	must(err)
	return &writeSequence{target: target, filler: filler}
}

func (s *writeSequence) command(number uint64) []byte {
	command := append([]byte(nil), s.filler...)
	value := command
	if len(command) > keyBytes {
		binary.LittleEndian.PutUint16(command, uint16((number-1)*stride%keys))
		value = command[keyBytes:]
	}

	var encoded [8]byte
	binary.LittleEndian.PutUint64(encoded[:], number)
	copy(value, encoded[:])
	return command
}

func (s *writeSequence) send() bool {
	number := atomic.AddUint64(&s.newest, 1)
	command := s.command(number)
	if s.target.Apply(command, 0).Error() != nil {
		return false
	}

	if key := keyOf(command); key < sampledKeys {
		s.acknowledge(key, number)
	}

	return true
}

func (s *writeSequence) acknowledge(key uint16, number uint64) {
	s.lock.Lock()
	defer s.lock.Unlock()
	concurrent := s.candidates[key][:0]
	for _, earlier := range s.candidates[key] {
		if earlier.newest >= number {
			concurrent = append(concurrent, earlier)
		}
	}

	s.candidates[key] = append(concurrent, candidate{number, atomic.LoadUint64(&s.newest)})
}

// verify returns how many sampled keys were written, and how many of them have a wrong value.
func (s *writeSequence) verify() string {
	must(s.target.VerifyLeader().Error())
	s.target.state.lock.RLock()
	defer s.target.state.lock.RUnlock()
	written, correct := 0, 0
	for key, candidates := range s.candidates {
		if len(candidates) > 0 {
			written++
		}

		for _, last := range candidates {
			if bytes.Equal(s.target.state.values[uint16(key)], s.command(last.number)) {
				correct++
				break
			}
		}
	}

	return fmt.Sprint(written, written-correct)
}
