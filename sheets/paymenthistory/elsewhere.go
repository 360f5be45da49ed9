package paymenthistory

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/journal"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// This file looks for payments that the wallet has made from another home or program, so that `paradox pay` does not
// repeat one. Such a payment is called foreign. It is either in the node's history, or in heights that the node lacks.

// ForeignEqual returns the newest listed payment that equals a debt. It returns nil if there is none, or if this home
// has made one of the newest.
func (f *Facts) ForeignEqual(d paid.Debt) *paid.Payment {
	var newest []*paid.Payment

	for _, p := range f.listed {
		switch {
		case !d.Equals(p):
		case len(newest) == 0 || heightOf(p) > heightOf(newest[0]):
			newest = []*paid.Payment{p}
		case heightOf(p) == heightOf(newest[0]):
			newest = append(newest, p)
		}
	}

	if len(newest) == 0 || f.hasMadeOneOf(newest) {
		return nil
	}

	return slices.MinFunc(newest, func(a, b *paid.Payment) int { return slices.Compare(a.ID[:], b.ID[:]) })
}

// heightOf returns the height of a payment. A pending payment has none yet, and sorts after all others.
func heightOf(p *paid.Payment) uint64 {
	if p.State == client.Pending {
		return ^uint64(0)
	}

	return p.Height
}

// hasMadeOneOf reports whether this home's journal or outbox has any of the listed payments, which must have the same
// payee. It ignores read errors, because an unread payment counts as foreign, which is the safe answer.
func (f *Facts) hasMadeOneOf(list []*paid.Payment) bool {
	made, _ := journal.Read(f.Dir)

	isMade := func(p *paid.Payment) bool {
		_, inJournal := made[p.ID]
		return inJournal || f.own[p.ID] != nil
	}

	if slices.ContainsFunc(list, isMade) {
		return true
	}

	isFound := false
	_ = f.outbox.EachWith(list[0].To[:], func(s *intent.Signed, _ bool) bool {
		id := f.paymentOf(s).ID
		isFound = slices.ContainsFunc(list, func(p *paid.Payment) bool { return p.ID == id })

		return !isFound
	})

	return isFound
}

// clearanceFile stores a clearance in the directory of the wallet's outbox. Payouts keep their own record of checked
// heights, the memory, because a risk that the user has accepted for one payment must not apply to a whole sheet.
const clearanceFile = "cleared.json"

// A clearance records, for each signing key, which part of the history needs no further check for foreign payments.
type clearance struct {
	// Cleared has the heights that the user has accepted unseen, and the nonces that are accepted or this home's own.
	Cleared map[intent.Key]extent `json:"cleared,omitempty"`
	// Doubted is the extent of the last warning of [Facts.MayHide]. [Sources.AcceptGaps] moves it to Cleared.
	Doubted map[intent.Key]extent `json:"doubted,omitempty"`
}

// An extent covers all heights up to Height, and all nonces of one key up to Floor.
type extent struct {
	Height uint64 `json:"height"`
	Floor  uint64 `json:"floor"`
}

// readClearance reads the clearance in dir. If the file is missing or damaged, everything is checked again.
func readClearance(dir string) clearance {
	var c clearance

	text, _ := os.ReadFile(filepath.Join(dir, clearanceFile))
	if json.Unmarshal(text, &c) != nil || c.Cleared == nil {
		c.Cleared = map[intent.Key]extent{}
	}

	return c
}

// MayHide reports whether the history that [Sources.ReadPayee] has read may lack a foreign payment of signer. Every
// intent uses a nonce, so missing heights hide nothing if this home has signed each nonce that the key has used.
// MayHide stores that finding in the clearance. The caller must hold the outbox's lock.
func (f *Facts) MayHide(ctx context.Context, signer intent.Key) (bool, error) {
	if f.IsBehind || f.isCut || len(f.gaps) == 0 {
		return f.Incomplete != "", nil
	}

	m, err := readMemory(f.Dir)
	if err != nil {
		return false, err
	}

	c := readClearance(f.Dir)
	cleared := c.Cleared[signer]

	if signer == f.Wallet {
		cleared = extent{Height: max(cleared.Height, m.Height), Floor: max(cleared.Floor, m.Floor)}
	}

	if slices.Max(slices.Collect(maps.Values(f.gaps))) <= cleared.Height {
		return false, nil
	}

	// Read the height before the nonces, so that they include every intent up to that height.
	state, err := f.Node.Wallet(ctx, f.Wallet)
	if err != nil {
		return false, err
	}

	nonces, err := f.Node.Nonce(ctx, f.Wallet, signer)
	if err != nil {
		return false, err
	}

	now := extent{Height: state.Height, Floor: nonces.Floor}
	mayHide := f.hasForeignNonce(signer, nonces, cleared.Floor)

	c.Doubted = nil
	if mayHide {
		c.Doubted = map[intent.Key]extent{signer: now}
	} else {
		c.Cleared[signer] = extent{Height: cleared.Height, Floor: max(cleared.Floor, now.Floor)}
	}

	return mayHide, writeJSON(filepath.Join(f.Dir, clearanceFile), c)
}

// hasForeignNonce reports whether signer has used a nonce above floor that this home has not signed.
func (f *Facts) hasForeignNonce(signer intent.Key, w *client.Nonce, floor uint64) bool {
	own := map[uint64]bool{}

	hasForeign := func() bool {
		for n := floor + 1; n <= w.Floor; n++ { // The loop returns at the first foreign nonce, so own bounds it.
			if !own[n] {
				return true
			}
		}

		return slices.ContainsFunc(usedAboveFloor(w), func(n uint64) bool { return n > floor && !own[n] })
	}

	if entries, _ := journal.Read(f.Dir); signer == f.Wallet { // An unread entry safely counts as foreign.
		for _, e := range entries {
			own[e.Nonce] = true
		}
	}

	if !hasForeign() {
		return false
	}

	_ = f.outbox.Each(func(s *intent.Signed, _ bool) { own[s.Nonce] = own[s.Nonce] || s.SigningKey() == signer })

	return hasForeign()
}

// AcceptGaps records that the user has paid despite the last warning of [Facts.MayHide], so that the same missing
// heights cause no second warning. The caller must hold the outbox's lock.
func (s Sources) AcceptGaps() error {
	c := readClearance(s.Dir)
	if len(c.Doubted) == 0 {
		return nil
	}

	maps.Copy(c.Cleared, c.Doubted)
	c.Doubted = nil

	return writeJSON(filepath.Join(s.Dir, clearanceFile), c)
}
