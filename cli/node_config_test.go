package cli

import (
	"strings"
	"testing"
)

func TestConfigGetPrintsOneValueAndNoSecret(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.env = []string{
		"PARADOX_API_LISTEN=127.0.0.1:9123",
		"PARADOX_CLOCK_NTP=a.example,b.example",
		"PARADOX_CHAIN_RPC=https://rpc.example/?api-key=hunter2",
		"PARADOX_AKASH_KEY=hunter2",
	}

	for key, want := range map[string]string{"api.listen": "127.0.0.1:9123\n", "clock.ntp": "a.example\nb.example\n"} {
		if got := s.expect(0, "", "config", "get", key); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}

	for _, key := range []string{"chain.rpc", "akash.key"} {
		if got := s.expect(0, "", "config", "get", key); strings.TrimSpace(got) == "" || strings.Contains(got, "hunter2") {
			t.Errorf("%s: got %q, want the value without its secret", key, got)
		}
	}

	s.expect(2, "is not a setting", "config", "get", "api.speed")
}
