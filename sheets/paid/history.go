package paid

import (
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/lookalike"
)

// A History has a debtor's payments, arranged to find those of a debt.
type History struct {
	// byMemo has all payments. The other maps lack those that have the reference of a debt which is judged.
	byMemo     map[string][]*Payment
	byName     map[name][]*Payment
	byTransfer map[Transfer]*twins
	byPayee    map[intent.Key][]*Payment
	// byReference has the payments whose name in the outbox is known.
	byReference map[string]*Payment
	// unrecorded has, by payee, a round's latest payment whose debt is not known.
	unrecorded map[intent.Key]*Payment
	// recordedTo has, by payee, the height of a round's latest payment whose record says more than its memo.
	recordedTo map[intent.Key]uint64
	references map[name]bool
	// splits, unless it is nil, has each payee's part of the payments with shares. The other fields lack those.
	splits *History
}

// A name is a text that has a meaning for one payee.
type name struct {
	to   intent.Key
	text string
}

// twins are payments with the same transfer.
type twins struct {
	names lookalike.Set[string]
	// byMemo has one payment per key of a memo, and one from elsewhere if there is such a one.
	byMemo map[string]*Payment
	// rounds are those that rounds have made, and nameless those of them whose invoice is not known.
	rounds, nameless []*Payment
}

// NewHistory arranges payments, the settled and older ones first, for judging some debts.
func NewHistory(payments []*Payment, debts []Debt) *History {
	var plain, parts []*Payment

	for _, p := range payments {
		if p.IsSplit() {
			parts = append(parts, p.parts()...)
		} else {
			plain = append(plain, p)
		}
	}

	h := arrange(plain, debts)
	if len(parts) > 0 {
		h.splits = arrange(parts, debts)
	}

	return h
}

func arrange(payments []*Payment, debts []Debt) *History {
	h := &History{
		byMemo: map[string][]*Payment{}, byName: map[name][]*Payment{}, byTransfer: map[Transfer]*twins{},
		unrecorded: map[intent.Key]*Payment{}, recordedTo: map[intent.Key]uint64{}, references: map[name]bool{},
		byPayee: map[intent.Key][]*Payment{}, byReference: map[string]*Payment{},
	}
	for _, d := range debts {
		h.references[name{to: d.To, text: d.Reference}] = d.Reference != ""
	}

	for _, p := range payments {
		h.byMemo[p.Memo] = append(h.byMemo[p.Memo], p)
		if h.claim(p) == "" {
			h.index(p)
		}
	}

	return h
}

// claim returns the reference of the debt whose own payment p is, or "".
func (h *History) claim(p *Payment) string {
	for _, reference := range []string{p.Reference, p.Memo} {
		if h.references[name{to: p.To, text: reference}] {
			return reference
		}
	}

	return ""
}

func (h *History) index(p *Payment) {
	h.byPayee[p.To] = append(h.byPayee[p.To], p)

	if p.Reference != "" {
		h.byReference[p.Reference] = p
	}

	t := h.byTransfer[p.Transfer]
	if t == nil {
		t = &twins{byMemo: map[string]*Payment{}}
		h.byTransfer[p.Transfer] = t
	}

	serial, invoice := Split(p.Memo)
	for _, text := range []string{invoice, p.Reference, p.Number, serial, p.ID.String()} {
		if key := (name{to: p.To, text: invoicename.Key(text)}); text != "" {
			h.byName[key] = append(h.byName[key], p)
		}
	}

	key := invoicename.Key(invoice)
	if t.byMemo[key] == nil || p.Number != "" {
		t.names.Add(invoice, invoice)
		t.names.Add(p.Number, p.Number)
	}

	if t.byMemo[key] == nil || !p.IsLocal {
		t.byMemo[key] = p
	}

	if serial == "" {
		return
	}

	t.rounds = append(t.rounds, p)

	if invoice == "" && p.Number == "" {
		t.nameless = append(t.nameless, p)
	}

	if p.Number != "" || (invoice == "" && p.Open > 0) {
		h.recordedTo[p.To] = max(h.recordedTo[p.To], p.Height)
	} else if invoice == "" {
		h.unrecorded[p.To] = p
	}
}

// WithMemo returns the payments that have a reference as their memo, and belong to no other debt.
func (h *History) WithMemo(reference string) []*Payment {
	return slices.DeleteFunc(slices.Clone(h.byMemo[reference]), func(p *Payment) bool {
		return reference == "" || cmp.Or(h.claim(p), reference) != reference
	})
}

// names returns those under which a debt may have been paid.
func (d *Debt) names() []string {
	texts := []string{d.Invoice, d.Number, Published(d.Invoice), Published(d.Number), Serial(d.Reference)}

	if d.Memo != d.Reference {
		texts = append(texts, lookalike.Originals(d.Reference)...)
	}

	if d.Shown != nil {
		texts = append(texts, d.Shown.String())
	}

	return slices.Concat(texts, d.Aliases, d.Namesakes, d.Renamed, d.forms)
}

// Keys returns the [invoicename.Key] of each name under which a debt may have been paid.
func (d *Debt) Keys() map[string]bool {
	keys := map[string]bool{}
	for _, text := range append(d.names(), d.garbledNames()...) {
		keys[invoicename.Key(text)] = true
	}

	return keys
}

// MaxResembled is the number of recent payments that [JudgeOne] searches for a mere resemblance, which is slow.
const MaxResembled = 200

// JudgeOne returns the verdict on a single payment. It takes the earlier ones as [NewHistory] does.
func JudgeOne(d Debt, payments []*Payment) Verdict {
	keys := d.Keys()
	isName := func(text string) bool { return text != "" && keys[invoicename.Key(text)] }

	var relevant []*Payment

	for k, p := range payments {
		serial, invoice := Split(p.Memo)
		isNamed := slices.ContainsFunc([]string{invoice, p.Reference, p.Number, serial}, isName)

		if len(payments)-k <= MaxResembled || isNamed || p.IsSplit() {
			relevant = append(relevant, p)
		}
	}

	return NewHistory(relevant, []Debt{d}).Judge(d)
}

// named returns the payments that may have one of a debt's names, the older ones first.
func (h *History) named(d *Debt) (found []*Payment) {
	texts := d.names()

	if t := h.byTransfer[d.Transfer]; t != nil {
		invoice, _ := t.names.Find(d.Invoice)
		number, _ := t.names.Find(d.Number)
		texts = append(texts, invoice, number)
	}

	for _, text := range texts {
		found = append(found, h.byName[name{to: d.To, text: invoicename.Key(text)}]...)
	}

	if d.hasLostName() {
		found = append(found, h.byPayee[d.To]...)
	}

	slices.SortFunc(found, compareAge)

	return slices.Compact(found)
}

// twin returns a payment that no name tells from a debt's, or nil.
func (h *History) twin(d *Debt) *Payment {
	for _, p := range h.WithMemo(d.Reference) {
		if p.To != d.To && d.Memo == d.Reference && !d.isOnTopOf(p) {
			return p // The address may have been corrected.
		}
	}

	if p := h.garbledTwin(d); p != nil {
		return p
	}

	t := h.byTransfer[d.Transfer]
	if t == nil {
		return nil
	}

	if d.Memo != d.Reference {
		return t.withMemo(d)
	}

	if !IsOfRound(d.Reference) || IsOfRound(d.Invoice) { // A carried reference tells the debt from the others.
		return nil
	}

	alike := t.nameless
	if d.Invoice == "" && d.Number == "" {
		alike = t.rounds
	}

	for _, p := range slices.Backward(alike) {
		if !d.hasChecked(p) && !d.isOnTopOf(p) && !slices.Contains(d.Rounds, RoundOf(p.Memo)) && d.link(p) == none {
			return p
		}
	}

	return nil
}

// withMemo is twin for a private reference. The outbox knows that its own payments had other ones, such as
// that of last month's salary, but not whether a spreadsheet has changed this one since.
func (t *twins) withMemo(d *Debt) *Payment {
	p := t.byMemo[invoicename.Key(d.Memo)]
	if memo, found := t.names.Find(d.Memo); p == nil && found {
		p = t.byMemo[invoicename.Key(memo)]
	}

	switch {
	case p == nil || d.isOnTopOf(p):
	case IsOfRound(p.Memo) && !invoicename.IsUnique(d.Memo):
	case IsOfRound(p.Memo) || !p.IsLocal || lookalike.LooksDamaged(d.Reference):
		return p
	}

	return nil
}

// Checked returns the value of [Debt.Checked] with which a home that has no records judges a debt alike.
func (h *History) Checked(d Debt) uint64 {
	// Comparing the height first only saves the time of a verdict.
	if height := h.recordedTo[d.To]; height > 0 && slices.Contains([]Kind{New, Unknown}, h.Judge(d).Kind) {
		return height
	}

	return 0
}
