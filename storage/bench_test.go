package storage

import (
	"encoding/binary"
	"testing"
)

func BenchmarkWrite(b *testing.B) {
	for name, how := range map[string]Durability{"buffered": Buffered, "durable": Durable} {
		b.Run(name, func(b *testing.B) {
			s, err := Open(b.TempDir(), Options{})
			if err != nil {
				b.Fatal(err)
			}
			values, err := s.Bucket("a")
			for n := uint64(0); err == nil && b.Loop(); n++ {
				err = values.Set(binary.BigEndian.AppendUint64(nil, n), make([]byte, 300), how)
			}

			if closing := s.Close(); err != nil || closing != nil {
				b.Fatal(err, closing)
			}
		})
	}
}
