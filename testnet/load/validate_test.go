package load

import (
	"crypto/ed25519"
	"math"
	"testing"
	"time"
)

func TestConfigsThatCannotRun(t *testing.T) {
	good := Config{Network: testFile(), Wallets: make([]ed25519.PrivateKey, 2), Nodes: []string{"http://127.0.0.1:1"}, Rate: 100, Duration: time.Second, List: 10, InFlight: 1}
	if err := good.Validate(); err != nil {
		t.Fatalf("a sound config: got %v, want no error", err)
	}

	bad := map[string]func(*Config){
		"one wallet":               func(c *Config) { c.Wallets = c.Wallets[:1] },
		"no node":                  func(c *Config) { c.Nodes = nil },
		"an empty list":            func(c *Config) { c.List = 0 },
		"more sales than intents":  func(c *Config) { c.Sales = 101 },
		"no request at once":       func(c *Config) { c.InFlight = 0 },
		"a rate below zero":        func(c *Config) { c.Rate = -1 },
		"a rate that is NaN":       func(c *Config) { c.Rate = math.NaN() },
		"an infinite rate":         func(c *Config) { c.Rate = math.Inf(1) },
		"less than one list":       func(c *Config) { c.Duration = time.Millisecond },
		"more than memory allows":  func(c *Config) { c.Rate = 2 * MaxIntents },
		"longer than intents last": func(c *Config) { c.Duration = 2 * time.Hour },
	}

	for name, change := range bad {
		c := good
		change(&c)
		if err := c.Validate(); err == nil {
			t.Errorf("%s: got no error, want one", name)
		}
	}
}
