package testnet

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestGeneratedTrafficTakesANewFeeOnceEveryNodeHasIt(t *testing.T) {
	founded, _ := consensustest.NewNetwork(t, 1, func(*network.File) {})
	home := t.TempDir()

	if err := os.WriteFile(filepath.Join(home, networkFile), founded.JSON(), 0o600); err != nil {
		t.Fatal(err)
	}

	raise := network.Amendment{FeeBps: new(founded.FeeBps + 5), Notice: founded.LeastNotice()}
	if _, err := StoreAmendments(home, []network.Adoption{{Height: 1, Time: founded.Time, Amendment: raise}}); err != nil {
		t.Fatal(err)
	}

	n := founded.Intents()
	now := time.Unix(founded.Time, 0)
	follow := feeFollower(home, n, func() time.Time { return now })

	for _, want := range []uint64{founded.FeeBps, *raise.FeeBps} {
		if follow(); n.FeeBps != want {
			t.Errorf("%d s after the adoption: got %d, want %d", now.Unix()-founded.Time, n.FeeBps, want)
		}

		now = now.Add(feeLag)
	}
}
