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

// ForeignEqual returns the newest payment that equals a debt, unless this home has made it. Otherwise it returns nil.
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

// heightOf returns the height of a payment. One that has none yet is newer than all others.
func heightOf(p *paid.Payment) uint64 {
	if p.State == client.Pending {
		return ^uint64(0)
	}

	return p.Height
}

// hasMadeOneOf reports whether the journal or the outbox has one of some payments to one payee. Damage only makes
// one count as foreign.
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

// clearanceFile is in the directory of the wallet's outbox. It is apart from the memory, because what a user rules out
// for a single payment must not clear a payout.
const clearanceFile = "cleared.json"

// A clearance is how far a home knows that missing heights hide no payment from elsewhere, by signing key.
type clearance struct {
	Cleared map[intent.Key]extent `json:"cleared,omitempty"`
	// Doubted is what [Facts.MayHide] has last reported, and [Sources.AcceptGaps] clears.
	Doubted map[intent.Key]extent `json:"doubted,omitempty"`
}

// An extent is a height, and the floor of a key's nonces at that height.
type extent struct {
	Height uint64 `json:"height"`
	Floor  uint64 `json:"floor"`
}

// readClearance reads a clearance. A missing or damaged one clears nothing.
func readClearance(dir string) clearance {
	var c clearance

	text, _ := os.ReadFile(filepath.Join(dir, clearanceFile))
	if json.Unmarshal(text, &c) != nil || c.Cleared == nil {
		c.Cleared = map[intent.Key]extent{}
	}

	return c
}

// MayHide reports whether the result of [Sources.ReadPayee] may lack a payment that a key has signed elsewhere. Each
// intent uses a nonce, so nothing is hidden if this home has used all of the key's. The caller holds the outbox.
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

	// The height comes first, so that the nonces cover it.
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

// hasForeignNonce reports whether a key uses a nonce above a floor for which this home has signed nothing.
func (f *Facts) hasForeignNonce(signer intent.Key, w *client.Nonce, floor uint64) bool {
	own := map[uint64]bool{}

	hasForeign := func() bool {
		for n := floor + 1; n <= w.Floor; n++ { // It ends at the first nonce that is not in own.
			if !own[n] {
				return true
			}
		}

		return slices.ContainsFunc(usedAboveFloor(w), func(n uint64) bool { return n > floor && !own[n] })
	}

	if entries, _ := journal.Read(f.Dir); signer == f.Wallet { // Damage only makes a nonce count as foreign.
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

// AcceptGaps stores that the user has ruled out what [Facts.MayHide] has last reported. The caller holds the outbox.
func (s Sources) AcceptGaps() error {
	c := readClearance(s.Dir)
	if len(c.Doubted) == 0 {
		return nil
	}

	maps.Copy(c.Cleared, c.Doubted)
	c.Doubted = nil

	return writeJSON(filepath.Join(s.Dir, clearanceFile), c)
}
