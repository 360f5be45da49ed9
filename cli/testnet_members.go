package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/approval"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/membership"
	"github.com/phantom-paradox/paradox/testnet"
)

type testnetAskCmd struct {
	Name           string `arg:"" help:"The member's name: 1 to 32 of a-z A-Z 0-9 - _ ."`
	Home           string `help:"The home of your node." placeholder:"DIR"`
	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`

	Timeout time.Duration `default:"1m" help:"Time limit for the command."`
}

func (testnetAskCmd) Help() string {
	return `It sends the request to the testnet that the home has joined, and gets test SOL for the node's fee payer.
Keep the node running: it votes as soon as the host has admitted it.`
}

func (t testnetAskCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	k, err := keys.Load(c.KeyDir(), a.passphrase(ctx, c.PassphraseFile))
	if err != nil {
		return err
	}

	return vaultFlags{Timeout: t.Timeout}.withVault(ctx, a, func(ctx context.Context, v *vaultClient) error {
		request, err := membership.NewRequest(k.Member, k.VRF.Public(), v.file.Hash(), t.Name)
		if err != nil {
			return errInput.Wrap(err)
		}
		if err := testnet.Ask(ctx, v.file, request); err != nil {
			return err
		}
		if err := v.airdropBelow(ctx, k.FeePayer, feePayerNeeds); err != nil {
			return fmt.Errorf("the host has the request, but the fee payer has no SOL to settle with: %w", err)
		}

		return a.print(request, func(w io.Writer) {
			fmt.Fprintf(w, "The request of %s has arrived. Send the host this line:\n  paradox testnet admit %s --home DIR\n",
				request.Name, request.Key)
		})
	})
}

type testnetAdmitCmd struct {
	Key  string `arg:"" optional:"" help:"The key that paradox testnet ask has printed; default: list the requests."`
	Home string `required:"" help:"Directory of the testnet." placeholder:"DIR"`

	Timeout time.Duration `default:"2m" help:"Time limit for the command."`
}

func (testnetAdmitCmd) Help() string {
	return `All members that the testnet runs approve, and the command waits until the new one is a member, with a
weight of 1. Anyone can ask under any name, so take the key from your friend.`
}

const (
	// admitPoll is how often admit asks whether the members have changed.
	admitPoll = 200 * time.Millisecond
	// admitLife is how long its approvals hold: long enough for friends to add theirs, where that is needed.
	admitLife = 24 * time.Hour
)

func (t testnetAdmitCmd) Run(ctx context.Context, a *app) error {
	requests, homes, err := testnet.Requests(t.Home, a.now())
	if err != nil {
		return err
	}

	first, err := config.Load(config.Sources{Flags: map[string]any{"home": homes[0]}})
	if err != nil {
		return err
	}

	node, err := client.New(first.API.Listen)
	if err != nil {
		return err
	}
	defer node.Close()

	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()

	net, err := node.Network(ctx)
	if err != nil {
		return fmt.Errorf("%w; paradox testnet up starts it: %w", testnet.ErrNotRunning, err)
	}
	if t.Key == "" {
		return printRequests(a, net, requests)
	}

	slices.Reverse(requests) // A key's newest request counts.
	at := slices.IndexFunc(requests, func(r *membership.Request) bool { return r.Key.String() == t.Key })
	if at < 0 {
		return badInput("no request has the key %q; `paradox testnet ask NAME` sends one, and prints its key", t.Key)
	}

	if net, err = admit(ctx, a, node, net, homes, requests[at]); err != nil {
		return err
	}
	return a.print(net, func(w io.Writer) {
		fmt.Fprintf(w, "%s is one of %s\n", requests[at].Name, count(len(net.Members), "member"))
	})
}

func isMember(net *client.Network, r *membership.Request) bool {
	return slices.ContainsFunc(net.Members, func(m client.Member) bool { return m.Key == r.Key })
}

func printRequests(a *app, net *client.Network, all []*membership.Request) error {
	open := slices.DeleteFunc(all, func(r *membership.Request) bool { return isMember(net, r) })
	return a.print(map[string]any{"requests": append([]*membership.Request{}, open...)}, func(w io.Writer) {
		fmt.Fprintf(w, "%s to become a member\n", count(len(open), "request"))

		for _, r := range open {
			fmt.Fprintf(w, "  %-16s %s\n", r.Name, r.Key)
		}
	})
}

// admit approves a request with the keys of some homes, and returns the network once it has the member.
func admit(
	ctx context.Context, a *app, node *client.Client, net *client.Network, homes []string, r *membership.Request,
) (*client.Network, error) {
	if isMember(net, r) {
		return net, nil
	}

	for _, home := range homes {
		k, err := keys.Load((&config.Config{Home: home}).KeyDir(), nil)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(net.Members, func(m client.Member) bool { return m.Key == publicOf(k.Member) }) {
			continue // The host has removed it.
		}

		change := func(net *client.Network) (*membership.Change, error) { return approval.Admission(net, r, 1) }
		draft, err := approvalFlags{For: admitLife}.draft(net, k, a.now(), change)
		if err != nil {
			return nil, errInput.Wrap(err)
		}
		if _, err := node.Approve(ctx, membership.Sign(k.Member, net.Hash, *draft).Encode()); err != nil {
			return nil, err
		}
	}

	for backoff.Sleep(ctx, admitPoll) == nil {
		if net, err := node.Network(ctx); err == nil && isMember(net, r) {
			return net, nil
		}
	}
	return nil, fmt.Errorf("the testnet's members have approved %s, who is not a member yet; "+
		"`paradox network members --home %s` shows what it waits for: %w", r.Name, homes[0], ctx.Err())
}
