package testnet

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/standby"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

// This file has what a public testnet does differently.

const (
	// publicAccounts has room for some ten thousand wallets, and publicHistory for about ten thousand
	// settlements. Nodes get older events from their peers.
	publicAccounts = 32 << 20
	publicHistory  = 128 << 20

	// publicGift is less than a private gift, because SOL pays for the accounts that fill the chain.
	publicGift      = solana.LAMPORTS_PER_SOL
	publicGiftPause = 24 * time.Hour
	giftsPerAddress = 20

	// publicRate is a node's default, which the nodes of a private testnet lift. With publicHistorySize,
	// four nodes fit a small disk.
	publicRate        = "PARADOX_API_RATE=1000"
	publicHistorySize = "PARADOX_HISTORY_SIZE=1GiB"
)

// checkPublic reports flags with which a testnet cannot be public.
func (o *Options) checkPublic() error {
	switch {
	case o.Public == nil:
		return nil
	case o.LAN:
		return &OptionError{"--lan", "is part of --public", "leave one of the flags out"}
	case o.Chain != "" && o.Chain != Model:
		return errPublicChain
	}

	nodes := max(len(o.Public.PeerListen), len(o.Public.PeerAnnounce))
	_, err := o.Public.addresses(cmp.Or(nodes, o.Members, DefaultMembers))
	return err
}

var errPublicChain = &OptionError{"--public", "only the model of Solana has limits for strangers",
	"use a testnet with --chain localnet"}

// HostWeight returns the weight of each member of a new public testnet. Together they stay a quorum
// however many friends join, so that the host alone admits one, and an absent friend stops nothing.
func HostWeight(members int) uint16 { return uint16(2*(network.MaxMembers-members)/members + 1) }

// StandIn names the node that an admission runs while one of the host's members gains weight. Its home is beside
// theirs until it has left the committee.
const StandIn = "host-stand-in"

// warnOfStandIn names the remedy if the committee may have a member that no process runs.
func (r *running) warnOfStandIn() {
	if _, err := os.Stat(filepath.Join(r.home, nodeDir, StandIn)); err == nil {
		r.screen.say("warning: `paradox testnet admit` was interrupted, and the testnet may stand still until you run " +
			"it again with the same key")
	}
}

// planPublic gives a new public testnet its defaults, and takes the gateway's port.
func (r *running) planPublic(ctx context.Context) (err error) {
	if r.o.Public == nil {
		return nil
	}

	var nodes int
	if s := r.settings; s != nil && s.Founded {
		nodes = len(s.Nodes)
		if s.Chain != Model {
			return errPublicChain
		}
	} else {
		r.o.Observers = max(r.o.Observers, 0)
		r.o.Pace = cmp.Or(r.o.Pace, Alpenglow) // Slots of 40 ms are too quick for nodes across the internet.
		nodes = cmp.Or(r.o.Members, DefaultMembers) + r.o.Observers
		if r.o.Window == 0 {
			r.screen.say("warning: %s", NoWindow)
		}
	}

	for _, name := range walletNames() { // Kubernetes opens a volume to a group at each start.
		_ = os.Chmod(filepath.Join(r.home, walletDir, name+".json"), 0o600) // Reading the key reports a fault.
	}

	addresses, err := r.o.Public.addresses(nodes)
	if err != nil {
		return err
	}

	r.gateway, err = newGateway(ctx, addresses)
	return err
}

// chainConfig returns the configuration of the model of Solana.
func (r *running) chainConfig(dir string) localnet.Config {
	c := r.settings.Pace.chainConfig(dir, r.settings.RPC)
	if r.gateway != nil {
		c.Bounds = localnet.Bounds{Accounts: publicAccounts, History: publicHistory}
	}
	return c
}

// limitFaucet returns the configuration of the faucet, with limits if strangers reach it.
func (r *running) limitFaucet(c faucet.Config) faucet.Config {
	if r.gateway != nil {
		c.Lamports = publicGift
		c.Every = publicGiftPause
		c.PerIP = giftsPerAddress
		c.Proxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	}

	own := r.o.Faucet
	c.Lamports = *cmp.Or(own.Lamports, &c.Lamports)
	c.Units = *cmp.Or(own.Units, &c.Units)
	c.Every = *cmp.Or(own.Every, &c.Every)
	c.PerIP = *cmp.Or(own.PerIP, &c.PerIP)
	return c
}

// joinLines returns the commands that run a node of the testnet here and on Akash, and the wallet's page.
func (r *running) joinLines() (node, akash, wallet string) {
	address := r.gateway.url
	if strings.Contains(address, "[") { // Shells expand the brackets of an IPv6 address.
		address = `"` + address + `"`
	}

	flags := fmt.Sprintf("--network %s --hash %s", address, r.file.Hash())
	return "paradox run --init " + flags,
		"paradox akash sdl --no-ip --image REGISTRY/NAME:TAG " + flags + " > node.yaml && paradox akash deploy node.yaml",
		r.gateway.url + "/wallet"
}

// publicEnvironment returns the settings of a node of a public testnet, and nil for a private one.
// The nodes go on reaching each other on the loopback, since not every router lets a machine dial its
// own public address.
func (r *running) publicEnvironment(n int) []string {
	if r.gateway == nil {
		return nil
	}

	record := &r.settings.Nodes[n]
	listen := []string{tcpAddress("127.0.0.1", record.P2P), r.gateway.peers[n], record.webSocket()}
	announce := r.gateway.announce[n]
	if n == 0 { // The gateway leads to this node's API.
		listen = slices.Compact(append(listen, record.apiWebSocket()))
		announce += "," + strings.Join(r.gateway.webSockets(), ",")
	}

	node, akash, wallet := r.joinLines()
	return []string{
		trustLauncher, publicRate, publicHistorySize,
		"PARADOX_P2P_LISTEN=" + strings.Join(listen, ","),
		"PARADOX_P2P_ANNOUNCE=" + announce,
		"PARADOX_JOIN_NODE=" + node, "PARADOX_JOIN_AKASH=" + akash, "PARADOX_JOIN_WALLET=" + wallet,
	}
}

// publicFile returns the handler of the network file with the public addresses and the current amendments.
func (r *running) publicFile() (http.HandlerFunc, error) {
	file := *r.file
	file.RPC = []string{r.gateway.url + rpcPath}
	file.Bootstrap = nil

	for n := range r.settings.members() {
		file.Bootstrap = append(file.Bootstrap, r.gateway.announce[n]+"/p2p/"+r.settings.Nodes[n].Peer)
	}

	for _, address := range r.gateway.webSockets() {
		file.Bootstrap = append(file.Bootstrap, address+"/p2p/"+r.settings.Nodes[0].Peer)
	}

	if err := file.Validate(); err != nil {
		return nil, fmt.Errorf("--public: %w", err)
	}

	node := r.settings.Nodes[0].API
	restored := r.settings.Restored.ID
	return func(w http.ResponseWriter, request *http.Request) {
		amended, err := r.amendedFor(request, node, &file)
		if err != nil {
			http.Error(w, "the testnet's network file cannot be read", http.StatusServiceUnavailable)
			return
		}

		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Access-Control-Allow-Origin", "*")
		w.Header().Set(setup.RestoredHeader, restored)
		_, _ = w.Write(amended.JSON()) // The client has gone if this fails.
	}, nil
}

// announceRestore serves only the network file for a moment, at the first public start after a restore. Friends'
// nodes then drop the heights that the backup lacks, before they can pass them to the testnet's own nodes.
func (r *running) announceRestore(ctx context.Context) error {
	if r.gateway == nil || !r.settings.Restored.Unannounced {
		return nil
	}

	file, err := r.publicFile()
	if err != nil {
		return err
	}

	why := standby.Reason{Detail: "the testnet has been restored from a backup", Remedy: "It starts in some seconds."}
	mux := standby.Handler(func() standby.Reason { return why })
	mux.Handle("GET "+filePath, file)

	stop := standby.Serve(r.gateway.listener, mux)
	defer stop()

	r.screen.say("%s; waiting for the nodes of friends to notice", why.Detail)
	if err := backoff.Sleep(ctx, 2*setup.HostPoll); err != nil {
		return err
	}

	r.settings.Restored.Unannounced = false
	return r.settings.save(r.home)
}

// openToPublic lets strangers in, and prints how they join.
func (r *running) openToPublic() error {
	if r.gateway == nil {
		return nil
	}

	file, err := r.publicFile()
	if err != nil {
		return err
	}

	model, ok := r.chain.(*localnet.Server)
	if !ok {
		return errPublicChain
	}

	box := &requestBox{home: r.home, network: r.file.Hash(), proxies: r.gateway.proxies, now: r.o.Now, say: r.screen.say}
	r.gateway.serve(r.settings.Nodes[0].API, file, model.PublicHandler(r.gateway.proxies, r.o.Now), box)

	_, port, _ := net.SplitHostPort(r.gateway.listener.Addr().String())
	node, akash, wallet := r.joinLines()
	r.screen.say("the testnet is public at %s; in the firewall, open the TCP ports %s for HTTP and %s for peers",
		r.gateway.url, port, strings.Join(r.gateway.peerPorts, ", "))
	r.screen.say("others join with one of these lines:\n  node    %s\n  Akash   %s\n  wallet  %s", node, akash, wallet)
	r.screen.say("for Akash, they first upload an image of their own: make push IMAGE=REGISTRY/NAME:TAG")
	if r.o.Home == "" {
		r.screen.say("without --home, the network ends with this command, and their nodes cannot go on")
	}
	return nil
}
