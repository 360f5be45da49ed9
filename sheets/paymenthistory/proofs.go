package paymenthistory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// maxVouched bounds the receipts that a plan checks at once for payments which no row needs yet.
const maxVouched = 256

// Prove returns an error unless each of some payments has a receipt, and is what the node has listed. It spares those
// that the outbox has seen settled, and those that the home remembers of deleted heights.
func (f *Facts) Prove(ctx context.Context, payments []*paid.Payment) error {
	_, err := f.prove(ctx, payments)
	return err
}

// ProveAndStore is Prove, and keeps the home from relying on a payment that has failed. The caller holds the outbox.
func (f *Facts) ProveAndStore(ctx context.Context, payments []*paid.Payment) error {
	holds, err := f.prove(ctx, payments)
	if len(holds) == 0 {
		return err
	}

	return errors.Join(err, f.storeProven(holds))
}

// prove also returns, by id, whether each payment that it has checked holds. Those that do get the height, the time
// and the key of their receipts.
func (f *Facts) prove(ctx context.Context, payments []*paid.Payment) (holds map[string]bool, first error) {
	var ids []intent.ID

	for _, p := range payments {
		own := f.own[p.ID]
		isOwn := own != nil && own.State == client.Settled && own.HasTermsOf(p)

		if !isOwn && !f.remembered[p.ID] {
			ids = append(ids, p.ID)
		}
	}

	proven := f.Node.Prove(ctx, f.Network, ids)
	if err := ctx.Err(); err != nil {
		return nil, err
	}

	holds = map[string]bool{}

	for _, id := range ids {
		holds[id.String()] = f.isAsListed(id, proven[id])

		if listed := f.listed[id]; listed != nil && holds[id.String()] {
			listed.Height = proven[id].Height
			listed.Time = proven[id].Time
			listed.IsBySession = proven[id].Intent.Signer != nil
		}

		if !holds[id.String()] && first == nil {
			first = f.unprovenError(id)
		}
	}

	return holds, first
}

// unprovenError returns the error for a listed payment without a receipt.
func (f *Facts) unprovenError(id intent.ID) error {
	if p := f.Payment(id); p != nil && f.lacksMintOf(p) {
		return usererr.Mark(client.ErrUnreadable, usererr.Advise(
			fmt.Errorf("%s is listed as a payment in the mint %s, which is not in the network file", id, p.Mint),
			usererr.Command("if the network has added it, update the file", "network", "update")))
	}

	advice := "run again, or ask another node with --node"
	if f.lastMissing > 0 {
		advice += "; if the nodes have deleted its height, only an archive has the receipt"
	}

	return fmt.Errorf("%s is listed as a settled payment, but %w; %s", id, client.ErrUnproven, advice)
}

// lacksMintOf reports whether the network file lacks the mint of a payment, whose receipt cannot be checked then.
func (f *Facts) lacksMintOf(p *paid.Payment) bool {
	_, isListed := f.Network.MintOf(p.Mint)

	return !isListed
}

func (f *Facts) isAsListed(id intent.ID, proven client.Proven) bool {
	return proven.State == client.Settled && f.hasListedTerms(id, proven.Intent)
}

// isSigned reports whether the preferred node can show the signature of a payment that it lists.
func (f *Facts) isSigned(ctx context.Context, id intent.ID) bool {
	status, err := f.Node.Intent(ctx, id)
	if err != nil {
		return false
	}

	s, err := intent.ParseJSON(status.Intent, f.Network)

	return err == nil && client.VerifySignature(f.Network, s) == nil && f.hasListedTerms(id, s)
}

func (f *Facts) hasListedTerms(id intent.ID, s *intent.Signed) bool {
	if s.Kind != intent.Pay || s.From != f.Wallet {
		return false
	}

	listed := f.Payment(id)
	signed := paid.PaymentOf(id, &s.Intent)

	// The history of one payee lacks the parts of the others.
	return signed.HasTermsOf(listed) && (f.payee != nil || listed.HasTermsOf(signed))
}

// storeProven notes in the memory which payments have had a receipt. The others stay there, since they may be true.
func (f *Facts) storeProven(holds map[string]bool) error {
	m, err := readMemory(f.Dir)
	if err != nil || m.absent {
		return err
	}

	m.noteProven(f, holds)

	return m.write(f.Dir)
}

// vouchFor checks the receipts of payments that enter the memory, since nodes delete them. It stops after a part in
// which one fails. Only a sole node is believed about the rest if the first part holds.
func (f *Facts) vouchFor(ctx context.Context, m *memory, added []*paid.Payment) error {
	// No reference matches a payment without a memo, so its receipt only serves to refute an invented memo.
	added = slices.DeleteFunc(added, func(p *paid.Payment) bool { return p.Memo == "" && !m.Unproven[p.ID.String()] })
	slices.SortFunc(added, func(a, b *paid.Payment) int { return cmp.Compare(b.Height, a.Height) })

	// A payment in an added mint stays unproven, but casts no doubt on the others.
	unreadable := slices.DeleteFunc(slices.Clone(added), func(p *paid.Payment) bool { return !f.lacksMintOf(p) })
	added = slices.DeleteFunc(added, f.lacksMintOf)
	checked := min(len(added), maxVouched)

	holds, unproven := f.prove(ctx, added[:checked])
	for unproven == nil && checked < len(added) && f.Node.HasOthers() {
		var further map[string]bool

		part := added[checked:min(len(added), checked+maxVouched)]
		further, unproven = f.prove(ctx, part)
		checked += len(part)

		maps.Copy(holds, further)
	}

	if err := ctx.Err(); err != nil {
		return err
	}

	for _, p := range added[checked:] {
		holds[p.ID.String()] = unproven == nil
	}

	for _, p := range unreadable {
		holds[p.ID.String()] = false
	}

	m.noteProven(f, holds)
	m.trim(maxRemembered)
	f.lowerHeights(ctx, m)

	return nil
}

// lowerHeights corrects the remembered payments that the node proves at a lower height. The memory of 0.7.0 has
// unchecked heights, and one that is too high would hide its payment once that is deleted.
func (f *Facts) lowerHeights(ctx context.Context, m *memory) {
	var lower []*paid.Payment

	for _, p := range m.Payments {
		if listed := f.listed[p.ID]; listed != nil && listed.State == client.Settled && listed.Height < p.Height {
			lower = append(lower, listed)
		}
	}

	// A claim without a receipt puts nothing in doubt.
	holds, _ := f.prove(ctx, lower[:min(len(lower), maxVouched)])
	maps.DeleteFunc(holds, func(_ string, isProven bool) bool { return !isProven })
	m.noteProven(f, holds)
}

// noteProven notes whether some listed payments hold, and remembers those that do as they are listed.
func (m *memory) noteProven(f *Facts, holds map[string]bool) {
	places := map[intent.ID]int{}
	for k, p := range m.Payments {
		places[p.ID] = k
	}

	for id, listed := range f.listed {
		if !holds[id.String()] {
			continue
		}

		p := *listed
		p.State = client.Settled // The node may list it as pending despite its receipt.

		if k, isKnown := places[id]; isKnown {
			m.Payments[k] = p
		} else {
			m.Payments = append(m.Payments, p)
		}
	}

	if m.Unproven == nil {
		m.Unproven = map[string]bool{}
	}

	for id, isProven := range holds {
		m.Unproven[id] = !isProven
	}

	maps.DeleteFunc(m.Unproven, func(_ string, is bool) bool { return !is })
}
