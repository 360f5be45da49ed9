package cli

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/testnet"
)

// testnetFlags are the flags of testnet up that akash sdl --testnet passes on.
type testnetFlags struct {
	Name   string        `help:"A new testnet's name: 3 to 32 of a-z 0-9 -; default: testnet-local."`
	Window time.Duration `help:"Confirm at once, and settle the net after this time, such as 5s." placeholder:"TIME"`

	PromptSessions bool `help:"With --window: a session signs as soon as it is confirmed."`
	MaxWallets     int  `help:"Balances that a height may change, up to 60000; default: 3000." placeholder:"N"`
	MaxItems       int  `help:"Items that one issuer can ever make; default: 1024." placeholder:"N"`
	MaxIntents     int  `help:"Intents per height; default: 10000." placeholder:"N"`
	MaxBatchBytes  int  `help:"Size of a batch; default: 4194304." placeholder:"BYTES"`
	NetworkVersion int  `help:"The version of the network file, 2 to 5; default: 5." placeholder:"N"`

	FaucetSOL   string         `name:"faucet-sol" help:"SOL per gift; default: 5, or 1 if public." placeholder:"N"`
	FaucetUnits *uint64        `help:"Tokens of each mint per gift; default: 1000." placeholder:"N"`
	FaucetEvery *time.Duration `help:"Time between a wallet's gifts; default: 1m, or 24h if public." placeholder:"TIME"`
	FaucetPerIP *int           `help:"Gifts per IP in that time, 0 for any; default: 20 if public." placeholder:"N"`
}

// givenTestnetFlags returns the testnetFlags of a command line as arguments.
func givenTestnetFlags(k *kong.Context) (args []string) {
	names := []string{
		"name", "window", "prompt-sessions", "max-wallets", "max-items", "max-intents", "max-batch-bytes", "network-version",
	}
	for _, f := range k.Flags() {
		if isGiven(k, f.Name) && (slices.Contains(names, f.Name) || strings.HasPrefix(f.Name, "faucet-")) {
			args = append(args, fmt.Sprintf("--%s=%v", f.Name, reflect.Indirect(f.Target)))
		}
	}
	return args
}

// warnOfCapacity names the limits that keep a new testnet below its --max-wallets.
func warnOfCapacity(a *app, o *testnet.Options) {
	if warning := ceremony.CapacityWarning(o.Params()); warning != "" {
		a.note("warning: in a testnet that these flags found, %s\n", warning)
	}
}

// maxGift bounds the SOL of a gift, in lamports, so that the supply of the model lasts for 500,000 gifts.
const maxGift = 1000e9

func (t testnetFlags) faucetLimits() (testnet.FaucetLimits, error) {
	limits := testnet.FaucetLimits{Units: t.FaucetUnits, Every: t.FaucetEvery, PerIP: t.FaucetPerIP}
	if t.FaucetSOL == "" {
		return limits, nil
	}

	lamports, err := draft.Amount(t.FaucetSOL, intent.Mint{Symbol: "SOL", Decimals: 9})
	if err != nil || lamports < feePayerNeeds || lamports > maxGift {
		return limits, badInput("--faucet-sol %s: it must be 0.1 to 1000", t.FaucetSOL)
	}

	limits.Lamports = &lamports
	return limits, nil
}

// publicFlags are the flags of a testnet that other machines can join.
type publicFlags struct {
	Public string `help:"Let other machines join at this name or IP address, or at a proxy's URL." placeholder:"HOST"`
	Port   int    `default:"8900" help:"With --public: the port for HTTP, which those for peers follow."`

	Proxies []string `name:"proxy-trusted" help:"With --public: addresses or ranges of your proxies." placeholder:"IP"`

	APIListen string   `name:"api-listen" help:"With --public: where to listen for HTTP." placeholder:"HOST:PORT"`
	Listen    []string `name:"p2p-listen" help:"With --public: where each node listens." placeholder:"MULTIADDR"`
	Announce  []string `name:"p2p-announce" help:"With --public: where others reach each node." placeholder:"MULTIADDR"`
}

// public returns the options of a public testnet, and nil for a private one.
func (p publicFlags) public(k *kong.Context) (*testnet.Public, error) {
	if isGiven(k, "public") {
		return &testnet.Public{
			Host: p.Public, Port: p.Port, Proxies: p.Proxies,
			APIListen: p.APIListen, PeerListen: p.Listen, PeerAnnounce: p.Announce,
		}, nil
	}

	for _, name := range []string{"port", "proxy-trusted", "api-listen", "p2p-listen", "p2p-announce"} {
		if isGiven(k, name) {
			return nil, badInput("--%s is for a public testnet; add --public HOST", name)
		}
	}
	return nil, nil
}

// intents returns the number of generated intents. A public testnet has none unless a flag asks for traffic.
func (t testnetUpCmd) intents(k *kong.Context) int {
	if isGiven(k, "public") && !isGiven(k, "intents", "intents-file", "rate", "seed", "once") {
		return 0
	}
	return t.Intents
}

// isGiven reports whether the command line has one of some flags.
func isGiven(k *kong.Context, names ...string) bool {
	return slices.ContainsFunc(k.Path, func(p *kong.Path) bool {
		return p.Flag != nil && !p.Resolved && slices.Contains(names, p.Flag.Name)
	})
}
