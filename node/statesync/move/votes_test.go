package move

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"testing"

	"github.com/phantom-paradox/paradox/node/keys"
)

// FuzzVoteFraming checks that the reader takes a whole frame or nothing, and leaves the rest for the state.
func FuzzVoteFraming(f *testing.F) {
	for _, seed := range []string{
		"", noState, votesMagic, votesMagic + "\x02\x00", votesMagic + "\x00\x00\x00\x00" + noState,
		votesMagic + "\x02\x00\x00\x00ab" + noState, votesMagic + "\x02\x00\x00\x00a", votesMagic + "\xff\xff\xff\xffab",
	} {
		f.Add([]byte(seed))
	}

	f.Fuzz(func(t *testing.T, file []byte) {
		in := bufio.NewReader(bytes.NewReader(file))
		votes, err := readVotes(in)
		if err != nil {
			if !errors.Is(err, keys.ErrDamaged) || !bytes.HasPrefix(file, []byte(votesMagic)) {
				t.Fatalf("got %v, want %v, and only after the magic", err, keys.ErrDamaged)
			}
			return
		}

		var frame []byte
		if bytes.HasPrefix(file, []byte(votesMagic)) || votes != nil {
			frame = append(binary.LittleEndian.AppendUint32([]byte(votesMagic), uint32(len(votes))), votes...)
		}
		rest, err := io.ReadAll(in)
		if err != nil || !bytes.Equal(append(frame, rest...), file) {
			t.Fatalf("got the votes %q and the rest %q, %v; want the parts of %q", votes, rest, err, file)
		}
	})
}
