package payout

import (
	"cmp"
	"fmt"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// isOpen reports whether a run may sign or send a row's payment, and nothing is in its way so far.
func (r *Row) isOpen() bool {
	return r.State == Unpaid || (!r.held && (r.State == Failed || r.isUntaken()))
}

// isUntaken reports whether this home has signed a row that no height has taken. A run sends it again, and signs it
// anew once it has expired.
func (r *Row) isUntaken() bool { return r.State == Pending && !r.adopted && !r.taken }

// against returns an objection to a row, with a caution if leaving the row out does not withdraw it.
func (r *Row) against(objection string) string {
	if r.isUntaken() {
		return objection + "; an earlier run has signed it, and that payment may still settle unless it is cancelled"
	}

	return objection
}

// checkRows objects to the open rows that another column, another row or the contacts speak against. A row
// that is paid needs no such care: its file may have been marked since.
func (p *Payout) checkRows() {
	for _, r := range p.Sheet.Rows {
		if r.isOpen() && r.doubt != "" {
			r.object(nil, r.against(r.doubt))
		}

		if r.isOpen() && p.isDue(r) && r.lookalike != nil {
			r.object(nil, r.against(r.lookalike.Error()))
		}
	}

	if !p.Allow.Similar {
		p.Sheet.checkRepeats()
	}
}

// takeObjections gives the rows those that the end of the file has shown, by line.
func (s *Sheet) takeObjections(late map[int]openitems.Objections) {
	for _, r := range s.Rows {
		r.doubt = cmp.Or(r.doubt, late[r.Line].Doubt)
		r.guess = cmp.Or(r.guess, late[r.Line].Guess)
	}
}

// checkRepeats objects to the open rows that seem to be another row once more.
func (s *Sheet) checkRepeats() {
	var seen openitems.Seen

	for k, r := range s.Rows {
		if r.Amount == 0 {
			continue
		}

		first, how := seen.Add(openitems.Entry{
			Pair: string(r.To[:]) + r.Mint.Symbol, Amount: userfile.Amount{Digits: r.Amount},
			Reference: r.debt().Invoice, Number: r.number, Part: r.part, ID: k,
		})
		if first == nil || paid.AreOfOneRound(r.Reference, s.Rows[first.ID].Reference) {
			continue
		}

		other := s.Rows[first.ID]
		text := fmt.Sprintf("lines %d and %d %s", other.Line, r.Line, how)
		isDebt := paid.IsOfRound(r.Reference) // Then sheets of two rounds have been joined.

		for _, row := range []*Row{other, r} {
			if !how.IsProof() && !isDebt {
				row.guess = cmp.Or(row.guess, text)
			} else if row.isOpen() {
				row.object(nil, text+"; remove one, or pass --allow-similar")
			}
		}
	}
}
