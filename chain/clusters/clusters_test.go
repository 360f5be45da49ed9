package clusters

import "testing"

func TestOnlyEndpointsWithoutRoomForAKeyAreKeyless(t *testing.T) {
	for endpoint, want := range map[string]bool{
		"http://127.0.0.1:8899":                     true,
		"http://[::1]:8899/":                        true,
		"http://localhost:8899":                     true,
		"http://203.0.113.7:8899":                   true,
		"https://api.devnet.solana.com":             true,
		"https://api.devnet.solana.com/?api-key=k":  false,
		"https://api.devnet.solana.com.example.org": false,
		"https://k.rpc.example.org":                 false,
		"http://127.0.0.1:8899/k":                   false,
		"http://127.0.0.1:8899?k":                   false,
		"http://127.0.0.1:8899#k":                   false,
		"http://k@127.0.0.1:8899":                   false,
		"http://%":                                  false,
	} {
		if got := len(Keyless([]string{endpoint})) == 1; got != want {
			t.Errorf("%s: got keyless %v, want %v", endpoint, got, want)
		}
	}
}
