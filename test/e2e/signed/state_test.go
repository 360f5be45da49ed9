package signed

import (
	"bytes"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// stateForms returns what a node builds its state from. Each hash is computed from the decoded value, as in the node.
func stateForms(t *testing.T) []form {
	var events, chunks [][]byte
	for _, e := range vector[[]struct{ Event string }](t, "docs/spec/vectors/events.json") {
		events = append(events, unhex(e.Event))
	}

	kinds := map[byte]bool{}
	for _, c := range vector[[]struct{ Chunk string }](t, "docs/spec/vectors/settlement.json") {
		if chunk := unhex(c.Chunk); !kinds[chunk[0]] {
			kinds[chunk[0]] = true
			chunks = append(chunks, chunk)
		}
	}

	c := newCommittee(t)
	batch := unhex(vector[struct{ Root string }](t, "docs/spec/vectors/batch.json").Root)
	adoption := &ledger.BatchRoot{Network: c.net, Height: 1, Amendment: fullAmendment()}
	file := c.file.JSON()
	return []form{
		{name: "an event", codec: asBytes, samples: events, hashed: true, file: file,
			read: func(_, data []byte) (any, error) {
				e, err := ledger.ParseEvent(data)
				if err != nil {
					return nil, err
				}
				return map[string]any{"Hash": e.Next(intent.Hash{}), "Event": e}, nil
			}},
		{name: "a chunk", codec: asBytes, samples: chunks, hashed: true, file: file, read: func(_, data []byte) (any, error) {
			chunk, err := ledger.ParseChunk(data)
			if err != nil {
				return nil, err
			}
			return map[string]any{"Hash": ledger.SettlementHead(chunk.Encode(), intent.Hash{}), "Chunk": chunk}, nil
		}},
		{
			name: "a batch", codec: asCBOR, packages: []string{"ledger", "network"}, hashed: true, file: file,
			samples: [][]byte{batch, adoption.Encode()},
			read: func(_, data []byte) (any, error) {
				root, err := ledger.ParseBatchRoot(data)
				if err != nil {
					return nil, err
				}
				return map[string]any{"Hash": root.CID(), "Batch": root}, nil
			},
		},
		{name: "a snapshot", codec: asBytes, samples: [][]byte{c.snapshot(t)}, read: func(_, data []byte) (any, error) {
			store := &ledger.MemStore{}
			cert, err := ledger.Import(c.file, nil, bytes.NewReader(data), store)
			return map[string]any{"Certificate": cert, "State": store}, err
		}},
	}
}

// snapshot returns the state after a first height, with an entry that has a deposit and a withdrawal request.
func (c *committee) snapshot(t *testing.T) []byte {
	t.Helper()

	store := &ledger.MemStore{}
	mint := c.file.Mints[0].Mint
	opening := must(must(ledger.Load(c.file, store)).Open([]ledger.Event{
		{Number: 1, Tag: ledger.EventOpen, Mint: mint, Owner: c.file.FeeOwner},
		{Number: 2, Tag: ledger.EventDeposit, Mint: mint, Amount: 5},
		{Number: 3, Tag: ledger.EventRequest, Mint: mint, Amount: 2},
	}))

	in := &ledger.Input{Time: founded}
	result := must(opening.Execute(in))
	h := result.Header(in, ledger.HeaderFields{Batch: ledger.BlockCID(nil)})
	if err := store.Apply(result.Changes(h.Digest())); err != nil {
		t.Fatal(err)
	}

	var out bytes.Buffer

	commits := c.quorum(agreement.Vote{Kind: agreement.Commit, Instance: h.Instance, Digest: h.Digest()})

	certificate := &ledger.Certificate{Body: h.Body(), Signatures: commits}
	if err := must(ledger.Load(c.file, store)).Export(&out, certificate); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}
