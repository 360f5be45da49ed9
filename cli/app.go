package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	kongcompletion "github.com/jotaen/kong-completion"
	"golang.org/x/term"

	"github.com/phantom-paradox/paradox/internal/hyperlink"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

const description = `Paradox is a decentralised netting network on Solana: wallets sign intents, nodes gossip them, agree on one batch a
round, net it, and settle the net on chain.

  paradox testnet up                      a whole network on this machine
  paradox init --network URL --hash HASH  a home for a node of a network
  paradox run                             the node
  paradox status                          what it does
  paradox doctor                          what is wrong, and what to do

  paradox wallet new                      a key of your own; deposit and withdraw move its money
  paradox intent pay 1.5 TUSD KEY         sign a payment and hand it to a node

Exit codes: 0 done; 1 tried and failed; 2 bad input: a flag, a file or a setting that you can mend, whichever command finds
it; 3 the node, or every RPC endpoint, does not answer; 4 unhealthy, or a check found a difference; 5 a home, key or port is
in use. With --json an error is one line on standard error: {"error":{"exit":2,"message":"…"}}.`

// cli is the command line.
type cli struct {
	JSON        bool        `name:"json" help:"Answer as JSON, for programs."`
	ShowVersion versionFlag `name:"version" help:"Print the version and exit."`

	Testnet   testnetCmd   `cmd:"" help:"A whole network on this machine."`
	Init      initCmd      `cmd:"" help:"Create a home for a node: keys, network file, configuration."`
	Run       runCmd       `cmd:"" help:"Run a node."`
	Resume    resumeCmd    `cmd:"" help:"Let a node vote again after it stopped voting for a reason that needs a human decision."`
	Status    statusCmd    `cmd:"" help:"A node's state; the exit code tells whether it is in step."`
	Health    healthCmd    `cmd:"" help:"A node's health; also as exit code."`
	Peers     peersCmd     `cmd:"" help:"Connected peers, and the addresses to give to others."`
	Doctor    doctorCmd    `cmd:"" help:"Find problems and their remedies."`
	Network   networkCmd   `cmd:"" help:"Network files, and the members: list, admit, remove."`
	Wallet    walletCmd    `cmd:"" help:"Your money: keys, deposits, withdrawals. It asks the chain, never a node."`
	Vault     vaultCmd     `cmd:"" help:"The network's vault on chain: create it, inspect it."`
	Intent    intentCmd    `cmd:"" help:"Sign intents and submit them to a node."`
	Statement statementCmd `cmd:"" help:"A wallet's statement of one height: opening, in, out, closing."`
	History   historyCmd   `cmd:"" help:"Everything that moved a wallet's money or items, as a node kept it."`
	Asks      asksCmd      `cmd:"" help:"What is offered, and for how much."`
	Items     itemsCmd     `cmd:"" help:"The items of a wallet, or the history of one item."`
	Receipt   receiptCmd   `cmd:"" help:"Receipts: what they prove."`
	Contacts  contactsCmd  `cmd:"" help:"Names for wallets that you deal with."`
	Session   sessionCmd   `cmd:"" help:"Keys that may spend for a wallet, within limits."`
	Keys      keysCmd      `cmd:"" help:"Key files: show the public halves, seal with a passphrase."`
	Evidence  evidenceCmd  `cmd:"" help:"Members that signed contradictory votes, with proof."`
	Batch     batchCmd     `cmd:"" help:"Decided batches."`
	Snapshot  snapshotCmd  `cmd:"" help:"Start new nodes from the state of another."`
	Move      moveCmd      `cmd:"" help:"Take a node to another home, for instance before its provider takes the machine back."`
	Netting   nettingCmd   `cmd:"" help:"Netting itself, without a network."`
	Bench     benchCmd     `cmd:"" help:"Measure this machine."`
	Akash     akashCmd     `cmd:"" help:"Run a node on Akash: the deployment file, its check, its cost."`
	Config    configCmd    `cmd:"" help:"The settings: all with their values and origins, or one to change."`
	Version   versionCmd   `cmd:"" help:"The version of this binary."`

	Completion kongcompletion.Completion `cmd:"" help:"Completion for bash, zsh and fish: prints what to add to the shell's start-up file."`
}

// app is the environment of commands.
type app struct {
	in              io.Reader
	out, err        io.Writer
	environ         []string
	userDir         string
	tty             bool                         // standard error is a terminal
	readSecret      func(string) (string, error) // reads from the terminal at standard input without echo; nil: standard input is not a terminal
	restoreTerminal func()                       // turns the echo of the terminal on again after an interrupted readSecret; nil: nothing to do
	columns         func() int                   // width of the output terminal; nil: wordwrap.DefaultColumns
	links           *hyperlink.Links             // of the answers; nil: standard output is no terminal that has links
	logLinks        bool                         // standard error is a terminal that has links
	self            string                       // path of this binary
	version         string                       // of the program
	commit          string                       // commit is empty if the build has not recorded one.
	now             func() time.Time
	json            bool
	quiet           bool           // print nothing for people beside answers and errors: --json
	hidden          []string       // URLs of which errors only show the host: the rest can contain a provider's key
	set             map[string]any // configuration flags on the command line, by config.Field.Key
	sealWork        int            // scrypt work factor of the key files and backups that it seals; keys.SealWork outside tests
}

func newSystemApp(version string) *app {
	self, err := os.Executable()
	if err != nil {
		self = os.Args[0]
	}
	readSecret, restore := terminalSecret()
	a := &app{
		readSecret: readSecret, restoreTerminal: restore,
		in: os.Stdin, out: os.Stdout, err: os.Stderr, environ: os.Environ(), userDir: config.UserDir(),
		tty: term.IsTerminal(int(os.Stderr.Fd())), columns: func() int { return columns(os.Stdout) }, self: self, version: version, now: time.Now, sealWork: keys.SealWork,
	}

	if hyperlink.Supported(a.environ) {
		a.logLinks = a.tty
		if term.IsTerminal(int(os.Stdout.Fd())) {
			a.links = new(hyperlink.Links)
		}
	}
	return a
}

// exited carries kong's request to exit, for instance after help, up to execute.
type exited int

// newParser returns kong's parser of the command line.
func newParser(c *cli, options ...kong.Option) (*kong.Kong, error) {
	return kong.New(c, append([]kong.Option{kong.Name("paradox"), kong.Description(description),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true})}, options...)...)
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

	a.in = interruptibleReader{ctx, a.in}
	a.json = asksForJSON(args) // also for errors of the command line itself
	a.quiet = a.json
	var c cli
	parser, err := newParser(&c, append(onlyNamed(args), kong.Writers(a.out, a.err), kong.BindTo(ctx, (*context.Context)(nil)), kong.Bind(a),
		kong.Exit(func(n int) { panic(exited(n)) }))...)
	if err != nil {
		return a.fail(err)
	}

	kongcompletion.Register(parser) // answers a shell's request for completions, and exits
	parsed, err := parser.Parse(args)
	if err != nil {
		return a.usage(explainNegative(err, args))
	}

	a.json = c.JSON
	if a.set, err = flagValues(parsed); err != nil {
		return a.fail(err)
	}
	if err := parsed.Run(a); err != nil {
		return a.fail(err)
	}

	return exitOK
}

// load reads the configuration from the command line, the environment and config.toml.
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

// explainNegative replaces the parser's error about a negative number, which it takes for a flag: no command takes one.
func explainNegative(err error, args []string) error {
	negative := regexp.MustCompile(`^-[0-9.]+[a-z]*$`) // -5s is a length of time
	for i, arg := range args {
		if arg == "--" {
			return err
		}
		if !negative.MatchString(arg) {
			continue
		}

		if i > 0 && strings.HasPrefix(args[i-1], "--") {
			arg = args[i-1] + " " + arg
		}
		return fmt.Errorf("%w: %s: no command takes negative numbers; amounts are positive, such as 1.5", errInput, arg)
	}
	return err
}

func (a *app) usage(err error) int {
	a.printError(exitUsage, err.Error())
	var p *kong.ParseError
	if errors.As(err, &p) && !a.json {
		command, _, _ := strings.Cut(p.Context.Command(), "<") // without arguments
		fmt.Fprintf(a.err, "See: %s --help\n", strings.TrimSpace("paradox "+command))
	}
	return exitUsage
}

// fail prints an error and returns its exit code.
func (a *app) fail(err error) int {
	if errors.Is(err, errInterrupted) {
		err = errInterrupted // what was being read when it came is no fault
	}
	code := codeOf(err)
	a.printError(code, err.Error())
	return code
}

func (a *app) printError(code int, text string) {
	for _, url := range a.hidden {
		text = strings.ReplaceAll(text, url, config.RedactURL(url))
	}
	text = errorText(text)
	if !a.json {
		fmt.Fprintln(a.err, "paradox:", sanitize.Text(text))
		return
	}
	b, err := json.Marshal(map[string]any{"error": map[string]any{"exit": code, "message": text}})
	if err != nil {
		b = []byte(text)
	}
	fmt.Fprintf(a.err, "%s\n", b)
}
