package gossip

import (
	"context"
	"errors"
	"fmt"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/p2p"
)

// The protocol slices/1 returns the certificates of a height's slices from a number on. A member that
// has decided a slice moves on and repeats nothing, so those that missed its vote have to ask.

// slicesProtocol has room for maxCertificates of the largest size.
func slicesProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "slices/1", MaxRequest: 128, MaxResponse: 1 << 20, Timeout: streamTime}
}

type slicesRequest struct {
	Height     uint64 `cbor:"height"`
	Generation uint32 `cbor:"generation"`
	From       uint32 `cbor:"from"`
}

func (g *Gossip) serveSlices(_ context.Context, _ peer.ID, request []byte) ([]byte, error) {
	var in slicesRequest
	if err := canonical.Decode(request, &in, streamLimits()); err != nil {
		return nil, p2p.ErrUndecodable
	}

	out := SyncResponse{Certificates: [][]byte{}}
	for k := range uint32(maxCertificates) {
		c, err := g.Records.EncodedSlice(ledger.Instance{Height: in.Height, Generation: in.Generation, Slice: in.From + k})
		if err != nil {
			return nil, err
		}
		if c == nil {
			break
		}
		out.Certificates = append(out.Certificates, c)
	}
	return canonical.Encode(out)
}

// Slices asks connected peers, members first, for the certificates of the slices from an instance on,
// until take accepts an answer. It is no error if none has any.
func (s *Peers) Slices(ctx context.Context, from ledger.Instance, take func([]*ledger.Certificate) bool) error {
	request, err := canonical.Encode(slicesRequest{Height: from.Height, Generation: from.Generation, From: from.Slice})
	if err != nil {
		return fmt.Errorf("encoding a request: %w", err)
	}
	ask := func(ctx context.Context, who peer.ID) ([]*ledger.Certificate, error) {
		answer, err := s.Host.Request(ctx, who, slicesProtocol(), request)
		if err != nil {
			return nil, err
		}
		return parseCertificatesBy(ledger.ParseSliceCertificate, answer)
	}

	peers := membersFirst(s.shuffled(), s.members())
	_, err = askAround(ctx, peers[:min(len(peers), askedPeers)], ask, func(a answer) bool {
		return a.err == nil && take(a.list)
	})
	if errors.Is(err, errNoCertificate) {
		return nil
	}
	return err
}
