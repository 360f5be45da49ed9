package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	kongcompletion "github.com/jotaen/kong-completion"
	"golang.org/x/term"

	"github.com/phantom-paradox/paradox/cli/internal/console"
	"github.com/phantom-paradox/paradox/cli/internal/logqueue"
	"github.com/phantom-paradox/paradox/internal/hyperlink"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
)

const description = `Paradox is a payment network on Solana that nets payments, so only the difference has to move.

  paradox testnet up              run a whole network on this machine
  paradox init --network URL      join a network by the address of a node
  paradox wallet new              create a wallet
  paradox wallet fund             get test money
  paradox deposit 50 TUSD         move tokens into the vault
  paradox pay 1.5 TUSD KEY        pay a wallet
  paradox balance                 show what you have
  paradox history                 list your payments
  paradox withdraw 10 TUSD        take tokens out of the vault
  paradox run                     run a node of your own
  paradox status                  show what the node is doing
  paradox doctor                  find what is wrong, and what to do

To trade, list the offers with paradox asks, buy one with paradox intent buy, or sell with paradox intent ask.

All commands are listed below, and paradox help COMMAND explains each one. Paths such as docs/ refer to the manual at
https://github.com/phantom-paradox/paradox/tree/main/docs

Exit codes: 0 done; 1 the operation failed; 2 bad input: a flag, a file or a setting that you can fix; 3 the node, or
every RPC endpoint, does not answer; 4 unhealthy, or a check found a difference; 5 a home, key or port is in use.
With --json an error is one line on standard error: {"error":{"exit":2,"message":"…"}}.`

// cli is the command line.
type cli struct {
	JSON        bool        `name:"json" help:"Print the answer as JSON."`
	ShowVersion versionFlag `name:"version" help:"Print the version and exit."`

	// The tag short-for names the command of which one is another name.
	Pay      intentPayCmd      `cmd:"" group:"Money:" short-for:"intent pay" help:"Pay a wallet."`
	Balance  walletBalanceCmd  `cmd:"" group:"Money:" short-for:"wallet balance" help:"Show a wallet's balances."`
	Deposit  walletDepositCmd  `cmd:"" group:"Money:" short-for:"wallet deposit" help:"Move tokens into the vault."`
	Withdraw walletWithdrawCmd `cmd:"" group:"Money:" short-for:"wallet withdraw" help:"Take tokens out of the vault."`

	Wallet   walletCmd   `cmd:"" group:"Money:" help:"Manage keys, deposits and withdrawals."`
	Intent   intentCmd   `cmd:"" group:"Money:" help:"Pay, buy, sell and issue by signing intents."`
	Refund   refundCmd   `cmd:"" group:"Money:" help:"Pay a payment back, wholly or in part, once."`
	Payout   payoutCmd   `cmd:"" group:"Money:" help:"Pay the rows of a spreadsheet, each exactly once."`
	Clearing clearingCmd `cmd:"" group:"Money:" help:"Clear debts between parties, with deposits of the net only."`
	Session  sessionCmd  `cmd:"" group:"Money:" help:"Let other keys spend for a wallet, within limits."`
	Budget   budgetCmd   `cmd:"" group:"Money:" help:"Give keys limits that renew, for listed payees."`
	Bid      bidCmd      `cmd:"" group:"Money:" help:"Bid on an item or a lot, and accept a bid."`
	Auction  auctionCmd  `cmd:"" group:"Money:" help:"Sell an item to the best bid."`
	Contacts contactsCmd `cmd:"" group:"Money:" help:"Give names to wallets."`

	Catalogue catalogueCmd `cmd:"" group:"Money:" help:"Publish names and pictures for the items you issue."`

	Statement statementCmd `cmd:"" group:"Records:" help:"Show what one height did to a wallet."`
	History   historyCmd   `cmd:"" group:"Records:" help:"List a wallet's payments and trades, from a node."`
	Asks      asksCmd      `cmd:"" group:"Records:" help:"List the market's offers, with prices."`
	Items     itemsCmd     `cmd:"" group:"Records:" help:"List a wallet's items, or one item's owners."`
	Receipt   receiptCmd   `cmd:"" group:"Records:" help:"Verify receipts."`
	Batch     batchCmd     `cmd:"" group:"Records:" help:"Show, export and verify decided batches."`
	Evidence  evidenceCmd  `cmd:"" group:"Records:" help:"List members that signed contradictory votes."`

	Init     initCmd     `cmd:"" group:"Nodes:" help:"Create a node's home: keys, network file, settings."`
	Run      runCmd      `cmd:"" group:"Nodes:" help:"Run a node."`
	Status   statusCmd   `cmd:"" group:"Nodes:" help:"Show a node's state; exit 4 if it is out of step."`
	Health   healthCmd   `cmd:"" group:"Nodes:" help:"Show a node's health; exit 4 if it is unhealthy."`
	Peers    peersCmd    `cmd:"" group:"Nodes:" help:"List connected peers and the node's addresses."`
	Doctor   doctorCmd   `cmd:"" group:"Nodes:" help:"Find problems and their remedies."`
	Config   configCmd   `cmd:"" group:"Nodes:" help:"Show or change settings."`
	Keys     keysCmd     `cmd:"" group:"Nodes:" help:"Create, show, seal, back up and restore keys."`
	Resume   resumeCmd   `cmd:"" group:"Nodes:" help:"Let a node that has stopped voting vote again."`
	Snapshot snapshotCmd `cmd:"" group:"Nodes:" help:"Start new nodes from the state of another."`
	Move     moveCmd     `cmd:"" group:"Nodes:" help:"Move a node to another home."`
	Akash    akashCmd    `cmd:"" group:"Nodes:" help:"Run a node on Akash."`

	Testnet testnetCmd `cmd:"" group:"Networks:" help:"Run a whole network on this machine."`
	Network networkCmd `cmd:"" group:"Networks:" help:"Found a network, and manage its members."`
	Vault   vaultCmd   `cmd:"" group:"Networks:" help:"Create and inspect a network's vault."`

	Netting nettingCmd `cmd:"" group:"Tools:" help:"Run netting without a network."`
	Bench   benchCmd   `cmd:"" group:"Tools:" help:"Measure this machine."`
	Version versionCmd `cmd:"" group:"Tools:" help:"Print the version of this binary."`

	Completion completionCmd `cmd:"" group:"Tools:" help:"Set up completion for bash, zsh or fish."`
}

// app is the environment of commands.
type app struct {
	in              io.Reader
	out, err        io.Writer
	environ         []string
	userDir         string
	tty             bool                         // standard error is a terminal
	outTTY          bool                         // outTTY is set if standard output is a terminal.
	readSecret      func(string) (string, error) // reads from the terminal at standard input without echo; nil: standard input is not a terminal
	restoreTerminal func()                       // ends the line of an interrupted readSecret; it can be nil
	columns         func() int                   // width of the output terminal; nil: wordwrap.DefaultColumns
	links           *hyperlink.Links             // of the answers; nil: standard output is no terminal that has links
	logLinks        bool                         // standard error is a terminal that has links
	self            string                       // path of this binary
	version         string                       // of the program
	commit          string                       // commit is empty if the build has not recorded one.
	now             func() time.Time
	json            bool
	quiet           bool           // print nothing for people beside answers and errors: --json
	hidden          []string       // URLs of which errors and notes only show the host: the rest can contain a key
	set             map[string]any // configuration flags on the command line, by config.Field.Key
	sealWork        int            // scrypt work factor of the key files and backups that it seals; keys.SealWork outside tests

	args    []string      // args is the command line.
	flags   []*kong.Flag  // flags are those that its command accepts. They are nil until it is parsed.
	timeout time.Duration // timeout is its --timeout, or 0.

	// console is standard input, and signerConsole is where a signing program asks. Each is nil without a terminal.
	console, signerConsole *console.Console

	// fetch downloads the network file once. It is nil if the file is on disk.
	fetch func() (setup.Source, error)

	akashPause time.Duration // akashPause replaces the pauses between requests to Akash. It is 0 outside tests.

	logQueue *logqueue.Writer // logQueue is err in the process of a node, and otherwise nil.
}

func newSystemApp(version string) *app {
	self, err := os.Executable()
	if err != nil {
		self = os.Args[0]
	}
	a := &app{
		in: os.Stdin, out: os.Stdout, err: os.Stderr, environ: os.Environ(), userDir: config.UserDir(),
		tty: term.IsTerminal(int(os.Stderr.Fd())), columns: func() int { return columns(os.Stdout) }, self: self, version: version, now: time.Now, sealWork: keys.SealWork,
	}

	a.outTTY = term.IsTerminal(int(os.Stdout.Fd()))
	if hyperlink.Supported(a.environ) {
		a.logLinks = a.tty
		if a.outTTY {
			a.links = new(hyperlink.Links)
		}
	}
	return a
}

// exited carries kong's request to exit, for instance after help, up to execute.
type exited int

// newParser returns kong's parser of the command line.
func newParser(c *cli, options ...kong.Option) (*kong.Kong, error) {
	options = append(options, kong.Vars{"help_wait": waitHelp}, kong.PostBuild(nameDefaults),
		kong.IgnoreFields(`^walletMoveCmd\.NetworkHash$`)) // Its --hash is the successor's.
	return kong.New(c, append(options, kong.Name("paradox"), kong.Description(description), kong.OptionFunc(explainValues),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true}))...)
}

// onlyNamed keeps the parser from building other commands than the one that the first argument names: all of them together take longer to
// build than most commands take to run. Where the first argument names none, the parser has all, for its help and its suggestions.
func onlyNamed(args []string) []kong.Option {
	var others []string
	named := false
	for _, f := range reflect.VisibleFields(reflect.TypeFor[cli]()) {
		if _, command := f.Tag.Lookup("cmd"); !command {
			continue
		}
		if len(args) > 0 && args[0] == strings.ToLower(f.Name) {
			named = true
		} else {
			others = append(others, f.Name)
		}
	}

	if !named {
		return nil
	}
	return []kong.Option{kong.IgnoreFields(`^cli\.(` + strings.Join(others, "|") + `)$`)}
}

// execute runs one command line and returns its exit code.
func execute(ctx context.Context, a *app, args []string) (code int) {
	defer func() {
		if r := recover(); r != nil {
			e, ok := r.(exited)
			if !ok {
				panic(r)
			}

			code = int(e)
		}
	}()

	if len(args) == 0 {
		args = []string{"--help"}
	}
	a.in = interruptibleReader{ctx, a.in}
	a.json = asksForJSON(args) // also for errors of the command line itself
	a.quiet = a.json
	a.args = args

	var c cli
	parser, err := newParser(&c, append(onlyNamed(args), kong.Writers(a.out, a.err), kong.Bind(a),
		kong.BindTo(ctx, (*context.Context)(nil)), kong.BindToProvider(a.load),
		kong.Exit(func(n int) { panic(exited(n)) }))...)
	if err != nil {
		return a.fail(err)
	}

	kongcompletion.Register(parser) // answers a shell's request for completions, and exits
	parsed, err := parser.Parse(args)
	if rest, ok := withoutHelpCommand(err, args); ok {
		return execute(ctx, a, append([]string{"--help"}, rest...))
	}
	if err != nil {
		return a.usage(err, args)
	}

	a.json = c.JSON
	a.flags = parsed.Flags()
	a.timeout = givenTimeout(parsed)
	if err := checkRanges(parsed); err != nil {
		return a.fail(err)
	}
	if a.set, err = flagValues(parsed); err != nil {
		return a.fail(err)
	}
	if hasNetworkFlags(parsed.Flags()) {
		if err := a.selectNetwork(ctx); err != nil {
			return a.fail(err)
		}
	}
	if err := a.runCommand(ctx, parsed); err != nil {
		return a.fail(err)
	}

	return exitOK
}

// runCommand runs a parsed command, here or in the container that the home has deployed.
func (a *app) runCommand(ctx context.Context, parsed *kong.Context) error {
	handOver := a.keepOwner()
	defer handOver()

	if remote := a.remoteOf(ctx, parsed); remote != nil {
		return remote.forward(ctx)
	}

	err := parsed.Run(a)
	if err != nil && (parsed.Command() == "run" || is[*config.Error](err)) {
		return a.explainOwner(err)
	}

	return err
}

// withoutHelpCommand reports whether the parser has found the word help in the place of a command,
// and returns the other arguments.
func withoutHelpCommand(err error, args []string) ([]string, bool) {
	p, ok := errors.AsType[*kong.ParseError](err)
	if !ok {
		return nil, false
	}

	at := slices.Index(args, "help")
	if at < 0 || p.Context.Selected() != nil && p.Context.Selected().Leaf() {
		return nil, false
	}
	return slices.Concat(args[:at], args[at+1:]), true
}

// load reads the configuration from the flags, the environment and config.toml. A
// command gets it by declaring a *config.Loaded parameter.
func (a *app) load() (*config.Loaded, error) {
	return config.Load(config.Sources{Flags: a.set, Environ: a.environ, UserDir: a.userDir})
}

// print writes the answer: v as one line of JSON, or what text writes.
func (a *app) print(v any, text func(w io.Writer)) error {
	if !a.json {
		var b strings.Builder
		text(&b)
		_, err := io.WriteString(a.out, a.links.Apply(sanitize.Text(b.String()))) // much of it comes from untrusted sources
		return err
	}
	e := json.NewEncoder(a.out)
	e.SetEscapeHTML(false) // links stay readable
	if err := e.Encode(v); err != nil {
		return fmt.Errorf("encode the answer: %w", err)
	}
	return nil
}

// asksForJSON reports whether the command line has --json. Flags may stand anywhere before "--".
func asksForJSON(args []string) bool {
	if end := slices.Index(args, "--"); end >= 0 {
		args = args[:end]
	}
	return slices.Contains(args, "--json")
}
