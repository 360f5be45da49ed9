package doctor

import (
	"crypto/ed25519"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/market/catalogues"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
)

func TestTheDoctorReportsEachSitesLatestPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := &visit{c: &config.Config{Home: t.TempDir()}, file: &network.File{Name: "test"}}
		sites := []string{filepath.Join(v.c.Home, "built"), filepath.Join(v.c.Home, "missing")}
		cataloguetest.Studio{Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Network: v.file.Intents()}.Write(t, sites[0])

		go must(catalogues.New(catalogues.Config{
			Dir: v.c.CatalogueDir(), Sites: sites, MaxSize: v.c.Catalogues.Bytes(), Network: v.file.Intents(),
			Logger: slog.New(slog.DiscardHandler), Clock: time.Now,
		})).Run(t.Context())
		synctest.Wait()

		v.c.Catalogues.Sites = []string{sites[0], "added.example"}
		got := v.catalogues(t.Context())

		for n, want := range []Finding{
			{Status: OK, Detail: "built: 1 catalogue"},
			{Status: Warn, Detail: "missing: catalogues.json"},
			{Status: OK, Detail: "added.example: not copied yet"},
		} {
			if len(got) != 3 || got[n].Status != want.Status || !strings.Contains(got[n].Detail, want.Detail) {
				t.Errorf("got %+v, want three findings, and %+v at index %d", got, want, n)
			}
		}
	})
}
