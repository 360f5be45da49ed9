package proof

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

func TestALaterFormatIsUnreadableAndNotFalse(t *testing.T) {
	batch := func(version byte, signers ...int) []byte {
		w := newProofWorld(t)
		w.bundles[1] = bytes.Replace(w.bundles[1], []byte{0x61, 'v', 1}, []byte{0x61, 'v', version}, 1)
		w.root = w.rootOf(w.ref(0, 1), w.ref(1, 0))

		return w.archive(w.root, w.bundles, w.certify(w.header(0), signers...))
	}

	w := newProofWorld(t)
	status := w.status(w.receipt(w.certify(w.header(0), 1, 2, 3)))

	for name, c := range map[string]struct {
		file         []byte
		isUnreadable bool
	}{
		"a certified batch":          {batch(9, 1, 2, 3), true},
		"a batch without a quorum":   {batch(9, 1), false},
		"a version that never was":   {batch(2, 1, 2, 3), false},
		"an intent beside a receipt": {[]byte(strings.Replace(status, `"v":1`, `"v":9`, 1)), true},
	} {
		_, err := Verify(w.file, c.file)
		if errors.Is(err, client.ErrUnreadable) != c.isUnreadable || errors.Is(err, usererr.Check) == c.isUnreadable {
			t.Errorf("%s: got %v, want it unreadable: %t, and otherwise false", name, err, c.isUnreadable)
		}
	}
}
