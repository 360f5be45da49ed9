package move

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/storage"
)

// plainHome returns a new home with the default settings and some variables.
func plainHome(t *testing.T, variables ...string) *config.Config {
	t.Helper()

	return &sure(config.Load(config.Sources{UserDir: t.TempDir(), Environ: variables})).Config
}

func wantStopped(t *testing.T, home *config.Config, err error, lacking string) {
	t.Helper()

	if !errors.Is(err, duties.ErrLacking) || !strings.Contains(err.Error(), ": "+lacking+";") {
		t.Errorf("got %v, want a stop for %s", err, lacking)
	}

	if left := sure(filepath.Glob(filepath.Join(home.Home, "*", "*"))); len(left) > 0 {
		t.Errorf("got %q, want neither keys nor data", left)
	}
}

func TestAMoveStopsForEachSettingThatTheNewHomeLacks(t *testing.T) {
	const hook = "PARADOX_WEBHOOK_URL=https://shop.example/key PARADOX_WEBHOOK_SECRET=file:/secret " +
		"PARADOX_WEBHOOK_WALLETS=11111111111111111111111111111112"

	old, f := oldHome(t, 0)
	bare := plainHome(t)
	bare.Home = old.Home

	for lacking, variables := range map[string]string{
		"webhook.url":                    hook,
		"webhook.confirmed, webhook.url": hook + " PARADOX_WEBHOOK_CONFIRMED=true",
		"ipfs.pinning":                   "PARADOX_IPFS_PINNING=https://pins.example PARADOX_IPFS_PINNING_TOKENS=a",
		"ipfs.pinata_jwt":                "PINATA_JWT=a",
		"history.archive, history.url":   "PARADOX_HISTORY_ARCHIVE=true PARADOX_HISTORY_URL=https://archive.example",
		"history.size":                   "PARADOX_HISTORY_SIZE=50GiB",
		"api.catalogues":                 "PARADOX_API_CATALOGUES=studio.example",
		"committee.remove_after":         "PARADOX_COMMITTEE_REMOVE_AFTER=168h",
		"sentry.dsn":                     "SENTRY_DSN=https://a@sentry.example/1",
	} {
		// Only the node has had the variables, and not the command that moves it.
		started := plainHome(t, strings.Fields(variables)...)
		started.Home = old.Home
		sure(0, duties.Record(started))

		var file bytes.Buffer

		sure(0, Out(t.Context(), bare, f, quickSealing, &file))

		if bytes.Contains(file.Bytes(), []byte(".example")) {
			t.Errorf("%s: got a value in the file, want only names", lacking)
		}

		home := plainHome(t)
		_, _, err := new(Options).In(home, f, bytes.NewReader(file.Bytes()), words)
		wantStopped(t, home, err, lacking)

		if _, _, err := new(Options).In(plainHome(t, strings.Fields(variables)...), f, &file, words); err != nil {
			t.Errorf("%s: got %v, want a home with the same settings to take the file", lacking, err)
		}
	}
}

func TestTheContentShowsTheDutiesOfAnEarlierRelease(t *testing.T) {
	old, f := oldHome(t, 0)
	old.Webhook.URL = ""
	old.History.Size = "auto"

	store := sure(storage.Open(old.DataDir(), storage.Options{}))
	sure(0, sure(store.Bucket("pinning")).Set([]byte("pins.example\x00"), []byte{1}, storage.Durable))
	sure(0, sure(store.Bucket("published")).Set([]byte("b1"), []byte{1}, storage.Durable))
	sure(0, store.Close())

	var listed bytes.Buffer

	sure(0, Out(t.Context(), old, f, quickSealing, &listed))

	home := plainHome(t)
	_, _, err := new(Options).In(home, f, bytes.NewReader(listed.Bytes()), words)
	wantStopped(t, home, err, "history.archive, ipfs.pinning, webhook.url")

	unlisted := withHeader(t, listed.Bytes(), func(h *movefile.Header) { h.Duties = nil })
	_, _, err = new(Options).In(home, f, bytes.NewReader(unlisted), words)
	wantStopped(t, home, err, "webhook.url")

	home.Webhook.URL = "https://shop.example"
	_, _, err = new(Options).In(home, f, bytes.NewReader(unlisted), words)
	wantStopped(t, home, err, "history.archive, ipfs.pinning")

	_, _, err = Options{WithoutDuties: true}.In(home, f, bytes.NewReader(unlisted), words)
	sure(0, err)
	wantArrived(t, home, false)
}

func TestTheNotesOnCataloguesMove(t *testing.T) {
	const notes = `{"changes":{}}`

	old, f := oldHome(t, 0)
	sure(0, os.Mkdir(old.CatalogueDir(), 0o700))
	sure(0, os.WriteFile(movefile.CataloguePath(old), []byte(notes), 0o600))

	var file bytes.Buffer

	sure(0, OutWithoutHistory(t.Context(), old, f, quickSealing, &file))

	home := newHome(t)
	_, _, err := new(Options).In(home, f, &file, words)
	sure(0, err)

	if got, err := os.ReadFile(movefile.CataloguePath(home)); string(got) != notes {
		t.Errorf("got %q, %v, want %q", got, err, notes)
	}
}
