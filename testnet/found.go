package testnet

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

// The parameters of every testnet.
const (
	traderCount = 20
	feeBps      = 10
	settlerBps  = 5_000 // of the fees
	networkName = "testnet-local"
)

type coin struct {
	symbol    string
	decimals  uint8
	token2022 bool
}

// coins are the two mints: one to price in, of the classic Token program, and one to trade, of Token-2022.
func coins() []coin {
	return []coin{{symbol: "TUSD", decimals: 6}, {symbol: "GEM", token2022: true}}
}

// maxAge is how long intents may live: an hour, asks a week, sessions a month.
func maxAge() intent.MaxAge { return intent.MaxAge{Default: 3600, Ask: 7 * 86400, Session: 30 * 86400} }

// removeUnfinished deletes what an interrupted founding has left of a part of a home. A founding makes no link.
func removeUnfinished(path string) error {
	if symlink.Is(path) {
		return &OptionError{
			Flag: "--home", Problem: path + " is a link, in a home without a testnet",
			Remedy: "take an empty directory, and link its parts afterwards",
		}
	}

	return os.RemoveAll(path)
}

// prepare makes the directories and chooses names, keys and ports. It starts nothing.
func prepare(ctx context.Context, home string, chain Chain, members, observers int) (*settings, error) {
	for _, dir := range []string{chainDir, walletDir, nodeDir, clientDir, networkFile, logDir} {
		if err := removeUnfinished(filepath.Join(home, dir)); err != nil {
			return nil, fmt.Errorf("clearing an unfinished founding: %w", err)
		}
	}
	ports, err := FreePorts(ctx, 1+3*(members+observers))
	if err != nil {
		return nil, err
	}
	s := &settings{Version: settingsVersion, Chain: chain, RPC: loopback(ports[0]), Traders: traderCount}
	if _, err := rand.Read(s.Secret[:]); err != nil {
		return nil, fmt.Errorf("drawing the wallets' secret: %w", err)
	}

	for n := range members + observers {
		r := nodeRecord{Name: "member" + strconv.Itoa(n+1), Member: true, API: loopback(ports[1+3*n]), P2P: ports[2+3*n], WebSocket: ports[3+3*n]}
		if n >= members {
			r.Name, r.Member = "observer"+strconv.Itoa(n-members+1), false
		}
		s.Nodes = append(s.Nodes, r)
	}
	for _, dir := range []string{walletDir, logDir} {
		if err := os.MkdirAll(filepath.Join(home, dir), 0o700); err != nil {
			return nil, fmt.Errorf("making directories: %w", err)
		}
	}
	return s, s.save(home)
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// makeKeys gives every node its keys and the testnet the keys of its mints and purse.
func makeKeys(home string, s *settings) (members []network.Member, wallets map[string]ed25519.PrivateKey, err error) {
	for n := range s.Nodes {
		r := &s.Nodes[n]
		k, err := keys.Create(filepath.Join(home, nodeDir, r.Name, "keys"))
		if err != nil {
			return nil, nil, err
		}
		pub, err := k.Public()
		if err != nil {
			return nil, nil, err
		}
		r.Peer = pub.Peer
		if r.Member {
			members = append(members, network.Member{Name: r.Name, Key: pub.Member, VRF: pub.VRF, Weight: 1})
		}
	}

	wallets = map[string]ed25519.PrivateKey{}
	for _, name := range walletNames() {
		_, k, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			return nil, nil, fmt.Errorf("making the key of %s: %w", name, err)
		}
		if err := keys.WriteSolana(filepath.Join(home, walletDir, name+".json"), k); err != nil {
			return nil, nil, err
		}
		wallets[name] = k
	}
	return members, wallets, nil
}

// walletNames returns the names of the testnet's own keys: a payer, the owner of fees, and one per mint.
func walletNames() []string {
	out := []string{"payer", "fees"}
	for _, m := range coins() {
		out = append(out, "mint-"+strings.ToLower(m.symbol))
	}
	return out
}

func loadWallets(home string) (map[string]ed25519.PrivateKey, error) {
	out := map[string]ed25519.PrivateKey{}
	for _, name := range walletNames() {
		k, err := keys.LoadSolana(filepath.Join(home, walletDir, name+".json"), nil)
		if err != nil {
			return nil, err
		}
		out[name] = k
	}
	return out, nil
}

func keyOf(k ed25519.PrivateKey) intent.Key {
	return intent.Key(k[ed25519.PrivateKeySize-ed25519.PublicKeySize:])
}

// makeNetwork writes the network file and each node's configuration.
func makeNetwork(home string, s *settings, members []network.Member, wallets map[string]ed25519.PrivateKey, g ground, now time.Time) (*network.File, error) {
	f := &network.File{
		Version: cmp.Or(s.networkVersion, network.Version), Name: cmp.Or(s.name, networkName),
		ProgramID: g.program, CodeHash: g.code, Cluster: g.cluster,
		Members:       members,
		WithdrawDelay: network.LocalWithdrawDelay, DropTime: network.LocalDropTime, Gap: g.gap,
		FeeOwner: keyOf(wallets["fees"]), FeeBps: feeBps,
		MaxAge: maxAge(),
		Time:   now.Unix(), Params: s.params(g.pace),
		RPC: []string{"http://" + s.RPC},
	}
	f.Params.SettlerBps = settlerBps

	for _, m := range coins() {
		f.Mints = append(f.Mints, intent.Mint{Mint: keyOf(wallets["mint-"+strings.ToLower(m.symbol)]), Symbol: m.symbol, Decimals: m.decimals, Token2022: m.token2022})
	}
	for n := range s.Nodes {
		if s.Nodes[n].Member {
			f.Bootstrap = append(f.Bootstrap, s.Nodes[n].addr())
		}
	}
	f.Bootstrap = append(f.Bootstrap, s.missingWebSockets(f)...)

	setWindow(f, s.window)
	if s.delay > 0 {
		f.WithdrawDelay = s.delay
	}
	if s.drop > 0 {
		f.DropTime = s.drop
	}
	if err := f.Validate(); err != nil {
		return nil, fmt.Errorf("the testnet's network file: %w", err)
	}

	path := filepath.Join(home, networkFile)
	if err := os.WriteFile(path, f.JSON(), 0o600); err != nil {
		return nil, fmt.Errorf("writing the network file: %w", err)
	}
	errs := []error{writeClient(home, path, &s.Nodes[0])}
	for n := range s.Nodes {
		errs = append(errs, writeConfig(home, path, &s.Nodes[n]))
	}
	return f, errors.Join(errs...)
}

// historySize bounds the history of each node, which is of play money.
const historySize = "6GiB"

// writeConfig writes a node's config.toml, with the settings that an operator would write by hand.
func writeConfig(home, networkPath string, r *nodeRecord) error {
	text := fmt.Sprintf(`network = %q

[api]
listen = %q
rate = 100000

[p2p]
listen = ["/ip4/127.0.0.1/tcp/%d", "/ip4/127.0.0.1/udp/%d/quic-v1", "/ip4/127.0.0.1/tcp/%d/ws"]
public = false
wallets = true

[clock]
ntp = []

[history]
size = %q
`, networkPath, r.API, r.P2P, r.P2P, r.WebSocket, historySize)
	path := filepath.Join(home, nodeDir, r.Name, "config.toml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return fmt.Errorf("writing the configuration of %s: %w", r.Name, err)
	}
	return nil
}

// writeClient writes a home for wallets, in which commands that sign find the network file and the node's address.
func writeClient(home, networkPath string, r *nodeRecord) error {
	dir := filepath.Join(home, clientDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("making the wallets' home: %w", err)
	}
	text := fmt.Sprintf("network = %q\n\n[api]\nlisten = %q\n", networkPath, r.API)
	if err := os.WriteFile(filepath.Join(dir, "config.toml"), []byte(text), 0o600); err != nil {
		return fmt.Errorf("writing the wallets' configuration: %w", err)
	}
	return nil
}
