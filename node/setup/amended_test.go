package setup

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
)

func TestATestnetThatHasMovedAddsNoAmendmentToAHome(t *testing.T) {
	founded, err := network.Parse(networkFile(t))
	if err != nil {
		t.Fatal(err)
	}

	founded.CodeHash = model.CodeHashOf(vault.LatestRevision)
	c := &config.Config{Home: filepath.Join(t.TempDir(), "home")}

	if _, err := Init(c, founded.JSON(), nil); err != nil {
		t.Fatal(err)
	}

	served, err := founded.Amended(network.Adoption{Height: 1, Time: 2, MaxItems: founded.Params.MaxItems + 1})
	if err != nil {
		t.Fatal(err)
	}

	served.RPC = []string{"https://moved.invalid/rpc"}

	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(served.JSON())
	}))
	defer host.Close()

	c.Network = host.URL + "/network.json"
	if err := Join(t.Context(), c, nil); err != nil {
		t.Fatal(err)
	}

	got, err := LoadNetwork(c)
	if err != nil {
		t.Fatal(err)
	}

	if !slices.Equal(got.RPC, served.RPC) || len(got.Amendments) > 0 {
		t.Errorf("got the endpoints %q and %d amendments, want %q and none", got.RPC, len(got.Amendments), served.RPC)
	}
}
