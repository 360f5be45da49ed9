package move

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/storage"
)

func sure[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

func words(string) (string, error) { return "some words", nil }

var quickSealing = Sealing{Passphrase: "some words", Work: 4}

func newHome(tb testing.TB) *config.Config {
	hook := config.Webhook{URL: "https://shop.example"}

	return &config.Config{Home: filepath.Join(tb.TempDir(), "home"), Webhook: hook}
}

// oldHome returns a home with keys, a webhook's progress, and a history of about that many bytes. Half of them are in
// small values.
func oldHome(tb testing.TB, size int) (*config.Config, *network.File) {
	f, _ := consensustest.NewNetwork(tb, 1, func(*network.File) {})
	home := newHome(tb)
	k := sure(keys.Create(home.KeyDir()))
	sure(0, records.InitVoteLog(home.DataDir(), consensustest.Public(k.Member)))
	sure(0, os.WriteFile(filepath.Join(home.Home, "webhook"), []byte("7\n"), 0o600))

	store := sure(storage.Open(home.DataDir(), storeOptions(uint64(size))))
	history := sure(store.Bucket("history"))
	random := rand.NewChaCha8([32]byte{})
	value := make([]byte, 128<<10)

	for n := range uint32(size / (2 * len(value))) {
		random.Read(value)

		batch := store.Batch()
		batch.Set(history, binary.BigEndian.AppendUint32(nil, n), value)

		for i := range 256 {
			batch.Set(history, append(binary.BigEndian.AppendUint32(nil, n), byte(i)), value[i*512:][:480])
		}

		sure(0, batch.Commit(storage.Buffered))
	}

	sure(0, store.Close())

	return home, f
}

func fileOfHome(t *testing.T, size int) ([]byte, *network.File) {
	var file bytes.Buffer

	home, f := oldHome(t, size)
	sure(0, Out(t.Context(), home, f, quickSealing, &file))

	return file.Bytes(), f
}

// wantArrived fails unless a home has the keys, the vote log and the webhook's progress, and the history or none.
func wantArrived(t *testing.T, home *config.Config, wantsHistory bool) {
	t.Helper()

	sure(keys.Load(home.KeyDir(), nil))

	hasHistory := false

	sure(0, storage.Peek(home.DataDir(), func(r storage.Reader) error {
		return r.Scan("history", storage.Range{}, func(_, _ []byte) bool { hasHistory = true; return false })
	}))

	halt, loss, err := records.Silence(home.DataDir())
	progress, _ := os.ReadFile(filepath.Join(home.Home, "webhook"))

	if err != nil || halt.Moved || loss.Waiver != records.Carried || string(progress) != "7\n" {
		t.Errorf("got %+v, %+v, %v and the progress %q, want a carried vote log and 7", halt, loss, err, progress)
	}

	if hasHistory != wantsHistory {
		t.Errorf("got a history: %t, want %t", hasHistory, wantsHistory)
	}
}

func TestAHistoryThatDoesNotFitCanStayBehind(t *testing.T) {
	file, f := fileOfHome(t, 1<<20)
	home := newHome(t)

	huge := withHeader(t, file, func(h *movefile.Header) { h.Bytes = 1 << 60 })

	_, _, err := new(Options).In(home, f, bytes.NewReader(huge), words)
	if !errors.Is(err, ErrNoRoom) || !strings.Contains(err.Error(), "--without-history") {
		t.Fatalf("got %v, want %v and the offer", err, ErrNoRoom)
	}

	if left := sure(filepath.Glob(filepath.Join(home.Home, "*", "*"))); len(left) > 0 {
		t.Errorf("got %q, want neither keys nor data", left)
	}

	_, _, err = Options{WithoutHistory: true}.In(home, f, bytes.NewReader(huge), words)
	sure(0, err)
	wantArrived(t, home, false)
}

func TestAMoveThatBreaksOffAnywhereCanBeRepeated(t *testing.T) {
	file, f := fileOfHome(t, 1<<20)
	home := newHome(t)

	for _, end := range []int{100, 1200, 1500, len(file) / 2, len(file) - 1} {
		for _, rest := range []error{io.EOF, io.ErrClosedPipe} {
			_, _, err := new(Options).In(home, f, io.MultiReader(bytes.NewReader(file[:end]), iotest.ErrReader(rest)), words)
			if left := sure(filepath.Glob(filepath.Join(home.Home, "*", "*"))); err == nil || len(left) > 0 {
				t.Fatalf("%v after %d bytes: got %v and %q, want an error, and neither keys nor data", rest, end, err, left)
			}
		}
	}

	for range 2 { // The first is killed before its last step.
		sure(0, os.RemoveAll(home.KeyDir()))

		_, _, err := new(Options).In(home, f, bytes.NewReader(file), words)
		sure(0, err)
		wantArrived(t, home, true)
	}
}

func TestAFileWithoutTheHistoryIsSmall(t *testing.T) {
	var file bytes.Buffer

	old, f := oldHome(t, 1<<20)
	sure(0, OutWithoutHistory(t.Context(), old, f, quickSealing, &file))

	if err := Check(bytes.NewReader(file.Bytes()), words); err != nil || file.Len() > 4<<10 {
		t.Errorf("got %d bytes, %v, want a whole file of at most 4 KiB", file.Len(), err)
	}

	home := newHome(t)
	_, _, err := new(Options).In(home, f, &file, words)
	sure(0, err)
	wantArrived(t, home, false)
}

func TestAFileOfAnotherNetworkIsRefused(t *testing.T) {
	file, _ := fileOfHome(t, 0)
	other, _ := consensustest.NewNetwork(t, 2, func(*network.File) {})

	if _, _, err := new(Options).In(newHome(t), other, bytes.NewReader(file), words); !errors.Is(err, usererr.Input) {
		t.Errorf("got %v, want %v", err, usererr.Input)
	}
}

// withHeader returns a file with a changed header.
func withHeader(t *testing.T, file []byte, change func(*movefile.Header)) []byte {
	t.Helper()

	sealed, chunks, _ := bytes.Cut(file, []byte(movefile.Magic))
	changed := slices.Concat(sealed, []byte(movefile.Magic))

	for sum := uint32(0); len(chunks) > 0; {
		end := 5 + binary.LittleEndian.Uint32(chunks[1:])
		content := chunks[5:end]

		if chunks[0] == 'H' {
			var header movefile.Header

			sure(0, cbor.Unmarshal(content, &header))
			change(&header)
			content = sure(cbor.Marshal(header))
		}

		chunk := append(binary.LittleEndian.AppendUint32([]byte{chunks[0]}, uint32(len(content))), content...)
		sum = crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), chunk)
		changed = binary.LittleEndian.AppendUint32(append(changed, chunk...), sum)
		chunks = chunks[end+4:]
	}

	return changed
}
