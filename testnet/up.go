package testnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/container"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/testnet/supervise"
	"github.com/phantom-paradox/paradox/testnet/traffic"
)

// onceIntents is the number of intents of a run that must end and names no number: enough for
// every kind of intent, and two seconds of traffic at the default rate.
const onceIntents = 200

// Options select the network and the traffic of a run.
type Options struct {
	Home        string // empty: a temporary directory
	Chain       Chain  // empty: as founded, or Model
	Pace        Pace   // empty: as founded, or Quick
	SVMDir      string // of the VM's server; empty: looked for
	Validator   string // the validator's program; empty: looked for
	Members     int    // 0: as founded, or the default
	Observers   int    // negative: as founded, or the default
	Intents     int    // negative: without end, or 200 with Once
	Rate        float64
	Seed        uint64
	IntentsFile string

	WithdrawDelay time.Duration // whole seconds, of a new network; 0: network.LocalWithdrawDelay
	DropTime      time.Duration // whole seconds, of a new network; 0: network.LocalDropTime

	// Name is that of a new network. It is testnet-local if empty.
	Name string

	// Faucet replaces limits of the faucet, for this run.
	Faucet FaucetLimits

	// Window makes a new network confirm intents at once, and settle their net after this time. The
	// default delays grow to five windows. With 0, a new network has no window.
	Window time.Duration

	// PromptSessions lets a session of a new network sign in the height that opens it. It needs a Window.
	PromptSessions bool

	// NetworkVersion is the version of a new network's file. 0 means network.Version.
	NetworkVersion int

	// MaxWallets is the number of balances that a height of a new network may change. 0 means network.MaxWallets.
	MaxWallets int
	// MaxIntents and MaxBatchBytes bound a batch of a new network. 0 means the default.
	MaxIntents, MaxBatchBytes int
	// MaxItems is the number of items that one issuer of a new network can ever make. 0 means the default.
	MaxItems int

	// FoundingParams gives a new network the parameters that `network create` proposes at its pace,
	// instead of the shorter local ones.
	FoundingParams bool

	// LAN also serves the first node's pages and API at this machine's private IPv4 addresses.
	LAN bool

	// Public lets other machines join. It is nil for a testnet on the loopback.
	Public *Public

	// RemoveAfter is the setting committee.remove_after of the testnet's own nodes, for this run.
	RemoveAfter string
	// Catalogues is their setting api.catalogues, separated by commas.
	Catalogues string

	// AwaitBackup founds nothing, and waits until Restore has filled the Home.
	AwaitBackup bool

	Once bool // end when all intents have
	Wait time.Duration

	Executable string                                     // that runs a node, with the arguments run --home DIR
	InitNode   func(home string, member intent.Key) error // makes what a node's home needs besides keys and configuration
	Out        io.Writer                                  // what people see
	TTY        bool
	Links      bool                   // Out is a terminal that has links
	Columns    func() int             // the terminal's; nil: lines are as long as they are
	Notice     func(supervise.Notice) // of what happens to processes; may be nil
	Now        func() time.Time

	ended func(context.Context, *running, *driver) error // looks at the network before it is stopped
}

// The defaults of a testnet, and the limits of a network.
const (
	DefaultMembers   = 4
	DefaultObservers = 1
	maxMembers       = 21
	maxObservers     = 30
)

// nodeWait is how long one answer of a node may take: a node that hangs must not hold up what the launcher does with the others.
const nodeWait = 3 * time.Second

// readyWait is how long nodes may take until they answer: they open a database and catch up with the chain.
const readyWait = 90 * time.Second

// The slowest and fastest rates: people still see progress at the one, and clocks still distinguish intents at the other.
const (
	minRate = 0.001
	maxRate = 1_000_000
)

// agreeWait is how long the last node may take to see what the first has seen.
const agreeWait = 60 * time.Second

// An OptionError names a flag with an invalid value.
type OptionError struct{ Flag, Problem, Remedy string }

func (e *OptionError) Error() string { return e.Flag + ": " + e.Problem + "; " + e.Remedy }

// Hint returns the remedy, which the command line prints on a line of its own.
func (e *OptionError) Hint() usererr.Hint { return usererr.Hint{Text: e.Remedy} }

// Is reports whether target is the class of the error.
func (*OptionError) Is(target error) bool { return target == usererr.Input }

// ErrUnexpected means that a run has ended with unexpected results.
var ErrUnexpected = usererr.Check.Errorf("not all went as it must")

const delayRemedy = "use whole seconds, such as 90s or 2m"

// isDelay reports whether a network file can have this delay.
func isDelay(d time.Duration) bool {
	return d >= time.Second && d <= network.MaxDelay*time.Second && d%time.Second == 0
}

// Validate checks the flags.
func (o *Options) Validate() error {
	switch {
	case o.Members < 0 || o.Members > maxMembers:
		return &OptionError{"--members", fmt.Sprintf("%d is not 1 to %d", o.Members, maxMembers), "four is the smallest number that survives one that fails"}
	case o.AwaitBackup && o.Home == "":
		return &OptionError{Flag: "--await-keys", Problem: "a backup needs a home", Remedy: "add --home DIR"}
	case o.Observers > maxObservers:
		return &OptionError{"--observers", fmt.Sprintf("%d is more than %d", o.Observers, maxObservers), "one machine holds no more"}
	case o.WithdrawDelay != 0 && !isDelay(o.WithdrawDelay):
		return &OptionError{"--withdraw-delay", o.WithdrawDelay.String() + " is not 1s to 720h", delayRemedy}
	case o.DropTime != 0 && !isDelay(o.DropTime):
		return &OptionError{"--drop-time", o.DropTime.String() + " is not 1s to 720h", delayRemedy}
	case o.Chain != "" && o.Chain != Model && o.Chain != SVM && o.Chain != Validator:
		return &OptionError{"--chain", fmt.Sprintf("%q is not a valid chain", string(o.Chain)),
			"localnet is the model of Solana, svm a Solana VM with the vault program, validator a real validator"}
	case o.Pace != "" && o.Pace != Quick && !o.Pace.isCluster():
		return &OptionError{"--pace", fmt.Sprintf("%q is not a valid pace", string(o.Pace)),
			"use quick, solana, alpenglow or towerbft"}
	case o.Pace == Quick && o.Chain == Validator:
		return &OptionError{"--pace", "quick is not for a validator, which has Solana's own", "use alpenglow or towerbft"}
	case o.Rate != 0 && !(o.Rate >= minRate && o.Rate <= maxRate): // written this way, it also rejects NaN
		return &OptionError{"--rate", fmt.Sprintf("%g is not %g to %g", o.Rate, minRate, float64(maxRate)),
			"give the number of intents per second; 0 is as fast as it goes"}
	}
	return cmp.Or(o.checkName(), o.checkWindow(), o.checkMaxWallets(), o.checkBatch(), o.checkNetworkVersion(),
		o.checkPublic(), o.checkIntents(), o.checkRemoveAfter(nil), o.checkCatalogues())
}

// checkIntents reads the intents file as a run would, so that mistakes are reported before a network is founded.
func (o *Options) checkIntents() error {
	if o.IntentsFile == "" {
		return nil
	}
	n := &intent.Network{Name: cmp.Or(o.Name, networkName), FeeBps: feeBps, MaxAge: maxAge()}
	for i, c := range coins() {
		n.Mints = append(n.Mints, intent.Mint{Mint: intent.Key{byte(i + 1)}, Symbol: c.symbol, Decimals: c.decimals})
	}
	_, err := traffic.OpenFile(o.IntentsFile, traffic.Config{Network: n, Wallets: traffic.NewWallets(intent.Hash{}, traderCount)})
	return badIntents(err)
}

// badIntents returns the error for an invalid intents file, with a link to its documentation.
func badIntents(err error) error {
	if err == nil {
		return nil
	}
	return &OptionError{"--intents-file", err.Error(), "docs/testnet.md has the fields and an example"}
}

// running is a testnet that has been started.
type running struct {
	o          Options
	home       string
	settings   *settings
	file       *network.File
	screen     *screen
	chain      cluster
	bank       *bank
	faucet     *testMoney
	lan        *lanServer // lan is nil without Options.LAN.
	gateway    *gateway   // gateway is nil without Options.Public.
	nodes      []*client.Client
	supervisor *supervise.Supervisor
	deaths     []atomic.Int32 // of each node, so far
}

// Up founds or continues a network, runs its traffic, and returns a summary. It ends when all intents have ended (Once), or without an error when
// ctx ends. A public testnet pauses for Backup.
func Up(ctx context.Context, o Options) (sum *Summary, err error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if there, err := awaitBackup(ctx, &o); !there {
		return nil, err
	}
	if o.Public == nil || o.Home == "" || o.Once {
		return launch(ctx, o)
	}
	return launchBetweenPauses(ctx, o)
}

// launch runs a network with valid options once.
func launch(ctx context.Context, o Options) (sum *Summary, err error) {
	if o.Once && o.Intents < 0 && o.IntentsFile == "" {
		o.Intents = onceIntents
	}

	var hosts []netip.Addr
	if o.LAN {
		if hosts, err = lanAddresses(); err != nil {
			return nil, err
		}
	}

	r := &running{o: o, home: o.Home, screen: newScreen(&o)}
	defer r.screen.close()
	temporary := o.Home == ""
	if temporary {
		if r.home, err = os.MkdirTemp("", "paradox-testnet-"); err != nil {
			return nil, fmt.Errorf("making a temporary home: %w", err)
		}
		defer func() { r.leave(err) }()
	} else if r.home, err = filepath.Abs(o.Home); err != nil {
		return nil, fmt.Errorf("--home: %w", err)
	}

	if err := checkHome(r.home); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(r.home, 0o700); err != nil {
		return nil, fmt.Errorf("--home: %w", err)
	}

	if _, err := loadSettings(r.home); err != nil { // a home of another release is not even locked
		return nil, err
	}
	unlock, err := lockHome(r.home)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := r.open(ctx); err != nil {
		return nil, r.interrupted(ctx, err)
	}
	defer func() { err = errors.Join(err, r.stop()) }()
	if err := cmp.Or(r.openToLAN(ctx, hosts), r.openToPublic()); err != nil {
		return nil, err
	}

	r.warnOfStandIn()

	sum, err = r.work(ctx)
	return sum, r.interrupted(ctx, err)
}

// ErrInterrupted means that a run was stopped before all of its intents had ended.
var ErrInterrupted = errors.New("interrupted before all intents had ended")

// interrupted returns the error of a run whose ctx has ended: nil for a network that runs until it is stopped.
func (r *running) interrupted(ctx context.Context, err error) error {
	switch {
	case ctx.Err() == nil:
		return err
	case r.o.Once:
		return ErrInterrupted
	default:
		return nil
	}
}

// leave removes a temporary home, unless its files may help to find a problem.
func (r *running) leave(err error) {
	if err != nil && !errors.Is(err, ErrInterrupted) {
		r.screen.say("kept %s, with logs in it", r.home)
		return
	}
	if err := os.RemoveAll(r.home); err != nil {
		r.screen.say("cannot remove %s: %v", r.home, err)
	}
}

// open starts the chain and the nodes, and founds the network first if the home is new. If it fails, it stops everything that it has started.
func (r *running) open(ctx context.Context) (err error) {
	if r.settings, err = loadSettings(r.home); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, r.stop())
		}
	}()
	if err := r.planPublic(ctx); err != nil {
		return err
	}
	if err := r.plan(ctx); err != nil {
		return err
	}
	if err := r.settings.leaveTakenPorts(ctx, r.home, r.screen.say); err != nil {
		return err
	}

	verb := "founding"
	if r.settings.Founded {
		verb = "continuing"
	}
	members := r.settings.members()
	r.screen.say("%s a network on this machine: %s, %s, and a chain; this takes some seconds", verb, count(members, "member"), count(len(r.settings.Nodes)-members, "observer"))

	// The chain must outlive ctx: nodes that are asked to stop still write to it.
	if r.chain, err = r.startChain(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	if r.settings.Founded {
		if err := r.load(); err != nil {
			return err
		}
	} else if err := r.found(ctx); err != nil {
		return err
	}
	if err := cmp.Or(r.resumeContradicted(), r.announceRestore(ctx)); err != nil {
		return err
	}
	if r.faucet, err = r.startFaucet(ctx); err != nil {
		return err
	}
	return r.startNodes(ctx)
}

// plan determines the members and observers, and prepares a new home.
func (r *running) plan(ctx context.Context) (err error) {
	members, observers, chain := r.o.Members, r.o.Observers, r.o.Chain
	if s := r.settings; s != nil && s.Founded {
		f, err := loadNetwork(r.home)
		if err != nil {
			return err
		}
		return r.o.checkFounded(s, f, "leave the flag out, or take another --home")
	}
	if r.o.PromptSessions && r.o.Window == 0 {
		return &OptionError{"--prompt-sessions", "it needs a window", "add --window 5s"}
	}
	if members == 0 {
		members = DefaultMembers
	}

	if observers < 0 {
		observers = DefaultObservers
	}
	if chain == "" {
		chain = Model
	}

	if err := r.canRun(chain); err != nil { // before a home is made that cannot be used
		return err
	}
	if r.settings, err = prepare(ctx, r.home, chain, members, observers); err != nil {
		return err
	}
	r.settings.Pace = cmp.Or(r.o.Pace, chain.pace())
	r.settings.delay, r.settings.drop = uint64(r.o.WithdrawDelay/time.Second), uint64(r.o.DropTime/time.Second)
	r.settings.name = r.o.Name
	r.settings.window = r.o.Window
	r.settings.takeParams(&r.o)
	return nil
}

func (r *running) load() (err error) {
	if r.file, err = loadNetwork(r.home); err != nil {
		return err
	}
	if err := rehome(r.home); err != nil {
		return err
	}
	if err := r.checkCode(); err != nil {
		return err
	}
	if err := r.listWebSockets(); err != nil {
		return err
	}
	if err := r.completeSettings(); err != nil {
		return err
	}

	r.file = r.file.Founding() // The launcher's own wallets have entries only in the founders' mints.

	wallets, err := loadWallets(r.home)
	if err != nil {
		return err
	}
	r.bank = newBank(r.file, wallets, r.settings.wallets())
	return nil
}

// found makes keys, network file and vault, and funds all wallets.
func (r *running) found(ctx context.Context) error {
	members, wallets, err := makeKeys(r.home, r.settings)
	if err != nil {
		return err
	}
	if r.gateway != nil {
		for n := range members {
			members[n].Weight = HostWeight(len(members))
		}
	}
	g, err := r.ground(ctx, solana.PrivateKey(wallets["payer"]))
	if err != nil {
		return err
	}
	r.file, err = makeNetwork(r.home, r.settings, members, wallets, g, r.o.Now())
	if err != nil {
		return err
	}

	r.bank = newBank(r.file, wallets, r.settings.wallets())
	var payers []solana.PublicKey
	for n := range r.settings.Nodes {
		home := r.nodeHome(&r.settings.Nodes[n])
		k, err := keys.Load(filepath.Join(home, "keys"), nil)
		if err != nil {
			return err
		}

		if err := r.o.InitNode(home, keyOf(k.Member)); err != nil {
			return fmt.Errorf("preparing %s: %w", r.settings.Nodes[n].Name, err)
		}
		payers = append(payers, solana.PublicKey(keyOf(k.FeePayer)))
	}
	if err := r.bank.found(ctx, r.settings.wallets(), payers, r.screen.say); err != nil {
		return err
	}
	r.settings.Founded = true
	return r.settings.save(r.home)
}

func (r *running) nodeHome(n *nodeRecord) string { return filepath.Join(r.home, nodeDir, n.Name) }

func (r *running) logFile(n *nodeRecord) string {
	return filepath.Join(r.home, logDir, n.Name+".log")
}

// startNodes starts every node as a process of its own and waits until all answer.
func (r *running) startNodes(ctx context.Context) error {
	if err := r.o.checkRemoveAfter(r.file); err != nil {
		return err
	}

	var commands []supervise.Command
	for n := range r.settings.Nodes {
		node := &r.settings.Nodes[n]
		c, err := client.New(node.API)
		if err != nil {
			return err
		}
		r.nodes = append(r.nodes, c.WithTimeout(nodeWait))
		commands = append(commands, supervise.Command{
			Name: node.Name, Path: r.o.Executable, Args: []string{"run", "--home", r.nodeHome(node)},
			Env: append(NodeEnvironment(), "PARADOX_API_FAUCET="+r.faucet.address),
			Log: r.logFile(node),
		})
		commands[n].Env = append(commands[n].Env, r.o.removalEnvironment()...)
		commands[n].Env = append(commands[n].Env, r.o.catalogueEnvironment()...)
		commands[n].Env = append(commands[n].Env, r.publicEnvironment(n)...)
	}

	if r.o.LAN {
		commands[0].Env = append(commands[0].Env, trustLauncher)
	}

	r.deaths = make([]atomic.Int32, len(commands))
	r.supervisor = supervise.Start(context.WithoutCancel(ctx), supervise.DefaultTiming(), commands, r.notice)
	ctx, cancel := context.WithTimeout(ctx, readyWait)
	defer cancel()
	for n, c := range r.nodes {
		if err := r.ready(ctx, n, c); err != nil {
			return err
		}
	}

	page := r.nodes[0].Address() + "/wallet"
	r.screen.links.Add(page, page) // first, since the other link is a prefix of it
	r.screen.links.Add(r.nodes[0].Address(), r.nodes[0].Address())
	members := r.settings.members()
	r.screen.say("all nodes are ready: %s, %s; status page: %s", plural.Count(members, "member"), plural.Count(len(r.nodes)-members, "observer"), r.nodes[0].Address())
	r.screen.say("try it in a browser, with a practice wallet and test money: %s", page)
	r.screen.say("to use it from the command line, enter this in another terminal:\n\n    %s\n", exportLine(r.home))
	r.screen.say("home: %s; a node of yours joins with its %s", r.home, networkFile)
	if r.gateway != nil { // It names its public address once strangers can reach it.
		return nil
	}
	r.screen.say("or by its address: paradox init --network %s --hash %s", r.nodes[0].Address(), r.file.Hash())
	return nil
}

// unlimitedReads lifts the pace at which nodes read transactions. It spares public endpoints, and a
// testnet has its own.
const unlimitedReads = "PARADOX_CHAIN_READS=10000"

// exitsOnFailure lets the launcher see a node's failure on Akash, where a node's process outlives it by default.
const exitsOnFailure = container.StayUpEnv + "=false"

// NodeEnvironment returns the environment of a testnet's own nodes.
func NodeEnvironment() []string {
	return append(environment(os.Environ()), unlimitedReads, exitsOnFailure)
}

// environment returns the process's environment without the variables of nodes, which have their own config.toml.
func environment(env []string) []string {
	var out []string
	for _, s := range env {
		name, _, _ := strings.Cut(s, "=")
		switch {
		case strings.HasPrefix(name, "PARADOX_"):
		case name == "SOLANA_RPC_URL", name == "ENABLE_ONCHAIN_SETTLEMENT", name == "PROGRAM_ID":
		case name == "MIN_INTENTS_PER_BATCH", name == "MAX_INTENTS_PER_BATCH", name == "BATCH_WINDOW_SECONDS":
		default:
			out = append(out, s)
		}
	}
	return out
}

// ready waits for one node.
func (r *running) ready(ctx context.Context, n int, c *client.Client) error {
	t := time.NewTicker(tick)
	defer t.Stop()
	for {
		last := c.Ready(ctx)
		if last == nil {
			return nil
		}
		if r.deaths[n].Load() >= maxDeaths {
			return r.notReady(n, "died again and again", last)
		}

		select {
		case <-t.C:
		case <-ctx.Done():
			if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
				return ctx.Err()
			}
			return r.notReady(n, "is not ready after "+readyWait.String(), last)
		}
	}
}

// maxDeaths is how often a node may die before it is ready. More attempts would not help.
const maxDeaths = 4

// notReady returns the node's last answer.
func (r *running) notReady(n int, what string, last error) error {
	name, log := r.settings.Nodes[n].Name, r.logFile(&r.settings.Nodes[n])
	tail, _ := supervise.Tail(log) // what cannot be read is not shown
	return fmt.Errorf("%s %s: %w; the end of %s:\n%s", name, what, last, log, tail)
}

// notice shows unexpected events of the processes.
func (r *running) notice(n supervise.Notice) {
	if r.o.Notice != nil {
		r.o.Notice(n)
	}
	switch n.Event {
	case supervise.Died:
		for i := range r.settings.Nodes {
			if r.settings.Nodes[i].Name == n.Name {
				r.deaths[i].Add(1)
			}
		}
		r.screen.say("%s died (%v); starting it again in %s", n.Name, n.Err, n.Wait)
	case supervise.Failed:
		r.screen.say("%s cannot be started (%v); trying again in %s", n.Name, n.Err, n.Wait)
	case supervise.Started, supervise.Stopped:
	}
}

// stop stops the nodes, then the faucet and the chain.
func (r *running) stop() error {
	if r.gateway != nil {
		r.gateway.close()
		r.gateway = nil
	}
	if r.lan != nil {
		r.lan.close()
		r.lan = nil
	}
	if r.supervisor != nil {
		r.supervisor.Stop()
		r.supervisor = nil
	}
	for _, c := range r.nodes {
		c.Close()
	}

	r.nodes = nil
	var faucetErr error
	if r.faucet != nil {
		faucetErr, r.faucet = r.faucet.stop(), nil
	}

	if r.chain == nil {
		return faucetErr
	}
	err := r.chain.Close()
	r.chain = nil
	if err != nil {
		return errors.Join(faucetErr, fmt.Errorf("stopping the chain: %w", err))
	}
	return faucetErr
}
