package client

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/ipld/go-car/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// receiptBytes is the size of a batch that costs about as much to fetch and check as one receipt.
	receiptBytes = 8 << 10
	// fewReceipts is the number of intents up to which each gets its own receipt.
	fewReceipts = 8
)

// Proven is an intent that the committee has accepted.
type Proven struct {
	Intent *intent.Signed
	// State is [Accepted] or [Settled]. That its height is final is the node's word.
	State State
	// Height is that of the receipt, and Time is that height's, in Unix seconds.
	Height uint64
	Time   int64
}

// Prove returns those of some intents that any of the client's nodes proves to be accepted or settled. For many
// intents of one height, it checks one receipt and the height's batch. n must be the intents' network.
func (c *Client) Prove(ctx context.Context, n *intent.Network, ids []intent.ID) map[intent.ID]Proven {
	proven := map[intent.ID]Proven{}
	if len(ids) == 0 {
		return proven
	}

	c.rememberFile(n)

	f := c.fileOf(ctx, n.Hash)
	if f == nil {
		return proven
	}

	p := c.newProver(f)
	for _, node := range p.nodes {
		p.proveAt(ctx, node, only(ids, func(id intent.ID) bool { return proven[id].State != Settled }), proven)
	}

	return proven
}

// proveResults gives the results of a list their true ids, and makes those pending whose states lack a receipt.
func (c *Client) proveResults(ctx context.Context, list []*intent.Signed, results []Result) {
	byMints := map[mintUse][]int{}
	for k, s := range list {
		use := mintUseOf(&s.Intent)
		byMints[use] = append(byMints[use], k)
	}

	for _, places := range byMints {
		n := c.networkOf(ctx, list[places[0]])
		claims := map[int]intent.ID{}

		for _, k := range places {
			r := &results[k]
			r.ID = computedID(n, list[k])

			if r.State != Accepted && r.State != Settled {
				continue
			}

			r.State = Pending
			if r.ID != nil {
				claims[k] = *r.ID
			}
		}

		proven := c.Prove(ctx, n, slices.Collect(maps.Values(claims)))
		for k, id := range claims {
			results[k].State = cmp.Or(proven[id].State, Pending)
		}
	}
}

// proveAt adds what one node proves of some intents.
func (p *prover) proveAt(ctx context.Context, node *Client, ids []intent.ID, proven map[intent.ID]Proven) {
	if node != p.nodes[len(p.nodes)-1] { // A slow node leaves the rest to the next one.
		var cancel context.CancelFunc

		ctx, cancel = context.WithTimeout(ctx, searchWait)
		defer cancel()
	}

	missing := map[intent.ID]bool{}
	for _, id := range ids {
		missing[id] = true
	}

	fetched := map[ledger.CID]bool{}

	examined, listedUpTo := 0, 0

	defer func() { p.listed = nil }()

	for k, id := range ids {
		if !missing[id] {
			continue
		}

		// The first receipts show whether whole batches serve. If they do not, the others come in lists.
		if examined++; examined > fewReceipts && k >= listedUpTo && !p.failed[node] {
			listedUpTo = min(k+wire.MaxStatuses, len(ids))
			p.listed = node.shownOf(ctx, only(ids[k:listedUpTo], func(id intent.ID) bool { return missing[id] }))
		}

		user := p.examine(ctx, node, id)
		if user == nil || user.header == nil {
			continue
		}

		taken := []ledger.BatchIntent{{ID: id, Signed: user.signed}}
		most := min(uint64(len(missing)), user.header.Count)

		if h := user.header; most > fewReceipts && h.Bytes < most*receiptBytes && !fetched[h.Batch] {
			fetched[h.Batch] = true
			taken = append(taken, node.takenBy(ctx, p.file, h)...)
		}

		for _, i := range only(taken, func(i ledger.BatchIntent) bool { return missing[i.ID] }) {
			proven[i.ID] = Proven{Intent: i.Signed, State: user.State, Height: user.header.Height, Time: user.header.Time}
			delete(missing, i.ID)
		}
	}
}

// shownOf returns the statuses that a node shows for some intents, up to its first failure.
func (c *Client) shownOf(ctx context.Context, ids []intent.ID) map[intent.ID]*IntentStatus {
	shown := map[intent.ID]*IntentStatus{}

	for s, err := range c.Statuses(ctx, ids) {
		if err == nil {
			shown[s.ID] = s
		} else if !isNotFound(err) {
			break
		}
	}

	return shown
}

// takenBy returns the intents of a certified height, or none if the node does not supply its batch.
func (c *Client) takenBy(ctx context.Context, f *network.File, h *ledger.Header) []ledger.BatchIntent {
	ctx, cancel := context.WithTimeout(ctx, c.wait)
	defer cancel()

	archive, err := c.Batch(ctx, h.Batch.String(), true)
	if err != nil {
		return nil
	}
	defer archive.Close()

	list, _ := readBatch(io.LimitReader(archive, maxAnswer), f.Intents(), h.Batch) // Single receipts serve as well.

	// As in a receipt, a past committee proves nothing that is newer than its height.
	return only(list, func(i ledger.BatchIntent) bool { return i.Signed.Created <= h.Time+createdAhead })
}

// readBatch returns the intents that a batch takes. It finds the blocks of the archive by their own hashes.
func readBatch(archive io.Reader, n *intent.Network, batch ledger.CID) ([]ledger.BatchIntent, error) {
	in, err := car.NewBlockReader(archive)
	if err != nil {
		return nil, err
	}

	blocks := map[ledger.CID][]byte{}

	for {
		b, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}

		blocks[ledger.BlockCID(b.RawData())] = b.RawData()
	}

	root, err := ledger.ParseBatchRoot(blocks[batch])
	if err != nil {
		return nil, err
	}

	read := func(bundle ledger.CID) ([]ledger.BundleIntent, error) { return ledger.ReadBundle(blocks[bundle], n) }
	list, _, err := root.Intents(read, root.Count(), maxAnswer)

	return list, err
}
