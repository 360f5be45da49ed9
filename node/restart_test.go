package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
)

func TestAnApprovalNeedsTheFilesThatARestartReads(t *testing.T) {
	dir := t.TempDir()
	good, bad, gone := filepath.Join(dir, "good"), filepath.Join(dir, "bad"), filepath.Join(dir, "gone")

	for path, text := range map[string]string{good: "whsec_" + strings.Repeat("A", 32), bad: "not base64"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	hook := func(path string) config.Config {
		return config.Config{Webhook: config.Webhook{URL: "http://127.0.0.1/", Secret: "file:" + path}}
	}

	if err := checkFiles(new(hook(good))); err != nil {
		t.Errorf("with the secret in place: got %v, want no error", err)
	}

	for want, settings := range map[string]config.Config{
		"cannot be read":  hook(gone),
		"is not whsec_":   hook(bad),
		"ipfs.pinata_jwt": {IPFS: config.IPFS{PinataJWT: "file:" + gone}},
		"p2p.tls_cert":    {P2P: config.P2P{TLSCert: gone, TLSKey: gone}},
	} {
		if err := checkFiles(&settings); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
