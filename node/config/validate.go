package config

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
)

// An Error names a wrong field, its fault and the remedy.
type Error struct {
	Field, Value, Problem, Remedy string
}

// maxConnsPerAddress is as many connections as a host takes in all.
const maxConnsPerAddress = 384

// maxPrice is settle.HighestPrice, in micro-lamports per compute unit.
const maxPrice = 1_000_000_000

// maxReads is more than any endpoint grants.
const maxReads = 10_000

// maxShown is how many characters of a value an error shows.
const maxShown = 500

func (e *Error) Error() string {
	s := e.Field
	switch {
	case userfile.MayBeSecret(e.Value) && !strings.ContainsAny(e.Value, `/\`): // A path may have a long name in it.
		s += " = " + userfile.Quote(e.Value)
	case e.Value != "":
		s += " = " + fmt.Sprintf("%.*q", maxShown, e.Value)
	}
	return s + ": " + e.Problem + ". " + e.Remedy
}

// Hint returns the remedy, which the command line prints on a line of its own.
func (e *Error) Hint() usererr.Hint { return usererr.Hint{Text: e.Remedy} }

// Is reports whether target is the class of the error.
func (*Error) Is(target error) bool { return target == usererr.Input }

// Check returns all faults at once, as joined *Errors. It is not called Validate, because kong would call a method of that name before all
// sources are read.
func (c *Config) Check() error { return errors.Join(c.faults()...) }

func (c *Config) faults() []error {
	var errs []error
	bad := func(field, value, problem, remedy string) {
		errs = append(errs, &Error{field, value, problem, remedy})
	}

	if c.Home == "" {
		bad("home", "", "is empty", "Use --home DIR.")
	}
	if !oneOf(c.Log.Level, "debug", "info", "warn", "error") {
		bad("log.level", c.Log.Level, "is not a valid level", "Use debug, info, warn or error.")
	}
	if !oneOf(c.Log.Format, "text", "json") {
		bad("log.format", c.Log.Format, "is not a valid format", "Use text or json.")
	}

	for field, addr := range map[string]string{"api.listen": c.API.Listen, "admin.listen": c.Admin.Listen} {
		if addr == "" && field == "admin.listen" {
			continue
		}
		if err := listenAddr(addr); err != nil {
			bad(field, addr, "is not an address to listen on: "+err.Error(),
				"Use HOST:PORT, for instance 127.0.0.1:8080; port 0 takes a free one.")
		}
	}

	errs = append(errs, checkRange("api.rate", c.API.Rate), checkRange("expect.batch_window", c.Expect.BatchWindow),
		checkRange("expect.min_intents", c.Expect.MinIntents), checkRange("expect.max_intents", c.Expect.MaxIntents))
	errs = append(errs, c.checkSource()...)
	errs = append(errs, c.P2P.check()...)
	errs = append(errs, c.Chain.check()...)
	errs = append(errs, c.IPFS.check()...)
	errs = append(errs, c.History.check()...)
	errs = append(errs, c.State.check(), c.Committee.check(nil))
	errs = append(errs, c.Webhook.check()...)
	errs = append(errs, c.Proxy.check()...)
	errs = append(errs, c.API.checkFaucet()...)
	errs = append(errs, c.Catalogues.check()...)
	errs = append(errs, c.Join.check()...)
	for _, k := range c.Admin.Operators {
		if _, err := intent.ParseKey(k); err != nil {
			bad("admin.operators", k, "is not a valid key: "+err.Error(), "Give the key as Solana wallets show it.")
		}
	}

	for field, list := range map[string][]string{"ipfs.gateways": c.IPFS.Gateways, "sentry.dsn": {c.Sentry.DSN}} {
		for _, s := range list {
			if u, err := url.Parse(s); s != "" && (err != nil || u.Host == "" || !oneOf(u.Scheme, "http", "https")) {
				bad(field, RedactURL(s), "is not an http or https address", "Give the whole URL, for instance https://example.org.")
			}
		}
	}

	return errs
}

func (c *Chain) check() []error {
	var errs []error
	for _, s := range c.RPC {
		if u, err := url.Parse(s); err != nil || u.Host == "" || !oneOf(u.Scheme, "http", "https") {
			errs = append(errs, &Error{"chain.rpc", RedactURL(s), "is not an http or https address",
				"Give the endpoint's whole URL, for instance https://api.devnet.solana.com."})
		}
	}

	return append(errs, checkRange("chain.reads", c.Reads),
		checkRange("chain.max_price", c.MaxPrice), checkRange("chain.rescue_price", c.RescuePrice))
}

func (p *P2P) check() []error {
	var errs []error
	secure := slices.ContainsFunc(p.Listen, func(s string) bool {
		return strings.Contains(s, "/wss") || strings.Contains(s, "/tls/")
	})

	if secure && (p.TLSCert == "" || p.TLSKey == "") {
		errs = append(errs, &Error{"p2p.tls_cert", p.TLSCert, "and p2p.tls_key go together: a /wss address in p2p.listen needs both",
			"Give both files, such as those that certbot writes, or listen without /wss."})
	}

	errs = append(errs, checkRange("p2p.conns_per_address", p.ConnsPerAddress))
	if len(p.Listen) == 0 {
		errs = append(errs, &Error{"p2p.listen", "", "is empty",
			"Give at least one multiaddr, for instance /ip4/0.0.0.0/tcp/4001."})
	}

	for field, list := range map[string][]string{"p2p.listen": p.Listen, "p2p.announce": p.Announce} {
		for _, s := range list {
			if _, err := multiaddr.NewMultiaddr(s); err != nil {
				errs = append(errs, &Error{field, s, "is not a valid multiaddr: " + err.Error(),
					"Use for example /ip4/203.0.113.7/tcp/4001."})
			}
		}
	}

	return append(errs, CheckPeers("p2p.bootstrap", p.Bootstrap))
}

// CheckPeers returns the faults of addresses of peers, as joined *Errors. The field is the setting or the flag that has them.
func CheckPeers(field string, list []string) error {
	var errs []error
	for _, s := range list {
		m, err := multiaddr.NewMultiaddr(s)
		if err != nil {
			errs = append(errs, &Error{field, s, "is not a valid multiaddr: " + err.Error(),
				"Use for example /ip4/203.0.113.7/tcp/4001/p2p/ID, with the whole peer id."})
			continue
		}

		if len(m) == 1 && m[0].Protocol().Code == multiaddr.P_DNSADDR {
			continue // a domain, which names peers
		}
		if _, err := m.ValueForProtocol(multiaddr.P_P2P); err != nil {
			errs = append(errs, &Error{field, s, "does not say whose address it is", "End it in /p2p/ID; the peer's operator sees it in `paradox keys show`."})
		}
	}
	return errors.Join(errs...)
}

func listenAddr(s string) error {
	_, port, err := net.SplitHostPort(s)
	if err != nil {
		return err
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return fmt.Errorf("port %q is not 0 to 65535", port)
	}
	return nil
}

func oneOf(s string, list ...string) bool {
	for _, x := range list {
		if s == x {
			return true
		}
	}
	return false
}

// CheckNetwork returns an error if the network file contradicts the values that the operator's environment expects.
func (c *Config) CheckNetwork(f *network.File) error {
	errs := []error{c.checkHash(f), c.Committee.check(f)}
	check := func(field, name, expected, actual string) {
		if expected != actual {
			errs = append(errs, &Error{field, expected, fmt.Sprintf("the network file of %s says %s", f.Name, actual),
				"The network file decides; remove " + name + " from the environment, or join the network that has this value."})
		}
	}

	e := c.Expect
	if e.ProgramID != "" {
		check("expect.program_id", "PROGRAM_ID", e.ProgramID, f.ProgramID.String())
	}
	if e.MinIntents != 0 {
		check("expect.min_intents", "MIN_INTENTS_PER_BATCH", strconv.Itoa(e.MinIntents), strconv.Itoa(f.Params.MinIntents))
	}
	if e.MaxIntents != 0 {
		founded := f.Founding().Params.MaxIntents // An amendment must not keep a node from starting.
		check("expect.max_intents", "MAX_INTENTS_PER_BATCH", strconv.Itoa(e.MaxIntents), strconv.Itoa(founded))
	}

	if e.BatchWindow != 0 {
		window := time.Duration(e.BatchWindow) * time.Second
		check("expect.batch_window", "BATCH_WINDOW_SECONDS", window.String(), (time.Duration(f.Params.Tick) * time.Millisecond).String())
	}

	return errors.Join(errs...)
}
