package paymenthistory

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

func TestOnlyTheReceiptOfTheWalletsOwnPaymentCounts(t *testing.T) {
	f := listing(paid.Payment{})

	for name, i := range map[string]intent.Intent{
		"its payment":       {Kind: intent.Pay},
		"another's payment": {Kind: intent.Pay, From: intent.Key{1}},
		"its ask":           {Kind: intent.Ask},
	} {
		i.To = new(intent.Key)
		i.Mint = new(intent.Key)

		got := f.isAsListed(intent.ID{}, client.Proven{Intent: &intent.Signed{Intent: i}, State: client.Settled})
		if want := name == "its payment"; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestAMemoryNotesAPaymentWhoseReceiptARowHasMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		id := intent.ID{1}

		f, err := distantNodes{"liar": {height: 1}}.sources(t, "liar").Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		// A home without a memory gets none from this, since that would pass for an account.
		for _, hasMemory := range []bool{false, true} {
			unproven := f.ProveAndStore(t.Context(), []*paid.Payment{f.Payment(id)})

			m, err := readMemory(f.Dir)
			if err != nil || !errors.Is(unproven, client.ErrUnproven) || m.Unproven[id.String()] != hasMemory {
				t.Fatalf("got %v, %+v, %v, want it unproven, and noted: %v", unproven, m, err, hasMemory)
			}

			if err := m.write(f.Dir); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestAReceiptReplacesAFalseVersionOfAPaymentThatIsListedAsPending(t *testing.T) {
	id := intent.ID{}.String()
	m := &memory{Payments: []paid.Payment{{State: client.Settled, Memo: "INV-0"}}, Unproven: map[string]bool{id: true}}

	m.noteProven(listing(paid.Payment{State: client.Pending, Memo: "INV-1"}), map[string]bool{id: true})

	if got := m.Payments[0]; got.Memo != "INV-1" || got.State != client.Settled {
		t.Errorf("got %q %s, want INV-1 settled", got.Memo, got.State)
	}
}

func TestAPaymentInAnAddedMintNeedsAnUpdateAndCastsNoDoubt(t *testing.T) {
	added := paid.Payment{ID: intent.ID{1}, Mint: intent.Key{42}, State: client.Settled, Height: 999, Memo: "INV-1"}
	all := []paid.Payment{added}

	for k := range maxVouched {
		all = append(all, paid.Payment{ID: intent.ID{2, byte(k)}, State: client.Settled, Height: uint64(k), Memo: "INV-2"})
	}

	synctest.Test(t, func(t *testing.T) {
		f := listing(all...)
		f.Sources = distantNodes{"honest": {}}.sources(t, "honest")

		err := f.Prove(t.Context(), []*paid.Payment{&added})
		if !errors.Is(err, client.ErrUnreadable) || !strings.Contains(err.Error(), "paradox network update") {
			t.Errorf("got %v, want it unreadable, with the remedy", err)
		}

		for id := range f.listed {
			f.remembered[id] = id != added.ID // These need no receipt.
		}

		m := new(memory)
		if err := f.vouchFor(t.Context(), m, slices.Collect(maps.Values(f.listed))); err != nil {
			t.Fatal(err)
		}

		if len(m.Unproven) != 1 || !m.Unproven[added.ID.String()] {
			t.Errorf("got the unproven payments %v, want only %s", m.Unproven, added.ID)
		}
	})
}

// All ordinary nodes may have deleted the receipt, and then no other one of them helps.
func TestAMissingReceiptLeadsToAnArchiveIfTheNodeLacksHeights(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, err := distantNodes{"liar": {height: 1}}.sources(t, "liar").Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		for lastMissing, want := range map[uint64]bool{0: false, 1: true} {
			f.lastMissing = lastMissing

			got := f.Prove(t.Context(), []*paid.Payment{f.Payment(intent.ID{1})})
			if !errors.Is(got, client.ErrUnproven) || strings.Contains(got.Error(), "an archive") != want {
				t.Errorf("without heights up to %d: got %v, want it unproven, and an archive named: %t", lastMissing, got, want)
			}
		}
	})
}
