package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/cli/internal/meeting"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
)

// signedDraftFile is the draft that a home has signed last. A repeated command completes it.
const signedDraftFile = "signed-draft.json"

const correctedNote = "A founder has corrected a card, so there is a new draft with a new code.\n"

type networkAcceptCmd struct {
	Invitation string `arg:"" help:"The word that paradox network found has printed."`

	founderFlags `embed:""`

	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`

	RPC     []string      `name:"rpc" help:"Your own Solana RPC endpoints; mainnet needs two providers." placeholder:"URL"`
	Timeout time.Duration `default:"30s" help:"Time limit for checking the program and the mints on chain."`
}

func (networkAcceptCmd) Help() string {
	return `It creates your keys, sends your card, and waits until all founders are there. Then it shows the network
and a code, which you compare with the other founders by voice. If you agree, it checks the program and the mints on
chain, and signs. It ends with a home that paradox run starts. Repeat it if the founding is broken off.`
}

func (n networkAcceptCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	invitation, err := meeting.ParseInvitation(n.Invitation)
	if err != nil {
		return err
	}
	if err := checkEndpoints(n.RPC); err != nil {
		return err
	}

	me, err := n.open(ctx, a, c, false)
	if err != nil {
		return err
	}
	if me.founded != nil {
		if !invitation.IsFor(me.founded) {
			return me.otherNetwork()
		}
		return errors.Join(invitation.Confirm(ctx, me.keys.Member), me.print(nil))
	}

	me.rpc = n.RPC
	guest, err := n.guest(ctx, me, invitation)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, n.Wait)
	defer cancel()

	note := "To correct your own card, press Ctrl-C and repeat the command with other flags; the others wait.\n"
	guest.Agree = func(f *network.File, code string) error {
		if !me.Yes {
			a.note("%s", note)
		}

		note = correctedNote
		return n.agree(ctx, me, f, code)
	}

	a.note("You ask as %s, with the key %s. Waiting for the first founder to accept all cards.\n", me.As, me.key())
	if err := guest.Attend(ctx); err != nil {
		return me.explain(ctx, err)
	}
	if err := me.print(nil); err != nil {
		return err
	}
	return me.offerRemoval(ctx, n.As == "")
}

func (n networkAcceptCmd) guest(ctx context.Context, me *participant, i *meeting.Invitation) (*meeting.Guest, error) {
	card, err := me.card(ctx, false)
	if err != nil {
		return nil, err
	}

	signed, _, err := readDraft(filepath.Join(me.config.Home, signedDraftFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	return &meeting.Guest{
		Key: me.keys.Member, Card: card, Invitation: i, Signed: signed,
		Store: me.store,
		Unreachable: func(why error) {
			me.a.note("The first founder does not answer; trying again. %s\n", sanitize.Line(why.Error()))
		},
	}, nil
}

// agree asks the user, compares the draft with the chain, and stores it. The draft's endpoints are the first
// founder's word, so they are contacted only after the user has seen them.
func (n networkAcceptCmd) agree(ctx context.Context, me *participant, f *network.File, code string) error {
	if me.Yes && f.Cluster.String() == clusters.Mainnet && !ceremony.IsOwnCode(f.CodeHash) {
		return errMismatch.Errorf("the draft's code hash %s names another program than this release's to hold all funds; "+
			"nothing was signed; on mainnet, only a founder who reads such a draft can sign it, without --yes", f.CodeHash)
	}
	if err := n.ensureEndpoints(ctx, me, f); err != nil {
		return fmt.Errorf("nothing was signed: %w", err)
	}
	if err := me.agree(ctx, f, code, ""); err != nil {
		return err
	}
	if err := n.checkChain(ctx, me, f); err != nil {
		return fmt.Errorf("%w; nothing was signed", err)
	}

	// A repeated command completes a signed draft without asking for the endpoints again.
	if err := setup.Remember(me.config.Home, map[string][]string{"chain.rpc": me.rpc}); err != nil {
		return err
	}

	path := filepath.Join(me.config.Home, signedDraftFile)
	if err := atomicfile.Write(path, f.DraftJSON(ceremony.DraftNotice), 0o600); err != nil {
		return fmt.Errorf("storing the draft: %w", err)
	}

	me.a.note("Signed. Waiting for the other founders, and for the vault.\n")
	return nil
}

// ensureEndpoints asks for endpoints if the founder's node would not start on a draft's network with those that it has.
func (n networkAcceptCmd) ensureEndpoints(ctx context.Context, me *participant, f *network.File) error {
	if me.checkOwnEndpoints(f) == nil {
		return nil
	}

	me.a.note("You need endpoints of %s.\n", clusters.Describe(f.Cluster))
	err := me.askUntil(ctx, endpointsQuestion, func(answer string) error {
		me.rpc = strings.Fields(answer)
		if err := cmp.Or(needed(answer), me.checkOwnEndpoints(f)); err != nil {
			return err
		}
		return n.checkChain(ctx, me, f)
	})
	return cmp.Or(err, me.checkOwnEndpoints(f))
}

// checkChain compares a draft's program and mints with the chain, at the endpoints that the founder's node will use.
func (n networkAcceptCmd) checkChain(ctx context.Context, me *participant, f *network.File) error {
	endpoints, err := me.endpointsOf(f, me.rpc)
	if err != nil {
		return err
	}

	_, err = networkVerifyCmd{RPC: endpoints, Timeout: n.Timeout}.checkProgram(ctx, me.a, f)
	return err
}
