//go:build linux

package netns

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
)

const (
	slotTime  = 40 * time.Millisecond
	chainPort = 8899 // the hub is this test's own: no port of it is taken
	nodePort  = 4001
	apiPort   = 8080
	lamports  = 1_000_000_000_000
	money     = 1_000_000 // of a payer: more than it can spend in a test
)

// A world is a committee, one member a host, and a chain in the hub that all of them reach whatever is cut.
type world struct {
	home    string
	plan    plan
	hosts   []*host
	file    *network.File
	clients []*client.Client
	payers  []ed25519.PrivateKey
	chain   *localnet.Server
}

func public(k ed25519.PrivateKey) intent.Key {
	return intent.Key(k[ed25519.PrivateKeySize-ed25519.PublicKeySize:])
}

func seeded(name string, n int) ed25519.PrivateKey {
	seed := intent.Hash{byte(n + 1)}
	copy(seed[1:], name)
	return ed25519.NewKeyFromSeed(seed[:])
}

// A plan is what differs between networks.
type plan struct {
	members  int
	payers   int
	public   bool                              // the nodes are on the internet, and have addresses of both versions of IP
	announce func(w *world, node int) []string // returns where others find a node; nil: at its host's own addresses

	// window is that of the network, or 0.
	window time.Duration
}

// found makes hosts, keys, chain, vault and funded wallets, and starts the nodes.
func found(t *testing.T, p plan) *world {
	t.Helper()
	needHosts(t)

	w := &world{home: t.TempDir(), plan: p, hosts: newHosts(t, p.members, p.public)}
	var err error
	w.chain, err = localnet.Start(t.Context(), localnet.Config{Listen: fmt.Sprintf(":%d", chainPort), SlotTime: slotTime, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := w.chain.Close(); err != nil {
			t.Error(err)
		}
	})
	f := &network.File{Version: network.Version, Name: "hosts", ProgramID: intent.Key(localnet.DefaultVaultProgram()), CodeHash: intent.Hash(localnet.CodeHash()),
		Cluster: intent.Hash(w.chain.GenesisHash()), WithdrawDelay: network.LocalWithdrawDelay, DropTime: network.LocalDropTime, Gap: network.LocalGap,
		FeeOwner: public(seeded("fees", 0)), FeeBps: 10, MaxAge: intent.MaxAge{Default: 3600, Ask: 7 * 86400, Session: 30 * 86400},
		Mints: []intent.Mint{{Mint: public(seeded("mint", 0)), Symbol: "TUSD", Decimals: 6}},
		Time:  time.Now().Unix(), Params: network.LocalParams(), RPC: []string{fmt.Sprintf("http://%s:%d", hubAddr, chainPort)}}

	if p.window > 0 {
		f.Params.SetWindow(p.window, p.members)
	}

	w.file = f
	var feePayers []solana.PublicKey
	for i, h := range w.hosts {
		k, err := keys.Create(filepath.Join(w.node(i), "keys"))
		if err != nil {
			t.Fatal(err)
		}

		pub, err := k.Public()
		if err != nil {
			t.Fatal(err)
		}
		if err := records.InitVoteLog(filepath.Join(w.node(i), "data"), public(k.Member)); err != nil {
			t.Fatal(err)
		}
		f.Members = append(f.Members, network.Member{Name: h.name, Key: pub.Member, VRF: pub.VRF, Weight: 1})
		for _, a := range h.listens() {
			f.Bootstrap = append(f.Bootstrap, a+"/p2p/"+pub.Peer)
		}
		feePayers = append(feePayers, solana.PublicKey(public(k.FeePayer)))
	}

	if p.announce != nil {
		f.Bootstrap = nil
		for i := range w.hosts {
			for _, a := range p.announce(w, i) {
				f.Bootstrap = append(f.Bootstrap, a+"/p2p/"+w.peer(t, i))
			}
		}
	}
	if err := f.Validate(); err != nil {
		t.Fatal(err)
	}
	w.fund(t, feePayers)
	w.up(t)
	return w
}

func (w *world) node(i int) string { return filepath.Join(w.home, w.hosts[i].name) }

func (w *world) peer(t *testing.T, i int) string {
	t.Helper()
	k, err := keys.Load(filepath.Join(w.node(i), "keys"), nil)
	if err != nil {
		t.Fatal(err)
	}
	pub, err := k.Public()
	if err != nil {
		t.Fatal(err)
	}
	return pub.Peer
}

// fund founds the vault and gives every payer an entry with money in it, by signed transactions as a user would.
func (w *world) fund(t *testing.T, feePayers []solana.PublicKey) {
	t.Helper()
	ctx, payer, mint := t.Context(), solana.PrivateKey(seeded("payer", 0)), solana.PrivateKey(seeded("mint", 0))
	conn := rpc.New(w.file.RPC[0])
	defer conn.Close()
	bank := wallet.New(wallet.Config{SignAgain: true, RPC: conn, Addresses: chain.Addresses(w.file)})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	must(bank.Airdrop(ctx, lamports, append(slices.Clone(feePayers), payer.PublicKey())...))
	must(bank.CreateMintBy(ctx, payer, mint, w.file.Mints[0].Decimals))
	must(bank.CreateVaultBy(ctx, payer, chain.Founding(w.file)))
	must(bank.AddPurseBy(ctx, payer, w.file.Mints[0].Mint))
	owners := []intent.Key{w.file.FeeOwner}
	for n := range w.plan.payers {
		w.payers = append(w.payers, seeded("wallet", n))
		owners = append(owners, public(w.payers[n]))
	}

	numbers, err := bank.OpenEntriesBy(ctx, payer, w.file.Mints[0].Mint, owners)
	must(err)
	var grants []wallet.Grant
	var deposits []wallet.EntryAmount
	for _, k := range w.payers {
		grants = append(grants, wallet.Grant{Owner: solana.PublicKey(public(k)), Amount: money})
		deposits = append(deposits, wallet.EntryAmount{Owner: solana.PrivateKey(k), Entry: numbers[public(k)], Amount: money})
	}
	must(bank.Mint(ctx, payer, w.file.Mints[0].Mint, grants))
	must(bank.Deposit(ctx, payer, w.file.Mints[0].Mint, deposits))
}

// up writes what an operator would, and starts the nodes.
func (w *world) up(t *testing.T) {
	t.Helper()
	if err := os.WriteFile(w.filePath(), w.file.JSON(), 0o600); err != nil {
		t.Fatal(err)
	}
	for i, h := range w.hosts {
		told := []string{}
		if w.plan.announce != nil {
			told = w.plan.announce(w, i)
		}

		text := fmt.Sprintf("network = %q\n\n[clock]\nntp = []\n\n[api]\nlisten = %q\n\n"+
			"[p2p]\nlisten = %s\nannounce = %s\npublic = %v\n",
			w.filePath(), h.api(), list(t, h.listens()), list(t, told), w.plan.public)
		if err := os.WriteFile(filepath.Join(w.node(i), "config.toml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		w.run(t, i)
	}
}

func (w *world) filePath() string { return filepath.Join(w.home, "network.json") }

// list writes a list of strings, which looks the same in TOML as in JSON.
func list(t *testing.T, texts []string) string {
	t.Helper()
	b, err := json.Marshal(texts)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// join makes a home on a further host as an operator would, with nothing but the network file, and starts its node with these flags.
func (w *world) join(t *testing.T, h *host, flags ...string) {
	t.Helper()
	w.hosts = append(w.hosts, h)
	i := len(w.hosts) - 1
	h.run(t, "", os.Getenv(binaryEnv), "init", "--home", w.node(i), "--network", w.filePath())
	w.run(t, i, append([]string{"--api-listen", h.api()}, flags...)...)
}

// run starts a host's node, and keeps a client of it.
func (w *world) run(t *testing.T, i int, flags ...string) {
	t.Helper()
	log := w.node(i) + ".log"
	w.hosts[i].start(t, log, append([]string{"run", "--home", w.node(i)}, flags...)...)
	t.Cleanup(func() { showTail(t, log) })
	c, err := client.New("http://" + w.hosts[i].api())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	w.clients = append(w.clients, c)
}
