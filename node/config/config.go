// Package config has the settings of a node in one struct. Each field is documented once, in its tag, from which the command line, the
// environment, config.toml and the output of `paradox config` are made.
//
// Parameters that all nodes of a network must agree on are in the network file, never here. The package opens no socket and reads no key.
package config

import (
	"fmt"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
)

// Config has all settings of a node. Load fills it; Check returns its faults.
//
// Tags: koanf is the name in config.toml, help the one description, default the value that applies where no source sets one, legacy
// an environment name of the service that Paradox replaces, redact what `paradox config` hides.
type Config struct {
	Home string `koanf:"home" help:"Directory of the node's keys, configuration and data; kept 0700." placeholder:"DIR"`

	Network string `koanf:"network" redact:"network" help:"The network file, or a node's address." placeholder:"FILE|URL"`

	Hash string `koanf:"hash" help:"The hash that the network file must have." placeholder:"HASH"`

	//nolint:lll // A tag cannot be wrapped.
	RemoteNode string `koanf:"remote_node" kong:"-" redact:"url" help:"The node that commands for wallets and records ask while this home's own node is not running." placeholder:"URL"`

	PassphraseFile string `koanf:"passphrase_file" help:"File whose first line opens keys that are sealed with a passphrase; /dev/fd/3 for an open descriptor. Without it a terminal is asked." placeholder:"FILE"`

	Log Log `koanf:"log" embed:"" prefix:"log-"`
	API API `koanf:"api" embed:"" prefix:"api-"`

	Catalogues Catalogues `koanf:"api" embed:"" prefix:"api-"`

	Admin Admin `koanf:"admin" embed:"" prefix:"admin-"`
	P2P   P2P   `koanf:"p2p" embed:"" prefix:"p2p-"`
	Chain Chain `koanf:"chain" embed:"" prefix:"chain-"`
	IPFS  IPFS  `koanf:"ipfs" embed:"" prefix:"ipfs-"`
	Clock Clock `koanf:"clock" embed:"" prefix:"clock-"`
	Proxy Proxy `koanf:"proxy" embed:"" prefix:"proxy-"`

	History History `koanf:"history" embed:"" prefix:"history-"`

	State State `koanf:"state" embed:"" prefix:"state-"`

	Pool Pool `koanf:"pool" embed:"" prefix:"pool-"`

	Committee Committee `koanf:"committee" embed:"" prefix:"committee-"`

	Webhook Webhook `koanf:"webhook" embed:"" prefix:"webhook-"`

	Join Join `koanf:"join" kong:"-"`

	Sentry Sentry `koanf:"sentry" kong:"-"`

	Akash Akash `koanf:"akash" kong:"-"`

	Expect Expect `koanf:"expect" kong:"-"`
}

// Log has the settings of the node's log.
type Log struct {
	Level  string `koanf:"level" default:"info" help:"The least severe level that is logged: debug, info, warn, error."`
	Format string `koanf:"format" default:"text" help:"text for people, json for machines."`
}

// API has the settings of the HTTP server for wallets and people.
type API struct {
	Listen string `koanf:"listen" default:"127.0.0.1:8080" help:"Address of the HTTP API and the status page." placeholder:"HOST:PORT"`
	Rate   int    `koanf:"rate" default:"1000" help:"Intents a second that this node takes in over HTTP, all clients together."`
	Faucet string `koanf:"faucet" placeholder:"URL" help:"A test network's faucet, for test money in the wallet page."`
}

// Admin has the settings of the operator's own listener.
type Admin struct {
	Operators []string `koanf:"operators" help:"Solana keys that may operate this node over the HTTP API, once they have signed in; with none, no key may." placeholder:"KEY"`

	Domains []string `koanf:"domains" help:"Host names at which operators reach the HTTP API, besides localhost; a sign-in at any other is refused." placeholder:"HOST"`

	Listen string `koanf:"listen" help:"Address of profiling and metrics for the operator alone; empty: none." placeholder:"HOST:PORT"`
}

// OperatorKeys returns the keys of Operators.
func (a *Admin) OperatorKeys() ([]intent.Key, error) {
	var keys []intent.Key
	for _, text := range a.Operators {
		k, err := intent.ParseKey(text)
		if err != nil {
			return nil, fmt.Errorf("admin.operators: %w", err)
		}
		keys = append(keys, k)
	}
	return keys, nil
}

// P2P has the settings of the connections to peers.
type P2P struct {
	Listen          []string `koanf:"listen" default:"/ip4/0.0.0.0/tcp/4001,/ip4/0.0.0.0/udp/4001/quic-v1,/ip4/0.0.0.0/udp/4001/quic-v1/webtransport" help:"Multiaddrs to listen on: TCP, QUIC, WebTransport (/quic-v1/webtransport), WebRTC (/webrtc-direct), WebSocket (/ws), and secure WebSocket (/wss), which needs p2p.tls_cert." placeholder:"MULTIADDR"`
	Announce        []string `koanf:"announce" help:"Multiaddrs to tell others instead of what the node sees of itself: behind NAT or a lease with ports of its own." placeholder:"MULTIADDR"`
	Bootstrap       []string `koanf:"bootstrap" help:"Peers to dial first, besides those of the network file; each ends in /p2p/ID. /dnsaddr/DOMAIN stands for the peers that a domain names." placeholder:"MULTIADDR"`
	TLSCert         string   `koanf:"tls_cert" help:"File with the certificate chain, PEM, of /wss listeners, which browsers need; it is read again when it changes." placeholder:"FILE"`
	TLSKey          string   `koanf:"tls_key" help:"File with the certificate's key, PEM." placeholder:"FILE"`
	ConnsPerAddress int      `koanf:"conns_per_address" default:"64" help:"Inbound connections from one IPv4 address or IPv6 /64; members have places of their own beside these. Raise it where many nodes share an address, behind NAT or a provider's proxy." placeholder:"N"`

	OnePort bool `koanf:"one_port" help:"Also take peers' WebSockets at api.listen, as if p2p.listen named it."`
	Wallets bool `koanf:"wallets" negatable:"" help:"Serve the wallets' part of the API to peers."`

	AutoTLS bool `koanf:"autotls" name:"autotls" default:"true" negatable:"" help:"Get a certificate for browsers."`

	MDNS   bool `koanf:"mdns" help:"Find nodes of the same network on the local one by multicast DNS, and be found by them. All machines there see that a node runs, and at which address."`
	Public bool `koanf:"public" default:"true" negatable:"" help:"Map ports at the router, find out whether others can reach this node, and relay; off for a network on one machine."`
}

// Chain has the settings of the access to Solana.
type Chain struct {
	RPC    []string `koanf:"rpc" legacy:"SOLANA_RPC_URL" redact:"url" help:"Solana JSON-RPC endpoints, the preferred one first, instead of those of the network file. With two or more an event counts when two agree." placeholder:"URL"`
	Reads  int      `koanf:"reads" default:"50" help:"Transactions a second that are read from each endpoint at most, behind the first 512. Raise it where your endpoints allow more: anyone can name the vault in transactions, and its events wait behind them." placeholder:"N"`
	Submit bool     `koanf:"submit" default:"true" negatable:"" legacy:"ENABLE_ONCHAIN_SETTLEMENT" help:"Submit settlements; without it a member votes and leaves submitting, and its fees, to the others."`

	//nolint:lll // A tag cannot be wrapped.
	MaxPrice int `koanf:"max_price" default:"1000000" help:"Highest priority price of a settlement's transactions, in micro-lamports per compute unit." placeholder:"N"`
	//nolint:lll // A tag cannot be wrapped.
	RescuePrice int `koanf:"rescue_price" default:"100000000" help:"On a network with a window, what chain.max_price rises to as a void of confirmations nears, in micro-lamports per compute unit. A value below chain.max_price turns the rise off." placeholder:"N"`
}

// IPFS has the gateways for blocks that no peer has, and the remote pinning services.
type IPFS struct {
	Gateways []string `koanf:"gateways" redact:"url" help:"Trustless IPFS gateways to ask, in this order, for blocks that no peer has; every block is checked against its CID." placeholder:"URL"`

	Pinning       []string `koanf:"pinning" redact:"url" help:"Services of the IPFS Pinning Service API that are asked to keep the settled batches, for instance https://api.filebase.io/v1/ipfs; see docs/ipfs.md." placeholder:"URL"` //nolint:lll // A tag cannot be wrapped.
	PinningTokens []string `koanf:"pinning_tokens" kong:"-" redact:"secret" help:"Access tokens of the services of ipfs.pinning, in their order; each may be file:PATH, whose first line is the token."`
	PinataJWT     string   `koanf:"pinata_jwt" kong:"-" legacy:"PINATA_JWT" redact:"secret" help:"Token of a Pinata account, which adds https://api.pinata.cloud/psa to the services; pinning by CID needs a paid plan there. file:PATH reads the token from a file."` //nolint:lll // A tag cannot be wrapped.
}

// Clock has the time servers against which the node checks its clock.
type Clock struct {
	NTP []string `koanf:"ntp" default:"time.cloudflare.com,pool.ntp.org" help:"Time servers that are asked how far this machine's clock is off; it is never set. Empty: none is asked." placeholder:"HOST"`
}

// Sentry has the address to which errors are reported. It is a secret, so there is no flag for it.
type Sentry struct {
	DSN string `koanf:"dsn" legacy:"SENTRY_DSN" redact:"url" help:"Sentry project that errors and panics are reported to, without keys and addresses; empty: none."`
}

// Akash is the account that `paradox akash deploy` acts for. A node needs none of it.
type Akash struct {
	API     string `koanf:"api" default:"https://console-api.akash.network" help:"Akash's Console API, for paradox akash deploy, status, logs and close."`
	Key     string `koanf:"key" redact:"secret" help:"The Console account's API key. It spends the account's money: keep it where the node is not."`
	KeyFile string `koanf:"key_file" help:"File whose first line is the Console account's API key, where akash.key is not set."`
}

// Expect holds consensus values that the replaced service read from its environment. The network file decides them here;
// a node refuses to start where one of these contradicts it. Zero means not set.
type Expect struct {
	ProgramID   string `koanf:"program_id" legacy:"PROGRAM_ID" help:"The vault program the operator expects the network to name."`
	MinIntents  int    `koanf:"min_intents" legacy:"MIN_INTENTS_PER_BATCH" help:"The min_intents the operator expects the network to have."`
	MaxIntents  int    `koanf:"max_intents" legacy:"MAX_INTENTS_PER_BATCH" help:"The max_intents with which the operator expects the network to have been founded."` //nolint:lll // A tag cannot be wrapped.
	BatchWindow int    `koanf:"batch_window" legacy:"BATCH_WINDOW_SECONDS" help:"The tick, in seconds, the operator expects the network to have."`
}

// NetworkFile returns the path of the network file. One that was fetched is in the home.
func (c *Config) NetworkFile() string {
	if c.Network != "" && !IsURL(c.Network) {
		return c.Network
	}
	return filepath.Join(c.Home, "network.json")
}

// KeyDir returns the directory of the node's keys.
func (c *Config) KeyDir() string { return filepath.Join(c.Home, "keys") }

// CertificateDir returns the directory of the certificate for browsers that the node gets itself.
func (c *Config) CertificateDir() string { return filepath.Join(c.Home, "certificates") }

// DataDir returns the directory of the node's database.
func (c *Config) DataDir() string { return filepath.Join(c.Home, "data") }

// File returns the path of config.toml.
func (c *Config) File() string { return filepath.Join(c.Home, fileName) }
