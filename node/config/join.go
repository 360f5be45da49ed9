package config

import "net/url"

// Join has the lines that the status page shows under "Join". `paradox testnet up --public` sets them.
type Join struct {
	Node   string `koanf:"node" help:"The command that runs a node of this network, for the status page."`
	Akash  string `koanf:"akash" help:"The command that deploys such a node on Akash, for the status page."`
	Wallet string `koanf:"wallet" help:"The public wallet page, for the status page and for links under a path prefix."`
}

func (j *Join) check() []error {
	u, err := url.Parse(j.Wallet)
	if j.Wallet != "" && (err != nil || u.Host == "" || !oneOf(u.Scheme, "http", "https")) {
		return []error{&Error{"join.wallet", RedactURL(j.Wallet), "is not a valid http or https address",
			"Give the address of a wallet page, such as https://node.example.org/wallet."}}
	}
	return nil
}
