package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
)

// This file has what network found and network accept share.

// feePayerNeeds is in lamports: twice the balance below which a member's health warns.
const feePayerNeeds = 100_000_000

// founderFlags are the flags of a founder.
type founderFlags struct {
	Home    string `help:"The home to create; default: ~/.paradox." placeholder:"DIR"`
	As      string `help:"Your name as a member: 1 to 32 of a-z A-Z 0-9 - _ ." placeholder:"NAME"`
	Address string `help:"Where others reach your node; the port is 4001 unless given." placeholder:"HOST[:PORT]"`
	Weight  uint16 `default:"1" help:"The weight of your vote, as the founders have agreed."`

	APIListen string `name:"api-listen" help:"Address of your node's HTTP API." placeholder:"HOST:PORT"`

	With []string `help:"The member keys of all other founders; no others are accepted." placeholder:"KEY"`
	Yes  bool     `short:"y" help:"Do not ask for confirmation. It needs --with."`

	Wait time.Duration `default:"1h" help:"Time limit for the founding." placeholder:"TIME"`
}

// A participant is the user of network found or network accept, with the keys of a home.
type participant struct {
	founderFlags

	a      *app
	config *config.Loaded
	keys   *keys.Keys
	ask    keys.Passphrase
	// with has the keys of --with and the user's own, each once. It is empty without the flag.
	with []intent.Key
	// founded is the home's network file, if an earlier attempt has got that far.
	founded *network.File
	// rpc has the endpoints that become the home's chain.rpc. While it is empty, that setting stays as it is.
	rpc []string
}

// open makes the keys of a new home, or reads those that it has. alone is set if there is no other founder.
func (f founderFlags) open(ctx context.Context, a *app, c *config.Loaded, alone bool) (*participant, error) {
	me := &participant{founderFlags: f, a: a, config: c, ask: a.passphrase(ctx, c.PassphraseFile)}
	for _, text := range f.With {
		key, err := intent.ParseKey(text)
		if err != nil {
			return nil, badInput("--with: %w", err)
		}
		me.allow(key)
	}

	const script = "pass --yes, and the other founders' keys as --with; `paradox keys new` prints a founder's"

	_, err := os.Stat(c.NetworkFile())
	isNew := errors.Is(err, fs.ErrNotExist)

	switch {
	case isNew && f.Yes && len(f.With) == 0 && !alone:
		return nil, badInput("--yes alone would accept anyone as a founder; %s", script)
	case isNew && !f.Yes && a.readSecret == nil:
		return nil, badInput("%w; %s", errTerminal, script)
	case isNew:
		_, err = setup.Ensure(&c.Config)
	default:
		me.founded, err = setup.LoadNetwork(&c.Config)
	}
	if err != nil {
		return nil, err
	}

	if me.keys, err = keys.Load(c.KeyDir(), me.ask); err != nil {
		return nil, err
	}
	if len(me.with) > 0 {
		me.allow(me.key())
	}
	if !isNew && (len(me.founded.Signatures) == 0 || network.IndexOf(me.founded.Members, me.key()) < 0) {
		return nil, me.otherNetwork()
	}
	if isNew {
		_, err = me.cardSoFar() // A bad flag is reported before the first question.
	}
	return me, err
}

func (me *participant) allow(key intent.Key) {
	if !slices.Contains(me.with, key) {
		me.with = append(me.with, key)
	}
}

func (me *participant) key() intent.Key { return publicOf(me.keys.Member) }

func (me *participant) otherNetwork() error {
	return fmt.Errorf("%w: %s belongs to %s; take another --home", setup.ErrInitialised, me.config.Home, me.founded.Name)
}

// askUntil asks a question at the terminal until take accepts the answer. It asks nothing of a script.
func (me *participant) askUntil(ctx context.Context, question string, take func(answer string) error) error {
	for !me.Yes && me.a.readSecret != nil {
		fmt.Fprintf(me.a.err, "%s: ", question)

		line, err := me.a.readAnswer(ctx)
		if err != nil {
			return err
		}

		err = take(strings.TrimSpace(line))
		if err == nil || line == "" { // The input has ended.
			return errInput.Wrap(err)
		}

		fmt.Fprintf(me.a.err, "  %s\n", sanitize.Line(errorText(err)))
	}
	return nil
}

// card returns the founder's card. It asks for the name and the address if they are missing.
func (me *participant) card(ctx context.Context, needsAddress bool) (*network.Card, error) {
	complete := func(value *string, question string, required bool) error {
		if *value != "" {
			return nil
		}

		return me.askUntil(ctx, question, func(answer string) error {
			*value = answer
			if answer == "" && required {
				return errNoAnswer
			}

			_, err := me.cardSoFar()
			return err
		})
	}

	if err := complete(&me.As, "Your name as a member", true); err != nil {
		return nil, err
	}
	if err := complete(&me.Address, "The name or IP address at which others reach your node", needsAddress); err != nil {
		return nil, err
	}

	switch {
	case me.As == "":
		return nil, badInput("--as is missing: give your name as a member")
	case me.Address == "" && needsAddress:
		return nil, badInput("--address is missing: give the name or IP address at which the other founders reach you")
	}
	return me.cardSoFar()
}

// cardSoFar returns the card of the flags, with a stand-in for a name that is still to be asked for.
func (me *participant) cardSoFar() (*network.Card, error) {
	name := cmp.Or(me.As, "unnamed")
	if me.Address == "" {
		return ceremony.NewCard(me.keys, name, me.Weight, nil)
	}

	address, err := ceremony.ParseAddress(me.Address)
	if err != nil {
		return nil, err
	}
	return ceremony.NewCard(me.keys, name, me.Weight, []string{address.Public})
}

// agree shows a draft in words with its code, and asks whether to sign it. more is shown before the code.
func (me *participant) agree(ctx context.Context, f *network.File, code, more string) error {
	for _, m := range f.Members {
		if len(me.with) > 0 && !slices.Contains(me.with, m.Key) {
			return errMismatch.Errorf("the draft has %s (%s), whom --with does not name; nothing was signed", m.Name, m.Key)
		}
	}

	for _, key := range me.with {
		if network.IndexOf(f.Members, key) < 0 {
			return errMismatch.Errorf("the draft lacks %s, whom --with names; nothing was signed", key)
		}
	}

	return me.a.confirm(ctx, me.Yes, func(w io.Writer) {
		fmt.Fprintln(w)
		printNetworkFile(w, f)
		fmt.Fprintf(w, "\n%s\n", ceremony.BusyYear(f))

		for _, address := range f.Bootstrap {
			fmt.Fprintf(w, "peer       %s\n", address)
		}

		for _, endpoint := range f.RPC {
			fmt.Fprintf(w, "endpoint   %s\n", config.RedactURL(endpoint))
		}
		if !ceremony.IsOwnCode(f.CodeHash) {
			fmt.Fprintln(w, "warning    the code hash names another program than this release's to hold all funds")
		}

		fmt.Fprintf(w, "%s\ncode       %s\n\n", more, code)
		fmt.Fprintln(w, "Compare the code by voice with every founder above. Sign only if all of them have this one.")
	})
}

// store makes the home one that paradox run starts. The network file comes last, and marks the founding as done.
func (me *participant) store(f *network.File) error {
	settings := map[string][]string{"chain.rpc": me.rpc}
	if me.APIListen != "" {
		settings["api.listen"] = []string{me.APIListen}
	}
	if address, err := ceremony.ParseAddress(me.Address); err == nil && me.listensByDefault() {
		settings["p2p.listen"] = address.NodeListens()
	}
	if err := setup.Remember(me.config.Home, settings); err != nil {
		return err
	}

	if err := atomicfile.Write(me.config.NetworkFile(), f.JSON(), 0o600); err != nil {
		return fmt.Errorf("writing the network file: %w", err)
	}

	me.founded = f
	return nil
}

func (me *participant) listensByDefault() bool {
	return me.config.Origin["p2p.listen"] == config.FromDefault
}

// explain says of an error during a meeting how to go on.
func (me *participant) explain(ctx context.Context, err error) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = fmt.Errorf("gave up after %s (--wait)", timetext.Duration(me.Wait))
	} else if ctx.Err() != nil && !errors.Is(err, errInterrupted) {
		err = errors.New("interrupted")
	}
	return fmt.Errorf("%w; the same commands repeat the founding", err)
}

// foundedAnswer is what a founder's command prints.
type foundedAnswer struct {
	*setup.Home

	// Lamports is what the fee payer should have.
	Lamports uint64 `json:"fee_payer_needs,string"`
	// Missing are the founders who have not confirmed that they have the network file.
	Missing []string `json:"unconfirmed,omitempty"`
}

// print reports the finished home.
func (me *participant) print(missing []string) error {
	public, err := me.keys.Public()
	if err != nil {
		return err
	}

	c, err := me.a.load()
	if err != nil {
		return err
	}

	f := me.founded
	answer := foundedAnswer{Lamports: feePayerNeeds, Missing: missing, Home: &setup.Home{
		Dir: c.Home, Network: f.Name, Hash: f.Hash(), Member: true, Signed: len(f.Signatures), Members: len(f.Members),
		Public: public,
	}}

	return me.a.print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "%s signed: %s is a home for %s (%s)\n", signedBy(len(f.Members)), c.Home, f.Name, f.Hash())
		if len(missing) > 0 {
			fmt.Fprintf(w, "%s not confirmed that the file has arrived. Repeat this command and theirs, "+
				"or have them copy %s into their homes.\n", namesHave(missing), c.NetworkFile())
		}

		fmt.Fprintf(w, "Your fee payer %s needs %s to submit settlements.\n", public.FeePayer, formatSOL(feePayerNeeds))
		fmt.Fprintf(w, "Back up %s. Next: paradox run --home %s\n", c.KeyDir(), c.Home)
	})
}

// endpointsOf returns the RPC endpoints that a home uses for a network.
func (me *participant) endpointsOf(f *network.File, flag []string) ([]string, error) {
	if len(flag) > 0 {
		return flag, nil
	}
	return me.config.Endpoints(f)
}

// endpointsQuestion asks a founder for endpoints of its own.
const endpointsQuestion = "Solana RPC endpoints, with spaces between them; on mainnet, of two providers or more"

// checkOwnEndpoints returns an error if the founder's node would not start on a network.
func (me *participant) checkOwnEndpoints(f *network.File) error {
	c := &me.config.Config
	if len(me.rpc) > 0 {
		c = c.WithEndpoints(me.rpc)
	}

	if risk := c.EndpointRisk(f); risk != nil {
		risk.Remedy = "On mainnet, pass two or more endpoints of your own choice as --rpc, each of a different provider."
		return risk
	}
	if _, err := c.Endpoints(f); err != nil {
		return badInput("--rpc is missing: give an endpoint of %s", clusters.Describe(f.Cluster))
	}
	return nil
}
