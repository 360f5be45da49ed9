package cli

import (
	"net"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
)

const (
	// addressFile has the api.listen of a home's running node, if a flag or a variable has set that. Writing it to
	// config.toml instead would open the API at that address in every later run.
	addressFile = "api.address"
	// maxAddressFile is enough for a DNS name and a port.
	maxAddressFile = 512
)

// overridesListen reports whether a flag or a variable sets api.listen.
func overridesListen(c *config.Loaded) bool {
	origin := c.Origin["api.listen"]
	return origin != config.FromDefault && origin != config.FromFile
}

// publishAddress tells the home's other commands where its node listens, until withdraw is called. The node must have
// opened its data, so that a second process on the same home never gets this far.
func publishAddress(c *config.Loaded, parts *node.Config) (withdraw func()) {
	path := filepath.Join(c.Home, addressFile)
	withdraw = func() { _ = atomicfile.Clear(path) } // There is usually none.

	if !overridesListen(c) {
		withdraw() // A node that was killed may have left one.
	} else if err := atomicfile.Write(path, []byte(c.API.Listen), 0o600); err != nil {
		parts.Logger.Warn("other commands need --node to find this node", "error", err)
	}

	return withdraw
}

// ownAddress returns where the API of the home's node listens.
func ownAddress(c *config.Loaded) string {
	published, _ := bounded.ReadFile(filepath.Join(c.Home, addressFile), maxAddressFile)
	if _, _, err := net.SplitHostPort(string(published)); err != nil || overridesListen(c) {
		return c.API.Listen
	}

	return string(published)
}
