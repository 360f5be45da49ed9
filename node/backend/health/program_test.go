package health

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/network"
)

func TestHealthNamesWhatTheProgramLacks(t *testing.T) {
	for _, c := range []struct {
		revision     vault.Revision
		gap          uint64
		locks, holds bool
	}{{vault.Revision1, 1, true, true}, {vault.Revision1, 2, true, false}, {vault.Revision2, 1, false, false}} {
		got := programCheck(&network.File{CodeHash: model.CodeHashOf(c.revision), Gap: c.gap}).Detail
		if strings.Contains(got, "lock the vault") != c.locks || strings.Contains(got, "every slot") != c.holds {
			t.Errorf("got %q, want %+v", got, c)
		}
	}
}
