package gossip

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// admitAll is a gate that admits every intent.
type admitAll struct{ admission.ClosedGate }

func (admitAll) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }

// A holder is a pool on disk that can read one bundle. Its store never commits by itself.
type holder struct {
	*Gossip
	store *storage.Store
	votes *records.VoteLog
}

func openHolder(t *testing.T, dir string, bundle []byte) holder {
	t.Helper()

	store, err := storage.Open(dir, storage.Options{MaxDelay: time.Hour, MaxBytes: 100 << 20, MaxFiles: 1 << 10})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})

	disk, err := mempool.OpenDisk(mempool.DiskConfig{
		Store: store, Logger: slog.New(slog.DiscardHandler),
		ReadBundle: func(ledger.CID) ([]byte, error) { return bundle, nil },
	})
	if err != nil {
		t.Fatal(err)
	}

	pool, err := mempool.New(&intent.Network{}, disk, admitAll{})
	if err != nil {
		t.Fatal(err)
	}

	votes, err := records.OpenVoteLog(store, intent.Key{3})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = votes.Close() })
	return holder{&Gossip{Config: Config{Pool: pool}}, store, votes}
}

// A headsFS reads only the first megabyte of each file. The rest of a new store's long logs is zero.
type headsFS struct{ fs.FS }

func (h headsFS) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(h.FS, name) }

func (h headsFS) Open(name string) (fs.File, error) {
	f, err := h.FS.Open(name)
	return head{f, io.LimitReader(f, 1<<20)}, err
}

type head struct {
	fs.File
	limited io.Reader
}

func (h head) Read(p []byte) (int, error) { return h.limited.Read(p) }

// A copy of the open directory is what a kill leaves. A flush is what a loss of power needs beyond that.
func TestAGossipedIntentIsDurableBeforeTheNodeSpeaksOfIt(t *testing.T) {
	id := intent.ID{1}
	signed := &intent.Signed{Intent: intent.Intent{
		Kind: intent.Revoke, From: intent.Key{1}, To: &intent.Key{2}, Nonce: 1, Created: 1, Expires: 2,
	}}
	bundle := intent.EncodeList([]*intent.Signed{signed})
	ref := &mempool.Ref{Bundle: ledger.BlockCID(bundle)}

	for name, speak := range map[string]func(h holder) error{
		"nothing": nil,
		"a vote":  func(h holder) error { return h.votes.Append(ledger.Instance{}, []byte("vote")) },
		"has/1": func(h holder) error {
			request, bad := canonical.Encode(hasRequest{Intent: id[:]})
			_, err := h.serveHas(t.Context(), "", request)
			return errors.Join(bad, err)
		},
		"pool/1": func(h holder) error {
			_, err := h.servePool(t.Context(), "", nil)
			return err
		},
	} {
		h, crashed := openHolder(t, t.TempDir(), bundle), t.TempDir()
		flushes, want := h.store.Flushes(), speak != nil
		list := []mempool.Candidate{{ID: id, Signed: signed, Wire: signed.Encode(), Ref: ref}}

		err := h.Pool.Add(t.Context(), list, 1)[0]
		if want {
			err = errors.Join(err, speak(h))
		}
		if err = errors.Join(err, os.CopyFS(crashed, headsFS{os.DirFS(h.store.Dir())})); err != nil {
			t.Fatal(err)
		}

		kept, flushed := openHolder(t, crashed, bundle).Pool.HasBundle(ref.Bundle), h.store.Flushes() > flushes
		if kept != want || flushed != want {
			t.Errorf("after %s: got it kept %t and flushed %t, want %t", name, kept, flushed, want)
		}
	}
}
