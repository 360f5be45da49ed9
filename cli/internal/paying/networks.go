package paying

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// checkOthers compares a payment or an ask with what the home has signed in its other networks. It sets PaidIn, or
// returns an error if the order must not be signed. No flag overrides that, since a script passes its flags in every
// network.
func (out *Outcome) checkOthers() error {
	i := out.order.Intent
	if !out.order.needsReference() {
		return nil
	}

	own, _, _ := out.reader().Lookup(out.order.Reference) // Sending reports errors.

	found, err := networks.Find(out.payer.Others, i.From, out.order.Reference)

	switch {
	case err != nil:
		return err
	case found == nil && own == nil:
		return out.checkUnfinishedInOthers()
	case found == nil:
	case own != nil: // What this network may have already can be sent again.
		out.barrier = usererr.Input.Errorf("%s", found.Explain())
	case found.Pays(&i):
		out.PaidIn = found
	default:
		return usererr.Input.Errorf("%s", found.Explain())
	}

	return nil
}

// checkUnfinishedInOthers returns an error if the order may be the retry of a command that has had no reference, and
// has not succeeded in another network.
func (out *Outcome) checkUnfinishedInOthers() error {
	i := out.order.Intent

	for _, n := range out.payer.Others {
		list, err := unfinishedIn(n.OutboxDir(i.From))
		if err != nil {
			return fmt.Errorf("looking for an unfinished command in %s: %w", n, err)
		}

		for _, e := range list {
			if (out.order.Reference == "" || e.StopsAll()) && networks.AreEqual(e.Earlier.Intent, i) {
				return usererr.Advise(usererr.Input.Errorf("in %s, %v", n, e),
					usererr.Prose("see paradox history %s", n.Flag()),
					usererr.Prose("only if both are meant or that one has ended unpaid, run paradox intent forget %s %s",
						e.Reference, n.Flag()))
			}
		}
	}

	return nil
}

// unfinishedIn returns the commands without a reference that have signed with an outbox, and have not succeeded.
func unfinishedIn(dir string) ([]*UnfinishedError, error) {
	reader := client.ReadOutbox(dir)

	unnamed, err := reader.Unfinished()
	if err != nil {
		return nil, err
	}

	var list []*UnfinishedError

	for _, e := range unnamed {
		list = append(list, &UnfinishedError{Reference: e.Reference, Earlier: e.Earlier})
	}

	files, err := os.ReadDir(string(notesOf(dir)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, file := range files {
		signed, _, err := reader.Lookup(file.Name())
		if err != nil {
			return nil, err
		}

		if signed != nil {
			list = append(list, &UnfinishedError{Reference: file.Name(), Earlier: signed})
		}
	}

	return list, nil
}
