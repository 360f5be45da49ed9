package overview

import (
	"slices"
	"testing"
)

func TestUnique(t *testing.T) {
	got := unique([]string{"/ip4/192.0.2.1/tcp/1", "/ip4/192.0.2.2/tcp/1", "/ip4/192.0.2.1/tcp/1"})
	if want := []string{"/ip4/192.0.2.1/tcp/1", "/ip4/192.0.2.2/tcp/1"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
