package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/network"
)

// A BatchExport is the content of an exported batch: the blocks of the batch, and those of the certificates that decide it
// (docs/spec/batch.md). The blocks have the CIDs under which they are stored.
type BatchExport struct {
	Root   CID
	Blocks map[CID][]byte
}

// A Decision is a certificate with the changes of the members before it, oldest first.
type Decision struct {
	Certificate Certificate
	Epochs      Epochs
}

// Intents returns the height and the intents of the batch, in batch order. It checks that no block is missing, that the batch is
// of the network, and every signature.
func (a *BatchExport) Intents(f *network.File) (uint64, []BatchIntent, error) {
	block, ok := a.Blocks[a.Root]
	if !ok {
		return 0, nil, fmt.Errorf("%w: the root block %s is missing", ErrBatch, a.Root)
	}
	root, err := ParseBatchRoot(block)
	if err != nil {
		return 0, nil, err
	}
	if root.Network != f.Hash() {
		return 0, nil, fmt.Errorf("%w: it is of network %s", ErrBatch, root.Network)
	}

	net := f.Intents()
	list, _, err := root.Intents(func(c CID) ([]BundleIntent, error) {
		bundle, ok := a.Blocks[c]
		if !ok {
			return nil, fmt.Errorf("%w: the block is missing", ErrBatch)
		}
		return ReadBundle(bundle, net)
	}, f.Params.MaxIntents, f.Params.MaxBatchBytes)
	if err != nil {
		return 0, nil, err
	}

	for k := range list {
		if err := list[k].Signed.Verify(net); err != nil {
			return 0, nil, fmt.Errorf("%w: intent %s: %w", ErrBatch, list[k].ID, err)
		}
	}
	return root.Height, list, nil
}

// Decision returns the certificate of the batch, or nil if the archive has none. It checks no signature: Epochs.VerifyLast does.
func (a *BatchExport) Decision() *Decision {
	type decided struct {
		header *Header
		cert   *Certificate
	}
	var all []decided
	for _, id := range slices.Sorted(maps.Keys(a.Blocks)) {
		c, err := ParseCertificate(a.Blocks[id])
		if err != nil {
			continue // a block of the batch
		}
		if h, err := ParseHeader(c.Body); err == nil {
			all = append(all, decided{h, c})
		}
	}

	at := slices.IndexFunc(all, func(d decided) bool { return d.header.Batch == a.Root })
	if at < 0 {
		return nil
	}
	out := &Decision{Certificate: *all[at].cert}
	slices.SortStableFunc(all, func(a, b decided) int { return cmp.Compare(a.header.Height, b.header.Height) })
	for _, d := range all {
		if d.header.Members != nil && d.header.Batch != a.Root {
			out.Epochs = append(out.Epochs, *d.cert)
		}
	}
	return out
}

// Signers returns the members whose signatures the certificate contains, in its order.
func (c *Certificate) Signers(members []network.Member) []network.Member {
	var out []network.Member
	for k := range c.Signatures {
		if at := network.IndexOf(members, c.Signatures[k].Member); at >= 0 {
			out = append(out, members[at])
		}
	}
	return out
}
