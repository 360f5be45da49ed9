package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/cli/internal/hosting"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/testnet"
)

type testnetAskCmd struct {
	Name           string `arg:"" help:"The member's name: 1 to 32 of a-z A-Z 0-9 - _ ."`
	Home           string `help:"The home of your node." placeholder:"DIR"`
	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`

	Timeout time.Duration `default:"1m" help:"Time limit for the command."`

	networkFlags `embed:""`

	deployedFlags `embed:""`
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
		if err := v.airdropBelow(ctx, solana.PrivateKey(k.FeePayer), feePayerNeeds); err != nil {
			return fmt.Errorf("the host has the request, but the fee payer has no SOL to settle with: %w", err)
		}

		return a.print(request, func(w io.Writer) {
			fmt.Fprintf(w, "The request of %s has arrived. Send the host this line:\n  paradox testnet admit %s --home DIR\n",
				request.Name, request.Key)
		})
	})
}

// hostFlags are the flags of the commands that change a testnet's committee or rules.
type hostFlags struct {
	Home    string        `help:"Directory of the testnet, or the home that has deployed it on Akash." placeholder:"DIR"`
	Timeout time.Duration `default:"2m" help:"Time limit for the command."`
}

// onAkash returns the flags for the provider's shell if the home has deployed its testnet, and nil if it runs it.
func (f hostFlags) onAkash(a *app) *akashShellFlags {
	c, err := a.load()
	if err != nil {
		return nil
	}

	_, noDeployment := os.Stat(filepath.Join(c.Home, akash.StateFile))
	_, noTestnet := os.Stat(filepath.Join(c.Home, "testnet.json"))

	if noDeployment != nil || noTestnet == nil {
		return nil
	}

	return &akashShellFlags{akashFlags: akashFlags{Timeout: f.Timeout}, Wait: f.Timeout}
}

func (f hostFlags) withHost(ctx context.Context, a *app, do func(context.Context, *hosting.Host) error) error {
	if f.Home == "" {
		return badInput("--home is missing: name the directory of the testnet, or the home that has deployed it")
	}

	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()

	h, err := hosting.Open(ctx, f.Home, a.now)
	if err != nil {
		return err
	}
	defer h.Close()

	return do(ctx, h)
}

type weightsFlag struct {
	KeepWeights bool `help:"Do not raise your members' weights. Without your quorum, absent friends stop the testnet."`
}

type testnetAdmitCmd struct {
	Key string `arg:"" optional:"" help:"The key that paradox testnet ask has printed; default: list the requests."`

	hostFlags   `embed:""`
	weightsFlag `embed:""`
}

func (testnetAdmitCmd) Help() string {
	return `All members that the testnet runs approve, and the command waits until the new one is a member, with a
weight of 1. If they would not stay a quorum, one of them first gets more weight. Anyone can ask under any name, so
take the key from your friend.`
}

func (t testnetAdmitCmd) Run(ctx context.Context, a *app) error {
	if shell := t.onAkash(a); shell != nil {
		return akashAdmitCmd{akashShellFlags: *shell, Key: t.Key, weightsFlag: t.weightsFlag}.Run(ctx, a)
	}

	return t.withHost(ctx, a, func(ctx context.Context, h *hosting.Host) error {
		if t.Key == "" {
			return printRequests(a, h)
		}

		for _, r := range slices.Backward(h.Requests) { // A key's newest request counts.
			if r.Key.String() == t.Key {
				return t.admit(ctx, a, h, r)
			}
		}
		return usererr.Remedy(badInput("no request has the key %q", t.Key),
			"`paradox testnet ask NAME` sends one, and prints its key")
	})
}

func (t testnetAdmitCmd) admit(ctx context.Context, a *app, h *hosting.Host, r *membership.Request) error {
	if err := h.Admit(ctx, r, t.KeepWeights, a.self); err != nil {
		return err
	}

	return a.print(h.Network, func(w io.Writer) {
		fmt.Fprintf(w, "%s is one of %s\n", r.Name, count(len(h.Network.Members), "member"))
		if !h.IsQuorum() {
			fmt.Fprintln(w, "Your own members are not a quorum: the testnet stops while too many friends are offline.")
		}
	})
}

func printRequests(a *app, h *hosting.Host) error {
	open := slices.DeleteFunc(h.Requests, func(r *membership.Request) bool { return h.Weight(r.Key) > 0 })
	return a.print(map[string]any{"requests": append([]*membership.Request{}, open...)}, func(w io.Writer) {
		fmt.Fprintf(w, "%s to become a member\n", count(len(open), "request"))

		for _, r := range open {
			fmt.Fprintf(w, "  %-16s %s\n", r.Name, r.Key)
		}
	})
}

type testnetRemoveCmd struct {
	Member string `arg:"" help:"Name or key of the member."`

	hostFlags `embed:""`
}

func (t testnetRemoveCmd) Run(ctx context.Context, a *app) error {
	if shell := t.onAkash(a); shell != nil {
		return akashRemoveCmd{akashShellFlags: *shell, Member: t.Member}.Run(ctx, a)
	}

	return t.withHost(ctx, a, func(ctx context.Context, h *hosting.Host) error {
		if err := h.Remove(ctx, t.Member); err != nil {
			return err
		}
		return a.print(h.Network, func(w io.Writer) {
			fmt.Fprintf(w, "%s is out; the testnet has %s\n", t.Member, count(len(h.Network.Members), "member"))
		})
	})
}
