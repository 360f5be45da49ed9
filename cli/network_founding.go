package cli

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

type networkAddMemberCmd struct {
	Draft string   `arg:"" help:"The draft written by paradox network create."`
	Cards []string `arg:"" name:"card" help:"Founders' cards, as paradox network card prints them."`
}

func (n networkAddMemberCmd) Run(a *app) error {
	f, err := ceremony.AddCards(n.Draft, n.Cards)
	if err != nil {
		return err
	}

	return a.print(map[string]any{"name": f.Name, "hash": f.Hash().String(), "file": n.Draft, "members": f.Members}, func(w io.Writer) {
		fmt.Fprintf(w, "%s is a draft of %s %s with %s\n", n.Draft, f.Name, f.Hash(), count(len(f.Members), "member"))
		for _, m := range f.Members {
			fmt.Fprintf(w, "  %-16s %s  weight %d\n", m.Name, m.Key, m.Weight)
		}

		fmt.Fprintln(w, ceremony.Tolerance(f.Members))
		fmt.Fprintln(w, "When all are in, send it to every founder. Next: paradox network sign FILE, at each founder's.")
	})
}

type networkSignCmd struct {
	Draft          string `arg:"" help:"The draft, with all founders in it."`
	Home           string `help:"The founder's home." placeholder:"DIR"`
	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`
	Hash           string `setting:"-" help:"The draft's hash, as the other founders see it." placeholder:"HASH"`
	Yes            bool   `short:"y" help:"Do not ask for confirmation."`
}

func (networkSignCmd) Help() string {
	return `It shows all that the network's hash covers, and asks. Compare the hash with the other founders by another
way than the one by which the draft came. The signature goes to standard output, JSON and no secret, for the
coordinator: paradox network sign network.json > alice.sig`
}

// Run prints a signature; it is JSON either way, to be handed on as it is.
func (n networkSignCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	f, _, err := readDraft(n.Draft)
	if err != nil {
		return err
	}
	if n.Hash != "" && n.Hash != f.Hash().String() {
		return fmt.Errorf("%w: %s has the hash %s, not %s: it founds another network than the others see; nothing was signed", errMismatch, n.Draft, f.Hash(), n.Hash)
	}

	k, err := keys.Load(c.KeyDir(), a.passphrase(ctx, c.PassphraseFile))
	if err != nil {
		return err
	}

	me, err := ceremony.Founder(f, k)
	if err != nil {
		return badInput("%s: %w", n.Draft, err)
	}

	if err := a.confirm(ctx, n.Yes, func(w io.Writer) {
		printNetworkFile(w, f)
		fmt.Fprintf(w, "\nsign       that %s founds %s with these members, as %s with a weight of %d of %d\nhash       %s\n", me.Name, f.Name, me.Key, me.Weight,
			network.Total(f.Members), f.Hash())
	}); err != nil {
		return err
	}

	_, err = a.out.Write(f.Sign(k.Member).JSON())
	return err
}

type networkAddSignatureCmd struct {
	Draft      string   `arg:"" help:"The draft that the founders have signed."`
	Signatures []string `arg:"" name:"signature" help:"Founders' signatures, as paradox network sign prints them."`
}

func (n networkAddSignatureCmd) Run(a *app) error {
	f, signed, missing, err := ceremony.AddSignatures(n.Draft, n.Signatures)
	if err != nil {
		return err
	}

	view := map[string]any{"name": f.Name, "hash": f.Hash().String(), "file": n.Draft, "draft": len(missing) > 0, "signed": signed, "missing": append([]string{}, missing...)}
	return a.print(view, func(w io.Writer) {
		switch {
		case len(missing) > 0:
			fmt.Fprintf(w, "%s signed; %s not\n", namesHave(signed), namesHave(missing))
		case len(signed) == 1:
			fmt.Fprintf(w, "the only founder has signed: %s founds %s %s\n", n.Draft, f.Name, f.Hash())
		default:
			fmt.Fprintf(w, "all %d founders have signed: %s founds %s %s\n", len(signed), n.Draft, f.Name, f.Hash())
		}
	})
}

// namesHave returns a list of names with the form of "have" that fits it.
func namesHave(names []string) string {
	if len(names) == 1 {
		return names[0] + " has"
	}
	return strings.Join(names, ", ") + " have"
}

type networkCardCmd struct {
	Home           string   `help:"The founder's home, in which paradox keys new has made keys." placeholder:"DIR"`
	PassphraseFile string   `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`
	Name           string   `arg:"" help:"The member's name: 1 to 32 of a-z A-Z 0-9 - _ ."`
	Weight         uint16   `default:"1" help:"The weight of the vote, as the founders have agreed."`
	Address        []string `help:"The node's multiaddrs, such as /ip4/203.0.113.7/tcp/4001." placeholder:"MULTIADDR"`
}

func (networkCardCmd) Help() string {
	return `A card has the public halves of the home's keys and is no secret. The voting key signs it, so that no one can
submit another founder's key or change a name, a weight or an address in transit. It is JSON: paradox network card
alice > alice.card`
}

// Run prints a card; it is JSON either way, to be handed on as it is.
func (n networkCardCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	k, err := keys.Load(c.KeyDir(), a.passphrase(ctx, c.PassphraseFile))
	if err != nil {
		return err
	}

	card, err := ceremony.NewCard(k, n.Name, n.Weight, n.Address)
	if err != nil {
		return err
	}

	_, err = a.out.Write(card.JSON())
	return err
}
