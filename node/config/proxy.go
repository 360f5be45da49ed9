package config

import (
	"net/url"

	"github.com/phantom-paradox/paradox/internal/forwarded"
)

// Proxy has the settings for reverse proxies in front of the HTTP API.
type Proxy struct {
	Trusted []string `koanf:"trusted" placeholder:"IP" help:"Addresses or ranges of your reverse proxies."`
}

func (p *Proxy) check() []error {
	if _, err := forwarded.Parse(p.Trusted); err != nil {
		return []error{&Error{Field: "proxy.trusted", Problem: err.Error(),
			Remedy: "Name the addresses from which your proxies connect to this node."}}
	}
	return nil
}

func (a *API) checkFaucet() []error {
	u, err := url.Parse(a.Faucet)
	if a.Faucet != "" && (err != nil || u.Host == "" || u.User != nil || !oneOf(u.Scheme, "http", "https")) {
		return []error{&Error{"api.faucet", RedactURL(a.Faucet), "is not a valid http or https address",
			"Give the address that paradox testnet faucet prints, such as http://127.0.0.1:8099."}}
	}
	return nil
}
