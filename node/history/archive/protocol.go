package archive

import (
	"fmt"
	"net/url"
	"time"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/p2p"
)

const (
	// maxURL bounds the address that an archive names.
	maxURL = 256
	// askTime bounds the exchange of a few bytes.
	askTime = 3 * time.Second
	// snapshotTime bounds the download of a state, maxSnapshot its size: ten million accounts have some 1 GB.
	snapshotTime = 30 * time.Minute
	maxSnapshot  = 8 << 30
)

func historyProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "history/1", MaxRequest: 16, MaxResponse: 1 << 10, Timeout: askTime}
}

func snapshotProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "snapshot/1", MaxResponse: maxSnapshot, Timeout: snapshotTime, PerPeer: 1}
}

// Info describes the heights that a node keeps. docs/spec/streams.md specifies it.
type Info struct {
	First   uint64 `cbor:"first"`   // the first height of which it has records and blocks
	Height  uint64 `cbor:"height"`  // the last settled one
	Archive bool   `cbor:"archive"` // it has all, and means to keep them
	URL     string `cbor:"url"`     // of its HTTP API; "" where it names none
}

// ParseInfo decodes a peer's answer. It accepts the canonical encoding only.
func ParseInfo(b []byte) (*Info, error) {
	const nested = 4 // levels; an answer has one, and the decoder asks for no less
	i := new(Info)
	if err := canonical.Decode(b, i, canonical.Limits{Nested: nested}); err != nil {
		return nil, fmt.Errorf("decoding what a peer keeps: %w", err)
	}
	if i.First == 0 {
		return nil, fmt.Errorf("a peer keeps heights from 0 on, and the first is 1")
	}

	if i.URL == "" {
		return i, nil
	}
	u, err := url.Parse(i.URL)
	if err != nil || len(i.URL) > maxURL || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("a peer's address is not an http or https address of at most %d bytes", maxURL)
	}
	return i, nil
}
