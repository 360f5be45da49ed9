package rpc

import (
	"errors"
	"testing"
)

func TestAKeyThatAProviderRepeatsAloneIsHidden(t *testing.T) {
	const key, want = "0123456789abcdef", "v2 on solana: … is not valid"

	for _, rest := range []string{"/v2/" + key + "/", "?chain=solana&api-key=" + key} {
		got := Redact(errors.New("v2 on solana: "+key+" is not valid"), "https://rpc.invalid"+rest)
		if got.Error() != want {
			t.Errorf("%s: got %v, want %s", rest, got, want)
		}
	}
}
