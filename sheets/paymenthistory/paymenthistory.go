// Package paymenthistory gathers what a node and a home know of a wallet's payments, for package paid to judge.
//
// The node has the payments and their memos. The home adds what is private or what nodes have deleted: the
// outbox, the numbers of invoices, the records and sheets of rounds, and the payments that it has seen. Reading
// takes no lock and changes only the outbox's index; [Sources.Account] and the methods that say so write.
package paymenthistory

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/garbled"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/lookalike"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// Sources are the places that know of one wallet's payments.
type Sources struct {
	Node    *client.Client
	Network *intent.Network
	Wallet  intent.Key
	// Dir is the directory of the wallet's outbox, which need not exist.
	Dir    string
	Rounds *Rounds
	// Others are the home's other networks, whose payments count too.
	Others []networks.Network
	Now    func() time.Time
	// Patience, unless it is 0, limits the wait for the node's first answer about the history. Later pages get at least
	// pageTime, and a busy node is asked again.
	Patience time.Duration
	// IsBrief limits [Sources.ReadPayee] to the recent payments.
	IsBrief bool
	// Progress, unless it is nil, is called after each page of the history.
	Progress func(pages int)
}

// Facts are what the sources know.
type Facts struct {
	Sources
	// Incomplete is the reason why the node's list may lack payments, or empty.
	Incomplete string
	// Blind reports whether there may be payments that the home does not know either. [Sources.Account] sets it.
	Blind bool
	// IsBehind reports whether the last reading has come from a node that lacks the latest settled heights.
	IsBehind bool
	// Foreign are the payments that were unknown when the node listed them, in the order of their discovery.
	Foreign []*paid.Payment
	// OutboxErr is the reason why the node's list was compared with only a part of the outbox, or nil.
	OutboxErr error
	// Unwitnessed is set if [Sources.ReadPayee] has only one node's list because the others are slow.
	Unwitnessed error

	outbox  client.OutboxReader
	numbers numbers
	// otherNumbers has those that were read of other networks.
	otherNumbers map[intent.Hash]numbers
	// listers are the nodes that have served pages of the history, in the order of their first.
	listers []string
	// cited has the arguments of [Facts.Cite].
	cited []intent.ID
	// sheets has those that were read, by the ids of their rounds.
	sheets map[string]sheet
	// listed has the settled and unsettled payments that the node lists, or that a node has listed for
	// heights which this one lacks. own has those of the outbox.
	listed, own map[intent.ID]*paid.Payment
	// remembered has those of listed that come from the home's memory, and are not in doubt.
	remembered map[intent.ID]bool
	// intents has what was signed for each of own.
	intents map[intent.ID]*intent.Signed
	// cachedUnseen has the memos of the payments that were unseen when a payee's cache was written.
	cachedUnseen map[entry]bool

	// payee is that of [Sources.ReadPayee], or nil.
	payee *intent.Key
	// mayLackOwn is set if fillGaps can have left out the settled payments to other payees.
	mayLackOwn bool
	// older is the part of the payee's cache that listed still lacks, or nil. olderErr is set if it is lost.
	older    *olderPart
	olderErr error

	// filter and maxRows say what is read of the node's list, and height is the newest settled one that has been.
	filter  url.Values
	maxRows int
	height  uint64
	// event, unless it is 0, is one of the vault's up to which the list has been read. It can be far above that height.
	event uint64
	// isCut is set if a reading has ended at a bound.
	isCut bool
	// lastMissing is the newest height whose payments the node may not have listed, or 0.
	lastMissing uint64
	// gaps are the heights that the node says it lacks.
	gaps gaps
	// doubted is the account that the user's word would advance, or nil.
	doubted *account
	// progress is what this reading accounts for. witness is a reading that agrees with it, or itself at a sole node.
	progress *progress
	witness  *Facts
}

func (s Sources) open() (*Facts, error) {
	own, err := readNumbers(s.Dir)

	return &Facts{
		Sources: s, outbox: client.ReadOutbox(s.Dir), numbers: own, maxRows: maxHistoryRows,
		listed: map[intent.ID]*paid.Payment{}, own: map[intent.ID]*paid.Payment{}, gaps: gaps{},
		intents: map[intent.ID]*intent.Signed{}, cachedUnseen: map[entry]bool{}, sheets: map[string]sheet{},
		remembered: map[intent.ID]bool{}, otherNumbers: map[intent.Hash]numbers{},
		filter: url.Values{"kind": {string(intent.Pay)}, "direction": {client.Outward}},
	}, err
}

// Read reads the wallet's payments.
func (s Sources) Read(ctx context.Context) (*Facts, error) {
	f, err := s.open()
	if err != nil {
		return nil, err
	}

	if _, err := f.Update(ctx); err != nil {
		return nil, err
	}

	if f.lastMissing == 0 {
		f.addOmitted(nil)
		return f, nil
	}

	return f, f.fillGaps()
}

// fillGaps adds all payments that the home knows, for the heights that the node lacks.
func (f *Facts) fillGaps() error {
	m, err := readMemory(f.Dir)
	if err != nil {
		return err
	}

	f.mayLackOwn = f.payee != nil
	err = f.eachOwn(func(s *intent.Signed, settled bool) { f.Add(s, settled, "") })
	m.exchange(f)

	return err
}

// addOmitted adds the outbox's settled payments that the node has left out or altered. A payee of nil stands for all.
// It skips files that cannot be read, and stores the first error in OutboxErr.
func (f *Facts) addOmitted(payee *intent.Key) {
	wantsUnseen := payee != nil && f.Incomplete != "" // These may have settled in a gap.

	f.OutboxErr = f.eachOwn(func(s *intent.Signed, settled bool) {
		isToPayee := s.Kind == intent.Pay && (payee == nil || *s.To == *payee || s.ShareOf(*payee) > 0)

		isWanted := (settled || wantsUnseen) && isToPayee
		if isWanted && !f.hasSettled(f.paymentOf(s)) {
			f.Add(s, settled, "")
		}
	})
}

// hasSettled reports whether a payment is known as settled, with its terms.
func (f *Facts) hasSettled(p *paid.Payment) bool {
	known := f.Payment(p.ID)

	return known != nil && known.State == client.Settled && known.HasTermsOf(p)
}

func (f *Facts) paymentOf(s *intent.Signed) *paid.Payment {
	id, _ := s.ID(f.Network) // It was signed over its text.

	return paid.PaymentOf(id, &s.Intent)
}

// Add notes an intent of the outbox with its reference, which may be empty, and returns it as a payment.
func (f *Facts) Add(s *intent.Signed, settled bool, reference string) *paid.Payment {
	f.addOlder()

	p := f.paymentOf(s)
	p.Reference = reference

	if settled {
		p.State = client.Settled
	}

	p.Number = f.numbers[entry{payee: p.To, text: reference}]
	f.own[p.ID] = p
	f.intents[p.ID] = s
	f.correctByOutbox(p.ID)

	return p
}

// correctByOutbox gives a listed payment the terms that the home has signed, and the state that it has proved.
func (f *Facts) correctByOutbox(id intent.ID) {
	listed := f.listed[id]
	own := f.own[id]

	if listed == nil || own == nil {
		return
	}

	listed.Transfer = own.Transfer
	listed.Shares = own.Shares
	listed.Memo = own.Memo

	if own.State == client.Settled {
		listed.State = client.Settled
	}
}

// Listed returns a payment as the node lists it, or nil.
func (f *Facts) Listed(id intent.ID) *paid.Payment {
	f.addOlder()
	return f.listed[id]
}

// Payment returns one that the node lists or the outbox has, or nil.
func (f *Facts) Payment(id intent.ID) *paid.Payment { return cmp.Or(f.listed[id], f.own[id]) }

// AskState sets the state of a payment of the outbox, if the node knows it.
func (f *Facts) AskState(ctx context.Context, p *paid.Payment) error {
	p.State = cmp.Or(p.State, f.Payment(p.ID).State)
	if p.State != "" {
		return nil
	}

	s, err := f.Node.Intent(ctx, p.ID)
	if errors.Is(err, client.ErrUnknown) {
		return nil
	}

	if err == nil && (s.Dropped == nil || s.Dropped.Code != intent.NonceUsed) { // Else an earlier attempt may count.
		p.State = s.State
	}

	return err
}

// Payments returns those that are settled or on their way, the settled and older ones first. Each has the names
// that the home has for it, as far as they can concern some debts.
func (f *Facts) Payments(ctx context.Context, debts []paid.Debt) ([]*paid.Payment, error) {
	list, err := f.lookUp(ctx, debts)
	if err != nil {
		return nil, err
	}

	list = slices.AppendSeq(list, maps.Values(f.listed))

	for id, own := range f.own {
		if f.listed[id] == nil && own.State == client.Settled {
			list = append(list, own)
		}

		f.Payment(id).IsLocal = true
		f.Payment(id).Reference = own.Reference
	}

	for _, p := range list {
		if err := f.addRecords(p); err != nil {
			return nil, err
		}
	}

	others, err := f.paymentsInOthers(debts)
	if err != nil {
		return nil, err
	}

	list = append(list, others...)

	rank := map[client.State]int{client.Settled: -2, client.Accepted: -1}

	slices.SortFunc(list, func(a, b *paid.Payment) int {
		return cmp.Or(rank[a.State]-rank[b.State], cmp.Compare(a.Time, b.Time), slices.Compare(a.ID[:], b.ID[:]))
	})

	return list, nil
}

// addRecords gives a payment what the home has written down about its debt.
func (f *Facts) addRecords(p *paid.Payment) error {
	planned, err := f.Rounds.Find(f.Wallet, p.To, p.Memo)
	if err != nil {
		return err
	}

	owed, err := f.sheetOf(paid.RoundOf(p.Memo))
	if err != nil {
		return err
	}

	p.Owed = owed[paid.Serial(p.Memo)]
	p.Record = planned.Record
	p.Number = cmp.Or(f.numbers[entry{payee: p.To, text: cmp.Or(p.Reference, p.Memo)}], p.Number)

	return nil
}

// lookUp adds what the outbox has under the names of debts. It returns those payments that the node does
// not list, and that may settle or may have.
func (f *Facts) lookUp(ctx context.Context, debts []paid.Debt) ([]*paid.Payment, error) {
	if _, err := os.Stat(f.Dir); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	named := f.references(debts)
	all := f.hiddenReferences(debts)
	maps.Copy(all, named)

	var unseen []*paid.Payment

	for reference := range all {
		signed, settled, err := f.outbox.Lookup(reference)
		if err != nil {
			return nil, err
		} else if signed == nil {
			continue
		}

		if p := f.Add(signed, settled, reference); f.isUnseen(p.ID) {
			unseen = append(unseen, p)
		}
	}

	return f.unresolved(ctx, unseen, named)
}

// hiddenReferences returns those of other rows to the payees of some debts, whose payments the history may lack.
func (f *Facts) hiddenReferences(debts []paid.Debt) map[string]bool {
	references := map[string]bool{}
	if f.Incomplete == "" {
		return references
	}

	payees := map[intent.Key]bool{}
	own := map[string]bool{}

	for _, d := range debts {
		payees[d.To] = true
		own[d.Reference] = true
	}

	for memo := range f.unseenMemos() {
		if payees[memo.payee] && !own[memo.text] {
			references[memo.text] = true
		}
	}

	return references
}

// references returns those under which the outbox may have other payments of some debts. It stores only their
// hashes, so they cannot be listed.
func (f *Facts) references(debts []paid.Debt) map[string]bool {
	references := map[string]bool{}
	invoices := map[entry]bool{}

	for _, d := range debts {
		for _, name := range []string{d.Invoice, d.Number} {
			invoices[entry{payee: d.To, text: invoicename.Key(name)}] = true

			for _, form := range garbled.Forms(name) {
				references[form] = true
				invoices[entry{payee: d.To, text: invoicename.Key(form)}] = true
			}

			if name != "" && (name != d.Memo || name != d.Reference) {
				for _, reference := range append(lookalike.Originals(name), name) {
					references[reference] = true
				}
			}
		}
	}

	for signed, number := range f.numbers {
		if invoices[entry{payee: signed.payee, text: number}] {
			references[signed.text] = true
		}
	}

	for _, d := range debts {
		delete(references, d.Reference)
	}

	return references
}
