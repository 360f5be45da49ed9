package query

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
	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/history/blocks"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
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

// round returns a decided height, wire.ErrNotFound if this node has not decided it.
func (rd *Reader) round(height uint64) (*kept, error) {
	if err := rd.pruned(height); err != nil {
		return nil, err
	}

	s := rd.Engine.Status()
	k, ok := rd.rounds.Get(height)
	if ok && (k.rec.Settlement.Settled || s.Height < height && k.header.Generation == s.Generation) {
		return k, nil
	}

	rec, err := rd.Records.Round(height)
	if err != nil {
		return nil, err
	}
	if rec == nil {
		return nil, cmp.Or(rd.pruned(height), wire.ErrNotFound) // it may have been deleted just now
	}

	h, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil {
		return nil, fmt.Errorf("the record of height %d: %w", height, err)
	}
	if s.State != nil && height > s.Height {
		rec.Settlement = records.Settlement{} // it is being merged, and balances do not show it yet
	}
	k = &kept{height: height, header: h, rec: rec}
	rd.rounds.Add(height, k)
	return k, nil
}

// Round returns a decided height.
func (rd *Reader) Round(_ context.Context, height uint64) (*wire.Round, error) {
	if err := rd.pruned(height); err != nil {
		return nil, err
	}
	if r, ok := rd.briefs.Get(height); ok {
		return r, nil
	}
	k, err := rd.round(height)
	if err != nil {
		return nil, err
	}
	r := rd.roundView(k.header, k.rec)
	if k.rec.Settlement.Settled {
		rd.briefs.Add(height, r)
	}
	return r, nil
}

// Rounds returns a page of decided heights, from the newest or from below the cursor.
func (rd *Reader) Rounds(ctx context.Context, p wire.Page) (*wire.Rounds, error) {
	s := rd.Engine.Status()
	top := s.Height
	if s.Provisional {
		top = s.RoundHeight
	}
	if p.After != "" {
		n, err := strconv.ParseUint(p.After, 10, 64)
		if err != nil || n == 0 {
			return nil, wire.ErrBadCursor
		}
		top = min(top, n-1)
	}

	gaps, err := rd.Records.Gaps()
	if err != nil {
		return nil, err
	}

	out := &wire.Rounds{Rounds: []wire.Round{}, Incomplete: rd.incomplete(gaps)}
	for h := top; h > 0; h-- {
		if gap, missing := gaps.Find(h); missing {
			h = gap.First
			continue
		}
		if len(out.Rounds) == p.Limit {
			out.Next = strconv.FormatUint(h+1, 10)
			break
		}

		r, err := rd.Round(ctx, h)
		switch {
		case errors.Is(err, wire.ErrNotFound) && h > s.Height:
			continue // the height has just been undone
		case isPruned(err): // it was deleted or found damaged just now
			if gaps, err = rd.Records.Gaps(); err != nil {
				return nil, err
			}
			out.Incomplete = rd.incomplete(gaps)
			continue
		case errors.Is(err, wire.ErrNotFound):
			return out, nil
		case err != nil:
			return nil, err
		}

		out.Rounds = append(out.Rounds, *r)
	}
	return out, nil
}

// HeightOf returns the height that a transaction settled, in whole or in part. Of the events that are not indexed yet,
// it searches only the newest.
func (rd *Reader) HeightOf(ctx context.Context, signature string) (uint64, error) {
	index := rd.EventIndex.View()
	if height, err := index.HeightOf(signature); height != 0 || err != nil {
		return height, err
	}

	work := meter{slots: rd.costly}
	defer work.release()

	top := rd.Engine.Status().Events
	for top > index.Covered() && work.spent < maxHistoryScan {
		from := max(top-min(top, historyStep), index.Covered())
		if err := work.spend(ctx, int(top-from)); err != nil {
			return 0, err
		}

		list, err := rd.Vault.Events(from, top)
		if err != nil {
			return 0, fmt.Errorf("reading events after %d up to %d: %w", from, top, notYet(err))
		}
		for i := range list {
			e := &list[i]
			if e.Tag == ledger.EventSettled && (e.Signature == signature || slices.Contains(e.Signatures, signature)) {
				return e.Height, nil
			}
		}
		top = from
	}

	if thinned, err := rd.Records.Thinned(); err == nil && thinned.Height > 0 {
		return 0, rd.notKept()
	}
	return 0, wire.ErrNotFound
}

// roundView converts a round to the API's type.
func (rd *Reader) roundView(h *ledger.Header, rec *records.Round) *wire.Round {
	o := &rec.Outcome
	out := &wire.Round{Header: headerView(h), Certificate: view.Certificate(&rec.Certificate), Decided: rec.Decided / 1000,
		Outcome: wire.Outcome{Accepted: len(o.Accepted), Legs: o.Legs, Changes: len(o.Deltas), Items: len(o.Owners),
			Gross: map[string]string{}, Net: map[string]string{}, Payments: o.Payments},
		Settlement: rd.settlementView(h, rec)}
	for _, v := range o.Volumes {
		out.Outcome.Gross[v.Mint.String()], out.Outcome.Net[v.Mint.String()] = v.Gross.String(), v.Net.String()
		if netted, ok := v.Netted(); ok {
			out.Outcome.Netted = append(out.Outcome.Netted, wire.NewNetted(v.Mint, netted))
		}
	}
	return out
}

// settlementView returns the progress of a round's settlement.
func (rd *Reader) settlementView(h *ledger.Header, rec *records.Round) wire.Settlement {
	t := wire.Settlement{State: settle.StageWaiting, Chunks: len(rec.Chunks), Transactions: []string{}}
	if s := rec.Settlement; s.Settled {
		t.State, t.Slot, t.Time = settle.StageSettled, s.Slot, s.At/1000
		t.Applied, t.Milliseconds = t.Chunks, max(s.At-rec.Decided, 0)
		t.Transactions = append(t.Transactions, s.Transactions...)
		t.Unverified = s.Unverified
		return t
	}

	if rd.Settler == nil {
		return t
	}
	s, ok := rd.Settler.Status(h.Height)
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

func headerView(h *ledger.Header) wire.Header {
	return wire.Header{Network: h.Network, Epoch: h.Epoch, Height: h.Height, Generation: h.Generation, Time: h.Time,
		View: h.View, Leader: h.Leader,
		VRFOutput: h.VRFOutput, VRFProof: h.VRFProof, Previous: wire.Digest(h.Previous), Batch: h.Batch.String(),
		Count: h.Count, Bytes: h.Bytes,
		OutcomeRoot: wire.Digest(h.OutcomeRoot), StateDigest: wire.Digest(h.StateDigest),
		CutNumber: h.Cut.Number, CutHash: wire.Digest(h.Cut.Hash),
		SettlementHead: wire.Digest(h.SettlementHead), Members: view.Members(h.Members), Digest: wire.Digest(h.Digest())}
}

// Proof returns the Merkle proof that a height accepted an intent, with the intent if this node can read it.
func (rd *Reader) Proof(ctx context.Context, height uint64, id intent.ID) (*wire.Proof, error) {
	k, err := rd.round(height)
	if err != nil {
		return nil, err
	}
	proof, err := rd.proofOf(k, id)
	if err != nil {
		return nil, err
	}

	var signed *intent.Signed
	if e, ok := rd.Pool.Get(id); ok { // An intent is recorded before it leaves the pool.
		signed = e.Signed
	} else if signed = rd.recorded().find(ctx, id); signed == nil {
		return proof, nil
	}

	proof.Intent, err = signed.JSON(rd.Net)
	return proof, err
}

func (rd *Reader) proofOf(k *kept, id intent.ID) (*wire.Proof, error) {
	accepted := k.rec.Outcome.Accepted
	i, ok := slices.BinarySearchFunc(accepted, id, func(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) })
	if !ok {
		return nil, wire.ErrNotFound
	}
	proof := k.tree().Proof(i)
	epochs, err := rd.Epochs(k.header.Epoch, rd.Engine.Status().Height)
	if err != nil {
		return nil, err
	}

	out := &wire.Proof{ID: id, Height: k.height, Leaf: proof.Leaf, Index: proof.Index, Size: proof.Size,
		Path:        make([]wire.Digest, len(proof.Path)),
		OutcomeRoot: wire.Digest(k.header.OutcomeRoot), Header: headerView(k.header), HeaderBody: k.rec.Certificate.Body,
		Certificate: view.Certificate(&k.rec.Certificate), Epochs: epochs}
	for i, p := range proof.Path {
		out.Path[i] = wire.Digest(p)
	}
	return out, nil
}

// root reads a batch's root block from this node's store.
func (rd *Reader) root(ctx context.Context, text string, work *meter) (*ledger.BatchRoot, cid.Cid, error) {
	c, err := ledger.ParseCID(text)
	if err != nil {
		return nil, cid.Undef, wire.ErrNotFound
	}
	id, err := blocks.ToCID(c)
	if err != nil {
		return nil, cid.Undef, wire.ErrNotFound
	}

	block, err := rd.IPFS.Get(ctx, id)
	if err != nil {
		return nil, cid.Undef, fmt.Errorf("%w: %w", rd.notKept(), err)
	}

	overload.Hold(ctx, rootFactor*len(block))

	if err := work.spend(ctx, len(block)/rootBytesPerRead); err != nil {
		return nil, cid.Undef, err
	}

	root, err := ledger.ParseBatchRoot(block)
	if err != nil {
		return nil, cid.Undef, fmt.Errorf("%w: %w", wire.ErrNotFound, err) // for example, the CID is a bundle's
	}
	return root, id, nil
}

// Batch returns a batch's root and a page of the intents that it accepts.
func (rd *Reader) Batch(ctx context.Context, text string, p wire.Page) (*wire.Batch, error) {
	work := meter{slots: rd.costly}
	defer work.release()

	root, id, err := rd.root(ctx, text, &work)
	if err != nil {
		return nil, err
	}
	from, err := startOf(p)
	if err != nil {
		return nil, err
	}
	out := &wire.Batch{CID: id.String(), Network: root.Network, Height: root.Height, Bundles: []wire.Bundle{},
		Intents: []wire.BatchIntent{}}
	if root.Previous != "" {
		previous := root.Previous.String()
		out.Previous = &previous
	}

	for i := range root.Bundles {
		b := &root.Bundles[i]
		taken := b.Indexes()
		out.Bundles = append(out.Bundles, wire.Bundle{CID: b.Bundle.String(), Taken: taken})
		first := out.Count
		out.Count += len(taken)
		if out.Count <= from || len(out.Intents) == p.Limit {
			continue
		}

		taken = taken[max(from-first, 0):]
		taken = taken[:min(len(taken), p.Limit-len(out.Intents))]
		if out.Intents, err = rd.bundleIntents(ctx, out.Intents, b.Bundle, taken); err != nil {
			return nil, rd.explainLostBlock(root.Height, err)
		}
	}
	if end := from + len(out.Intents); end < out.Count && len(out.Intents) > 0 {
		out.Next = strconv.Itoa(end)
	}
	return out, nil
}

// bundleIntents appends the intents of a bundle that belong to the page.
func (rd *Reader) bundleIntents(
	ctx context.Context, to []wire.BatchIntent, bundle ledger.CID, places []int,
) ([]wire.BatchIntent, error) {
	block, err := rd.Blocks.Get(ctx, bundle)
	if err != nil {
		return nil, fmt.Errorf("%w: bundle %s: %w", rd.notKept(), bundle, err)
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

		id, err := s.ID(rd.Net)
		if err != nil {
			return nil, fmt.Errorf("bundle %s, place %d: %w", bundle, i, err)
		}
		text, err := s.JSON(rd.Net)
		if err != nil {
			return nil, fmt.Errorf("bundle %s, place %d: %w", bundle, i, err)
		}
		to = append(to, wire.BatchIntent{ID: id, Intent: text})
	}
	return to, nil
}

// BatchCAR writes the root and its bundles as a CAR, and after them the certificate of the height with those of
// the changes of the members before it. It checks that all blocks are stored here before it writes the first byte.
func (rd *Reader) BatchCAR(ctx context.Context, text string, w io.Writer) error {
	work := meter{slots: rd.costly}
	defer work.release()

	root, id, err := rd.root(ctx, text, &work)
	if err != nil {
		return err
	}
	for i := range root.Bundles {
		b, err := blocks.ToCID(root.Bundles[i].Bundle)
		if err != nil {
			return err
		}
		if has, err := rd.IPFS.Has(ctx, b); err != nil || !has {
			return rd.explainLostBlock(root.Height, fmt.Errorf("%w: bundle %s: %w", rd.notKept(), b, storage.ErrNotFound))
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

	certificates, err := rd.certificatesOf(root)
	if err != nil {
		return err
	}

	work.release() // The client sets the pace from here on.

	if err := rd.IPFS.ExportCAR(ctx, w, id, 1, skip...); err != nil {
		return err
	}
	for i := range certificates {
		if err := storage.AppendCAR(w, certificates[i].Encode()); err != nil {
			return err
		}
	}
	return nil
}

// certificatesOf returns what proves that the committee decided a batch: the certificates that changed the members
// before, and the batch's own. It returns none for a batch that this node has not decided.
func (rd *Reader) certificatesOf(root *ledger.BatchRoot) ([]ledger.Certificate, error) {
	k, err := rd.round(root.Height)
	switch {
	case errors.Is(err, wire.ErrNotFound), isPruned(err):
		return nil, nil
	case err != nil:
		return nil, err
	case k.header.Batch != root.CID():
		return nil, nil
	}

	epochs, err := rd.Epochs(k.header.Epoch, rd.Engine.Status().Height)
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
