package backend

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/blocks"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A kept round is a decided height with the data that answers need. It does not change.
type kept struct {
	height uint64
	header *ledger.Header
	rec    *records.Round
	once   sync.Once
	proofs *ledger.Tree
}

// tree is the outcome's Merkle tree, built for the first proof.
func (k *kept) tree() *ledger.Tree {
	k.once.Do(func() { k.proofs = k.rec.Outcome.Tree() })
	return k.proofs
}

const (
	// maxKept is how many whole rounds stay in memory: clients ask for receipts of the newest ones.
	maxKept = 8
	// maxBriefs is how many answers about settled rounds stay in memory: browsers ask for pages of them.
	maxBriefs = 512
)

// roundCache keeps rounds, which rarely change: a settled round never does, a decided one only with its generation.
type roundCache struct {
	mu     sync.Mutex
	whole  []*kept // the latest used first
	briefs map[uint64]*api.Round
}

func (c *roundCache) find(height uint64, good func(*kept) bool) *kept {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, k := range c.whole {
		if k.height == height && good(k) {
			copy(c.whole[1:i+1], c.whole[:i])
			c.whole[0] = k
			return k
		}
	}
	return nil
}

func (c *roundCache) keep(k *kept) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.whole = slices.DeleteFunc(c.whole, func(o *kept) bool { return o.height == k.height })
	c.whole = slices.Insert(c.whole, 0, k)
	if len(c.whole) > maxKept {
		c.whole = c.whole[:maxKept:maxKept]
	}
}

func (c *roundCache) brief(height uint64) *api.Round {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.briefs[height]
}

// keepBrief caches the answer about a settled round. When the cache is full, the lowest heights are evicted.
func (c *roundCache) keepBrief(r *api.Round) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.briefs == nil {
		c.briefs = map[uint64]*api.Round{}
	}
	c.briefs[r.Header.Height] = r
	if len(c.briefs) > maxBriefs {
		lowest := r.Header.Height
		for h := range c.briefs {
			lowest = min(lowest, h)
		}
		delete(c.briefs, lowest)
	}
}

// round returns a decided height, api.ErrNotFound if this node has not decided it.
func (be *Backend) round(height uint64) (*kept, error) {
	if err := be.pruned(height); err != nil {
		return nil, err
	}

	s := be.Engine.Status()
	k := be.rounds.find(height, func(k *kept) bool {
		return k.rec.Settlement.Settled || s.Height < height && k.header.Generation == s.Generation
	})
	if k != nil {
		return k, nil
	}

	rec, err := be.Records.Round(height)
	if err != nil {
		return nil, err
	}
	if rec == nil {
		return nil, cmp.Or(be.pruned(height), api.ErrNotFound) // it may have been deleted just now
	}

	h, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil {
		return nil, fmt.Errorf("the record of height %d: %w", height, err)
	}
	k = &kept{height: height, header: h, rec: rec}
	be.rounds.keep(k)
	return k, nil
}

// Round returns a decided height.
func (be *Backend) Round(_ context.Context, height uint64) (*api.Round, error) {
	if err := be.pruned(height); err != nil {
		return nil, err
	}
	if r := be.rounds.brief(height); r != nil {
		return r, nil
	}
	k, err := be.round(height)
	if err != nil {
		return nil, err
	}
	r := be.roundView(k.header, k.rec)
	if k.rec.Settlement.Settled {
		be.rounds.keepBrief(r)
	}
	return r, nil
}

// Rounds returns a page of decided heights, from the newest or from below the cursor.
func (be *Backend) Rounds(ctx context.Context, p api.Page) (*api.Rounds, error) {
	s := be.Engine.Status()
	top := s.Height
	if s.Provisional {
		top = s.RoundHeight
	}
	if p.After != "" {
		n, err := strconv.ParseUint(p.After, 10, 64)
		if err != nil || n == 0 {
			return nil, api.ErrBadCursor
		}
		top = min(top, n-1)
	}

	gaps, err := be.Records.Gaps()
	if err != nil {
		return nil, err
	}

	out := &api.Rounds{Rounds: []api.Round{}, Incomplete: be.incomplete(gaps)}
	for h := top; h > 0; h-- {
		if gap, missing := gaps.Find(h); missing {
			h = gap.First
			continue
		}
		if len(out.Rounds) == p.Limit {
			out.Next = strconv.FormatUint(h+1, 10)
			break
		}

		r, err := be.Round(ctx, h)
		switch {
		case errors.Is(err, api.ErrNotFound) && h > s.Height:
			continue // the height has just been undone
		case isPruned(err): // just now, with all below it
			gaps, err = be.Records.Gaps()
			out.Incomplete = be.incomplete(gaps)
			return out, err
		case errors.Is(err, api.ErrNotFound):
			return out, nil
		case err != nil:
			return nil, err
		}

		out.Rounds = append(out.Rounds, *r)
	}
	return out, nil
}

// HeightOf returns the height that a transaction settled, in whole or in part, among the newest events of the vault.
func (be *Backend) HeightOf(_ context.Context, signature string) (uint64, error) {
	top := be.Engine.Status().Events
	for scanned := 0; top > 0 && scanned < maxHistoryScan; scanned += historyStep {
		from := top - min(top, historyStep)
		list, err := be.Vault.Events(from, top)
		if err != nil {
			return 0, fmt.Errorf("reading events after %d up to %d: %w", from, top, notYet(err))
		}
		for i := range list {
			if e := &list[i]; e.Tag == ledger.EventSettled && (e.Signature == signature || slices.Contains(e.Signatures, signature)) {
				return e.Height, nil
			}
		}
		top = from
	}
	return 0, api.ErrNotFound
}

// roundView converts a round to the API's type.
func (be *Backend) roundView(h *ledger.Header, rec *records.Round) *api.Round {
	o := &rec.Outcome
	out := &api.Round{Header: headerView(h), Certificate: certificateView(&rec.Certificate), Decided: rec.Decided / 1000,
		Outcome: api.Outcome{Accepted: len(o.Accepted), Legs: o.Legs, Changes: len(o.Deltas), Items: len(o.Owners),
			Gross: map[string]string{}, Net: map[string]string{}},
		Settlement: be.settlementView(h, rec)}
	for _, v := range o.Volumes {
		out.Outcome.Gross[v.Mint.String()], out.Outcome.Net[v.Mint.String()] = v.Gross.String(), v.Net.String()
	}
	return out
}

// settlementView returns the progress of a round's settlement.
func (be *Backend) settlementView(h *ledger.Header, rec *records.Round) api.Settlement {
	t := api.Settlement{State: settle.StageWaiting, Chunks: len(rec.Chunks), Transactions: []string{}}
	if s := rec.Settlement; s.Settled {
		t.State, t.Slot, t.Time, t.Applied, t.Milliseconds = settle.StageSettled, s.Slot, s.At/1000, t.Chunks, max(s.At-rec.Decided, 0)
		t.Transactions = append(t.Transactions, s.Transactions...)
		return t
	}

	if be.Settler == nil {
		return t
	}
	s, ok := be.Settler.Status(h.Height)
	if !ok || s.Generation != h.Generation {
		return t
	}
	t.State, t.Applied, t.Error = s.Stage, s.Applied, s.LastError
	if s.Stage == settle.StageSettled {
		t.State = settle.StageApplying // a height counts as settled when this node's own watcher shows it
	}
	for _, sig := range s.Signatures {
		t.Transactions = append(t.Transactions, sig.String())
	}
	return t
}

func headerView(h *ledger.Header) api.Header {
	return api.Header{Network: h.Network, Epoch: h.Epoch, Height: h.Height, Generation: h.Generation, Time: h.Time, View: h.View, Leader: h.Leader,
		VRFOutput: h.VRFOutput, VRFProof: h.VRFProof, Previous: api.Digest(h.Previous), Batch: h.Batch.String(), Count: h.Count, Bytes: h.Bytes,
		OutcomeRoot: api.Digest(h.OutcomeRoot), StateDigest: api.Digest(h.StateDigest), CutNumber: api.Decimal(h.Cut.Number), CutHash: api.Digest(h.Cut.Hash),
		SettlementHead: api.Digest(h.SettlementHead), Members: membersView(h.Members), Digest: api.Digest(h.Digest())}
}

func certificateView(c *ledger.Certificate) api.Certificate {
	out := api.Certificate{View: c.View, Signatures: make([]api.Signature, len(c.Signatures))}
	for i, s := range c.Signatures {
		out.Signatures[i] = api.Signature{Member: s.Member, Sig: s.Sig}
	}
	return out
}

func membersView(list []network.Member) []api.Member {
	if list == nil {
		return nil
	}
	out := make([]api.Member, len(list))
	for i, m := range list {
		out[i] = api.Member{Name: m.Name, Key: m.Key, VRF: m.VRF[:], Weight: m.Weight}
	}
	return out
}

// Proof returns the Merkle proof that a height accepted an intent.
func (be *Backend) Proof(_ context.Context, height uint64, id intent.ID) (*api.Proof, error) {
	k, err := be.round(height)
	if err != nil {
		return nil, err
	}
	return be.proofOf(k, id)
}

func (be *Backend) proofOf(k *kept, id intent.ID) (*api.Proof, error) {
	accepted := k.rec.Outcome.Accepted
	i, ok := slices.BinarySearchFunc(accepted, id, func(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) })
	if !ok {
		return nil, api.ErrNotFound
	}
	proof := k.tree().Proof(i)
	epochs, err := be.epochs.until(be, k.header.Epoch, be.Engine.Status().Height)
	if err != nil {
		return nil, err
	}

	out := &api.Proof{ID: id, Height: k.height, Leaf: proof.Leaf, Index: proof.Index, Size: proof.Size, Path: make([]api.Digest, len(proof.Path)),
		OutcomeRoot: api.Digest(k.header.OutcomeRoot), Header: headerView(k.header), HeaderBody: k.rec.Certificate.Body,
		Certificate: certificateView(&k.rec.Certificate), Epochs: epochs}
	for i, p := range proof.Path {
		out.Path[i] = api.Digest(p)
	}
	return out, nil
}

// root reads a batch's root block from this node's store.
func (be *Backend) root(ctx context.Context, text string) (*ledger.BatchRoot, cid.Cid, error) {
	c, err := ledger.ParseCID(text)
	if err != nil {
		return nil, cid.Undef, api.ErrNotFound
	}
	id, err := blocks.ToCID(c)
	if err != nil {
		return nil, cid.Undef, api.ErrNotFound
	}

	block, err := be.IPFS.Get(ctx, id)
	if err != nil {
		return nil, cid.Undef, fmt.Errorf("%w: %w", be.notKept(), err)
	}
	root, err := ledger.ParseBatchRoot(block)
	if err != nil {
		return nil, cid.Undef, fmt.Errorf("%w: %w", api.ErrNotFound, err) // for example, the CID is a bundle's
	}
	return root, id, nil
}

// Batch returns a batch's root and a page of the intents that it accepts.
func (be *Backend) Batch(ctx context.Context, text string, p api.Page) (*api.Batch, error) {
	root, id, err := be.root(ctx, text)
	if err != nil {
		return nil, err
	}
	from, err := startOf(p)
	if err != nil {
		return nil, err
	}
	out := &api.Batch{CID: id.String(), Network: root.Network, Height: root.Height, Bundles: []api.Bundle{}, Intents: []api.BatchIntent{}}
	if root.Previous != "" {
		previous := root.Previous.String()
		out.Previous = &previous
	}

	for i := range root.Bundles {
		b := &root.Bundles[i]
		taken := b.Indexes()
		out.Bundles = append(out.Bundles, api.Bundle{CID: b.Bundle.String(), Taken: taken})
		first := out.Count
		out.Count += len(taken)
		if out.Count <= from || len(out.Intents) == p.Limit {
			continue
		}

		taken = taken[max(from-first, 0):]
		taken = taken[:min(len(taken), p.Limit-len(out.Intents))]
		if out.Intents, err = be.bundleIntents(ctx, out.Intents, b.Bundle, taken); err != nil {
			return nil, err
		}
	}
	if end := from + len(out.Intents); end < out.Count && len(out.Intents) > 0 {
		out.Next = strconv.Itoa(end)
	}
	return out, nil
}

// bundleIntents appends the intents of a bundle that belong to the page.
func (be *Backend) bundleIntents(ctx context.Context, to []api.BatchIntent, bundle ledger.CID, places []int) ([]api.BatchIntent, error) {
	block, err := be.Blocks.Get(ctx, bundle)
	if err != nil {
		return nil, fmt.Errorf("%w: bundle %s: %w", be.notKept(), bundle, err)
	}
	parts, err := intent.SplitList(block)
	if err != nil {
		return nil, fmt.Errorf("bundle %s: %w", bundle, err)
	}

	for _, i := range places {
		if i >= len(parts) {
			return nil, fmt.Errorf("bundle %s has no place %d", bundle, i)
		}
		s, err := intent.Decode(parts[i])
		if err != nil {
			return nil, fmt.Errorf("bundle %s, place %d: %w", bundle, i, err)
		}

		id, err := s.ID(be.net)
		if err != nil {
			return nil, fmt.Errorf("bundle %s, place %d: %w", bundle, i, err)
		}
		text, err := s.JSON(be.net)
		if err != nil {
			return nil, fmt.Errorf("bundle %s, place %d: %w", bundle, i, err)
		}
		to = append(to, api.BatchIntent{ID: id, Intent: text})
	}
	return to, nil
}

// BatchCAR writes the root and its bundles as a CAR, and after them the certificate of the height with those of the changes of the
// members before it. It checks that all blocks are stored here before it writes the first byte.
func (be *Backend) BatchCAR(ctx context.Context, text string, w io.Writer) error {
	root, id, err := be.root(ctx, text)
	if err != nil {
		return err
	}
	for i := range root.Bundles {
		b, err := blocks.ToCID(root.Bundles[i].Bundle)
		if err != nil {
			return err
		}
		if has, err := be.IPFS.Has(ctx, b); err != nil || !has {
			return fmt.Errorf("%w: bundle %s: %w", be.notKept(), b, storage.ErrNotFound)
		}
	}

	var skip []cid.Cid
	if root.Previous != "" {
		previous, err := blocks.ToCID(root.Previous)
		if err != nil {
			return err
		}
		skip = append(skip, previous)
	}

	certificates, err := be.certificatesOf(root)
	if err != nil {
		return err
	}
	if err := be.IPFS.ExportCAR(ctx, w, id, 1, skip...); err != nil {
		return err
	}
	for i := range certificates {
		if err := storage.AppendCAR(w, certificates[i].Encode()); err != nil {
			return err
		}
	}
	return nil
}

// certificatesOf returns what proves that the committee decided a batch: the certificates that changed the members before, and the
// batch's own. It returns none for a batch that this node has not decided.
func (be *Backend) certificatesOf(root *ledger.BatchRoot) ([]ledger.Certificate, error) {
	k, err := be.round(root.Height)
	switch {
	case errors.Is(err, api.ErrNotFound), isPruned(err):
		return nil, nil
	case err != nil:
		return nil, err
	case k.header.Batch != root.CID():
		return nil, nil
	}

	epochs, err := be.epochs.until(be, k.header.Epoch, be.Engine.Status().Height)
	if err != nil {
		return nil, err
	}
	var out []ledger.Certificate
	for _, e := range epochs {
		c := ledger.Certificate{Body: e.HeaderBody, View: e.Certificate.View}
		for _, s := range e.Certificate.Signatures {
			c.Signatures = append(c.Signatures, ledger.MemberSignature{Member: s.Member, Sig: s.Sig})
		}
		out = append(out, c)
	}
	return append(out, k.rec.Certificate), nil
}
