package doctor

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/storage"
)

func TestTheDoctorFindsDamageInTheDatabase(t *testing.T) {
	t.Parallel()

	p := &patient{t: t, c: &config.Config{Home: t.TempDir()}}
	want := func(status Status, says string) {
		t.Helper()

		found := (&visit{c: p.c}).database(t.Context())[0]
		p.expect(map[string]Finding{found.Name: found}, "database", status, says)
	}

	want(OK, "no damage")

	store := must(storage.Open(p.c.DataDir(), storage.Options{}))

	err := must(store.Bucket("a")).Set([]byte("key"), make([]byte, storage.LargeValue), storage.Durable)
	if err := errors.Join(err, store.Close()); err != nil {
		t.Fatal(err)
	}

	want(OK, "no damage")

	log := filepath.Join(p.c.DataDir(), "db", "000001.vlog")
	data := must(os.ReadFile(log))
	data[len(data)/2] ^= 1

	if err := os.WriteFile(log, data, 0o600); err != nil {
		t.Fatal(err)
	}

	want(Warn, "1 stored value cannot be read")

	if err := os.Remove(filepath.Join(p.c.DataDir(), "db", "000001.sst")); err != nil {
		t.Fatal(err)
	}

	want(Fail, "paradox snapshot export")
}
