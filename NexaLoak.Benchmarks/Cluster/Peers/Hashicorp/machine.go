package main

import (
	"encoding/binary"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

const keys, keyBytes = 10000, 2

// machine is the hash map of KeyValueState.cs. A command is the new value, and its first two bytes are the key.
type machine struct {
	lock               sync.RWMutex
	values             map[uint16][]byte
	applied, snapshots uint64
}

func (m *machine) Apply(entry *raft.Log) interface{} {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.put(entry.Data)
	m.applied++
	return nil
}

// keyOf is 0 for a command that has no room for both a key and a value.
func keyOf(command []byte) uint16 {
	if len(command) <= keyBytes {
		return 0
	}

	return binary.LittleEndian.Uint16(command)
}

func (m *machine) put(command []byte) {
	key := keyOf(command)
	m.values[key] = append(m.values[key][:0], command...)
}

func (m *machine) contains(key uint16) bool {
	m.lock.RLock()
	defer m.lock.RUnlock()
	return m.values[key] != nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	size := 8
	for _, value := range m.values {
		size += 4 + len(value)
	}

	content := binary.LittleEndian.AppendUint64(make([]byte, 0, size), m.applied)
	for _, value := range m.values {
		content = append(binary.LittleEndian.AppendUint32(content, uint32(len(value))), value...)
	}

	m.snapshots++
	return image(content), nil
}

func (m *machine) Restore(source io.ReadCloser) error {
	content, err := io.ReadAll(source)
	if err != nil {
		return err
	}

	m.lock.Lock()
	defer m.lock.Unlock()
	m.values, m.applied = map[uint16][]byte{}, binary.LittleEndian.Uint64(content)
	for rest := content[8:]; len(rest) > 0; {
		end := 4 + binary.LittleEndian.Uint32(rest)
		m.put(rest[4:end])
		rest = rest[end:]
	}

	return nil
}

type image []byte

func (i image) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(i); err != nil {
		return err
	}

	return sink.Close()
}

func (image) Release() {}
