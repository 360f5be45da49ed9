package storage

import "sync/atomic"

// Traffic counts what the buckets of a store have read and written since it was opened. It leaves out the blocks of
// IPFS, and what Badger copies by itself.
type Traffic struct {
	// Reads counts look-ups, the starts of scans, and the keys that scans have visited.
	Reads uint64
	// ReadBytes is the size of the values that were read.
	ReadBytes uint64
	// Keys counts the keys that were set or deleted, those of the journal included.
	Keys uint64
	// WrittenBytes is the size of those keys and their values.
	WrittenBytes uint64
}

type trafficCounters struct{ reads, readBytes, keys, writtenBytes atomic.Uint64 }

func (c *trafficCounters) read(value []byte) {
	c.reads.Add(1)
	c.readBytes.Add(uint64(len(value)))
}

func (c *trafficCounters) wrote(ops []op) {
	size := 0
	for _, o := range ops {
		size += len(o.key) + len(o.value)
	}
	c.keys.Add(uint64(len(ops)))
	c.writtenBytes.Add(uint64(size))
}

// Traffic returns the counts so far.
func (s *Store) Traffic() Traffic {
	c := &s.traffic
	return Traffic{
		Reads: c.reads.Load(), ReadBytes: c.readBytes.Load(), Keys: c.keys.Load(), WrittenBytes: c.writtenBytes.Load(),
	}
}
