package networks

import (
	"fmt"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A Record is what a home has signed for a reference in another network.
type Record struct {
	Network   Network
	Reference string
	Signed    *intent.Signed
	// IsSettled reports whether the home has seen the intent settled.
	IsSettled bool
}

// Find returns the record of a wallet's reference in some networks, or nil. It prefers one that is settled in a linked
// network.
func Find(others []Network, wallet intent.Key, reference string) (found *Record, _ error) {
	for _, n := range others {
		signed, isSettled, err := client.ReadOutbox(n.OutboxDir(wallet)).Lookup(reference)
		if err != nil {
			return nil, fmt.Errorf("looking for %q in %s: %w", reference, n, err)
		}

		if signed != nil && (found == nil || (isSettled && n.IsLinked)) {
			found = &Record{Network: n, Reference: reference, Signed: signed, IsSettled: isSettled}
		}
	}

	return found, nil
}

// AreEqual is [client.AreEqual] for intents of different networks.
func AreEqual(a, b intent.Intent) bool {
	a.Network = b.Network

	return client.AreEqual(a, b)
}

// Pays reports whether the record is known to have paid the debt of a payment, which may be nil.
func (r *Record) Pays(i *intent.Intent) bool {
	return r.IsSettled && r.Network.IsLinked && i != nil && i.Kind == intent.Pay && AreEqual(r.Signed.Intent, *i)
}

// Explain returns why the reference cannot be signed, with the remedy, for an intent that the record has not paid.
func (r *Record) Explain() string {
	switch n := r.Network; {
	case r.Signed.Kind != intent.Pay:
		return fmt.Sprintf("%q names %s in %s, which may have sold; a further one needs another reference",
			r.Reference, r.Signed.Kind.WithArticle(), n)
	case !r.IsSettled:
		return fmt.Sprintf("%q was signed in %s, where it may have settled or may still settle; to learn which, repeat "+
			"the command with %s and a --node of that network; only if it has ended unpaid, "+
			"run paradox intent forget %[1]q %[3]s", r.Reference, n, n.Flag())
	case !n.IsLinked:
		return fmt.Sprintf("%q is paid in %s, which this network may succeed; if it does, record that with "+
			"paradox wallet move %s --to FILE; a further payment needs another reference", r.Reference, n, n.Flag())
	default:
		return fmt.Sprintf("%q is paid in %s, and a further payment needs another reference", r.Reference, n)
	}
}
