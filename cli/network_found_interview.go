package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/chain/inspect"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// An interview asks the first founder for what the flags and the template leave open, and checks each answer at once.
type interview struct {
	me       *participant
	flags    *networkFoundCmd
	template *network.File
	founders int
	// windowOpen is set while the question for the window is still to come.
	windowOpen bool
}

// A question is asked if it is open. take puts its answer into a copy of the flags.
type question struct {
	open bool
	text string
	take func(n *networkFoundCmd, answer string) error
}

var errNoAnswer = errors.New("this needs an answer")

// interview completes the flags, and returns the number of founders. The parameters that have defaults are asked
// for only if the network has no --name.
func (n *networkFoundCmd) interview(ctx context.Context, me *participant, founders int) (_ int, err error) {
	all := n.Name == ""
	v := &interview{me: me, flags: n, template: new(network.File), founders: founders, windowOpen: all && n.Window == 0}

	if n.From != "" {
		v.template, err = ceremony.ReadTemplate(n.From)
		if err != nil {
			return 0, badInput("--from: %w", err)
		}
	}
	if n.Cluster == "" && v.template.Cluster != (intent.Hash{}) {
		n.Cluster = v.template.Cluster.String()
	}
	if founders > network.MaxMembers {
		return 0, badInput("the number of founders is %d; it must be 1 to %d", founders, network.MaxMembers)
	}
	if err := v.firstEndpoints(ctx); err != nil {
		return 0, err
	}
	if _, err := v.trial(n); err != nil {
		return 0, errInput.Wrap(err)
	}

	if err := v.ask(ctx, v.essentials(ctx)); err != nil || !all {
		return v.founders, err
	}
	if err := v.ask(ctx, v.parameters()); err != nil {
		return 0, err
	}
	return v.founders, v.ask(ctx, v.capacities())
}

// firstEndpoints takes the endpoints of --rpc, or else those of the template. It leaves the flag empty if the founder
// has to be asked.
func (v *interview) firstEndpoints(ctx context.Context) error {
	n := v.flags
	if len(n.RPC) > 0 {
		return v.takeEndpoints(ctx, n)
	}

	n.RPC = v.template.RPC
	if err := v.learnCluster(ctx, n); err != nil {
		return err
	}

	switch {
	case len(v.me.config.Chain.RPC) > 0:
	case n.Cluster == clusters.Mainnet: // The template's endpoints are not the founder's own choice.
		n.RPC = nil
	default:
		v.me.rpc = n.RPC
	}
	return nil
}

// takeEndpoints makes the endpoints of some flags the founder's own, and checks that its node would start with them.
// A home keeps the chain.rpc that it has if the network file can have all of them.
func (v *interview) takeEndpoints(ctx context.Context, n *networkFoundCmd) error {
	if err := v.learnCluster(ctx, n); err != nil {
		return err
	}

	v.me.rpc = n.RPC
	if len(v.me.config.Chain.RPC) > 0 && slices.Equal(clusters.Keyless(n.RPC), n.RPC) {
		v.me.rpc = nil
	}

	f, err := v.trial(n)
	if err != nil {
		return errInput.Wrap(err)
	}
	return v.me.checkOwnEndpoints(f)
}

// learnCluster asks the endpoints of some flags for their cluster, unless it is known. Defaults depend on it.
func (v *interview) learnCluster(ctx context.Context, n *networkFoundCmd) error {
	if err := checkEndpoints(n.RPC); err != nil || n.Cluster != "" || len(n.RPC) == 0 {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()

	v.me.a.hidden = n.RPC
	pool, err := chainrpc.New(ctx, chainrpc.Config{Endpoints: n.RPC})
	if err != nil {
		return err
	}
	defer pool.Close()

	n.Cluster = pool.Genesis().String()
	return nil
}

func (v *interview) ask(ctx context.Context, questions []question) error {
	for _, q := range slices.DeleteFunc(questions, func(q question) bool { return !q.open }) {
		err := v.me.askUntil(ctx, q.text, func(answer string) error {
			next := *v.flags
			if err := q.take(&next, answer); err != nil {
				return err
			}
			if _, err := v.trial(&next); err != nil {
				return err
			}

			*v.flags = next
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// trial returns the draft of some flags, with stand-ins for what is not known yet.
func (v *interview) trial(n *networkFoundCmd) (*network.File, error) {
	standIn := intent.Key{1}.String()

	o := n.options(&app{quiet: true, now: v.me.a.now})
	o.Name = cmp.Or(o.Name, "unnamed")
	o.Cluster = cmp.Or(o.Cluster, standIn)
	o.FeeOwner = cmp.Or(o.FeeOwner, standIn)
	o.PromptSessions = o.PromptSessions && !v.windowOpen
	o.NoWindow = o.NoWindow || v.windowOpen

	if v.template.ProgramID == (intent.Key{}) {
		o.ProgramID = cmp.Or(o.ProgramID, standIn)
	}
	if n.TestMint != "" || len(o.Mints)+len(v.template.Mints) == 0 {
		o.Mints = append(slices.Clone(o.Mints), cmp.Or(n.TestMint, "TOKEN")+":"+standIn+":0")
	}
	return o.Draft()
}

// onCluster calls check with the draft of some flags, once their endpoints have answered.
func (v *interview) onCluster(
	ctx context.Context, n *networkFoundCmd, check func(context.Context, *network.File, *chainrpc.Pool) error,
) error {
	f, err := v.trial(n)
	if err := cmp.Or(checkEndpoints(n.RPC), err); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()

	pool, err := chainrpc.New(ctx, chainrpc.Config{Endpoints: n.RPC})
	if err != nil {
		return err
	}
	defer pool.Close()

	if n.Cluster != "" && f.Cluster != intent.Hash(pool.Genesis()) {
		return fmt.Errorf("the endpoint is of the cluster %s, not of %s", pool.Genesis(), f.Cluster)
	}
	return check(ctx, f, pool)
}

// essentials returns the questions that have no default.
func (v *interview) essentials(ctx context.Context) []question {
	return []question{{
		open: v.flags.Name == "", text: "The network's name",
		take: func(n *networkFoundCmd, answer string) error {
			n.Name = cmp.Or(answer, v.template.Name)
			return needed(n.Name)
		},
	}, {
		open: len(v.flags.RPC) == 0, text: endpointsQuestion,
		take: func(n *networkFoundCmd, answer string) error {
			n.RPC = strings.Fields(answer)
			answers := func(context.Context, *network.File, *chainrpc.Pool) error { return nil }
			if err := cmp.Or(needed(answer), v.takeEndpoints(ctx, n)); err != nil {
				return err
			}
			return v.onCluster(ctx, n, answers)
		},
	}, {
		open: v.flags.ProgramID == "" && v.template.ProgramID == intent.Key{},
		text: "The address of the vault program (paradox vault deploy)",
		take: func(n *networkFoundCmd, answer string) error {
			n.ProgramID = answer
			hasProgram := func(ctx context.Context, f *network.File, pool *chainrpc.Pool) error {
				return inspect.CheckProgram(ctx, f, chain.SourcesOf(pool))
			}
			return cmp.Or(needed(answer), v.onCluster(ctx, n, hasProgram))
		},
	}, {
		open: len(v.flags.Mint)+len(v.template.Mints) == 0 && v.flags.TestMint == "",
		text: "The token, as SYMBOL:MINT:DECIMALS, or only a symbol for a new test token",
		take: func(n *networkFoundCmd, answer string) error {
			if !strings.Contains(answer, ":") {
				n.TestMint = answer
				return needed(answer)
			}

			n.Mint = []string{answer}
			return v.onCluster(ctx, n, func(ctx context.Context, f *network.File, pool *chainrpc.Pool) error {
				return inspect.CheckMints(ctx, pool, f.Mints)
			})
		},
	}}
}

func needed(answer string) error {
	if answer == "" {
		return errNoAnswer
	}
	return nil
}

// parameters returns the questions for the founders, the window and the fee.
func (v *interview) parameters() []question {
	return []question{{
		open: v.flags.Founders == nil && len(v.flags.With) == 0, text: "The number of founders, with you [4]",
		take: func(_ *networkFoundCmd, answer string) error {
			founders, err := strconv.Atoi(cmp.Or(answer, strconv.Itoa(defaultFounders)))
			if err != nil || founders < 1 || founders > network.MaxMembers {
				return fmt.Errorf("the number of founders is %q; it must be 1 to %d", answer, network.MaxMembers)
			}

			v.founders = founders
			return nil
		},
	}, {
		open: v.windowOpen, take: v.takeWindow,
		text: "The window in which payments are confirmed at once, such as 30s, or none [" + v.defaultWindow() + "]",
	}, {
		open: v.flags.FeeBps == nil, text: fmt.Sprintf("The fee in hundredths of a percent [%d]", v.template.FeeBps),
		take: func(n *networkFoundCmd, answer string) error {
			bps, err := strconv.ParseUint(cmp.Or(answer, fmt.Sprint(v.template.FeeBps)), 10, 64)
			if err != nil {
				return fmt.Errorf("the fee is %q; it must be a whole number, such as 10 for 0.1 %%", answer)
			}

			n.FeeBps = &bps
			return nil
		},
	}}
}

// defaultWindow returns the window that the network gets if the founder names none.
func (v *interview) defaultWindow() string {
	switch p := v.template.Params; {
	case p.Slice != 0:
		return (time.Duration(p.MaxWait) * time.Millisecond).String()
	case v.flags.Cluster == clusters.Mainnet && v.flags.Tick == 0 && !v.flags.NoWindow:
		return ceremony.DefaultWindow.String()
	}
	return "none"
}

// takeWindow takes the answer about the window. An empty one leaves the default.
func (v *interview) takeWindow(n *networkFoundCmd, answer string) (err error) {
	v.windowOpen = false
	n.Window, err = time.ParseDuration(answer)
	if err != nil && answer != "" && answer != "none" {
		return fmt.Errorf("the window: %w", durationError(answer))
	}

	n.NoWindow = answer != "" && n.Window == 0
	if n.NoWindow && v.template.Params.Slice != 0 {
		return errors.New("the template of --from has a window; for a network without one, take another template")
	}
	return nil
}

// capacities returns the questions for prompt sessions, which depend on the window, and for the limits.
func (v *interview) capacities() []question {
	p := v.template.Params
	return []question{{
		open: (v.flags.Window != 0 || v.defaultWindow() != "none") && !v.flags.PromptSessions && p.PromptSessions == 0,
		text: "Sessions that sign as soon as they are confirmed, yes or no [no]",
		take: func(n *networkFoundCmd, answer string) error {
			switch strings.ToLower(answer) {
			case "y", "yes":
				n.PromptSessions = true
			case "", "n", "no":
			default:
				return fmt.Errorf("the answer about sessions is %q; it must be yes or no", answer)
			}
			return nil
		},
	}, {
		open: v.flags.MaxWallets == 0,
		text: fmt.Sprintf("The balances that a height may change [%d]", cmp.Or(p.MaxWallets, network.MaxWallets)),
		take: func(n *networkFoundCmd, answer string) (err error) {
			n.MaxWallets, err = strconv.Atoi(cmp.Or(answer, "0"))
			if err != nil {
				return fmt.Errorf("the number of balances is %q; it must be a whole number, such as 20000", answer)
			}
			return nil
		},
	}, {
		open: v.flags.MaxItems == 0,
		text: fmt.Sprintf("The items that one issuer can make, at most %d; an amendment can raise this [%d]",
			network.MaxItems, cmp.Or(p.MaxItems, network.DefaultParams().MaxItems)),
		take: func(n *networkFoundCmd, answer string) (err error) {
			n.MaxItems, err = strconv.Atoi(cmp.Or(answer, "0"))
			if err != nil {
				return fmt.Errorf("the number of items is %q; it must be a whole number, such as 100000", answer)
			}
			return nil
		},
	}}
}
