package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

type vaultStatusCmd struct {
	vaultFlags `embed:""`
}

func (vaultStatusCmd) Help() string {
	return `It reads the vault's accounts at finalized, and no node. Exit code 4: the token accounts hold less than the entries and what is in flight,
an item has no token, or the program is not the one that the network file pins.`
}

func (v vaultStatusCmd) Run(ctx context.Context, a *app) error {
	return v.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error {
		s, err := inspect.ReadStatus(ctx, t.file, t.pool)
		if errors.Is(err, chain.ErrNotReady) {
			return usererr.Remedy(badInput("%s has no vault on this cluster yet", t.file.Name),
				"create it with `paradox vault init`, or specify another network with --network")
		}
		if err != nil {
			return err
		}

		if err := a.print(s, func(w io.Writer) { t.showVault(w, s) }); err != nil {
			return err
		}
		a.noteCountsForNobody()
		if len(s.Problems) > 0 {
			return fmt.Errorf("%w: %s", errUnhealthy, s.Problems[0])
		}

		return nil
	})
}

// noteCountsForNobody follows an answer that shows a person the vault's address.
func (a *app) noteCountsForNobody() {
	if !a.json {
		a.note("%s\n", advice.CountsForNobody)
	}
}

func (t *vaultClient) showVault(w io.Writer, s *inspect.Status) {
	fmt.Fprintf(w, "vault       %s of %s, on %s, slot %d\n", s.Vault, t.file.Name, formatMoment(s.Time), s.Slot)
	final := "immutable"
	if s.Program.Authority != nil {
		final = s.Program.Authority.String() + " can replace it"
	}

	fmt.Fprintf(w, "program     %s, code %s; %s\n", s.Program.ID, s.Program.Code, final)
	fmt.Fprintf(w, "height      %d, generation %d, epoch %d\n", s.Height, s.Generation, s.Epoch)
	fmt.Fprintf(w, "events      %d, hash %s, floor %d\n", s.Events, s.EventHash, s.Floor)
	if p := s.Pending; p != nil {
		what := "being applied"
		if p.Reversing {
			what = "being taken back"
		}

		fmt.Fprintf(w, "pending     height %d since %s, %s, %s applied; may be taken back after %s\n", p.Height, formatMoment(int64(p.Since)), what,
			count(p.Chunks, "chunk"), formatMoment(int64(p.DropTime)))
	}

	fmt.Fprintf(w, "committee   %s; a quorum weighs more than %d\n", count(len(s.Committee), "member"), s.Threshold)
	for _, m := range s.Committee {
		fmt.Fprintf(w, "  %-16s %s  weight %d\n", m.Name, m.Key, m.Weight)
	}

	for _, p := range s.Purses {
		mint := intent.Mint{Mint: p.Mint, Symbol: p.Symbol}
		for _, m := range t.file.Mints {
			if m.Mint == p.Mint {
				mint = m
			}
		}

		fmt.Fprintf(w, "%-10s  holds %s, owes %s, in flight %s; %s on %s\n", p.Symbol, formatAmount(p.Tokens, mint), formatAmount(p.Available, mint),
			formatAmount(p.InFlight, mint), count(p.Entries, "entry"), count(p.Pages, "page"))
	}

	if s.Unread != "" {
		fmt.Fprintf(w, "items       not checked, because the RPC endpoint does not list them (%s); --rpc names another\n", s.Unread)
	} else {
		fmt.Fprintf(w, "items       %d\n", s.Items)
	}

	for _, p := range s.Problems {
		fmt.Fprintf(w, "PROBLEM     %s\n", p)
	}
}
