package move

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// votesMagic begins the vote log, which lies between the keys and the snapshot. Its length follows, as u32.
	votesMagic = "paradox/votes/1\n"
	// maxVotes bounds that length. A log has the votes of one height, at most 40 kB for each view.
	maxVotes = 64 << 20
)

// errNoRoute means that the running node is of a version without the requested route.
var errNoRoute = errors.New("404 page not found")

// writeVotes writes the vote log of a retired home, if it is complete.
func writeVotes(ctx context.Context, c *config.Config, w io.Writer) error {
	data, err := exportVotes(ctx, c)
	if err != nil || len(data) == 0 {
		return err
	}
	_, err = w.Write(append(binary.LittleEndian.AppendUint32([]byte(votesMagic), uint32(len(data))), data...))
	return err
}

func exportVotes(ctx context.Context, c *config.Config) ([]byte, error) {
	store, err := storage.Open(c.DataDir(), storage.Options{})
	if err == nil {
		data, err := records.ExportVotes(store)
		return data, errors.Join(err, store.Close())
	}
	if !errors.Is(err, storage.ErrLocked) {
		return nil, err
	}

	var data bytes.Buffer
	if err := ask(ctx, c, http.MethodGet, "/votes", &data); err != nil && !errors.Is(err, errNoRoute) {
		return nil, err
	}
	return data.Bytes(), nil
}

// readVotes reads the output of writeVotes, and returns nil if there is none.
func readVotes(in *bufio.Reader) ([]byte, error) {
	if magic, _ := in.Peek(len(votesMagic)); string(magic) != votesMagic {
		return nil, nil // the reader of the state reports what is there instead
	}
	head, err := in.Peek(len(votesMagic) + 4)
	if err != nil {
		return nil, fmt.Errorf("%w: its vote log is cut short: %w", keys.ErrDamaged, err)
	}

	size := int64(binary.LittleEndian.Uint32(head[len(votesMagic):]))
	data, err := io.ReadAll(io.LimitReader(in, int64(len(head))+min(size, maxVotes)))
	if err != nil {
		return nil, fmt.Errorf("reading the vote log: %w", err)
	}
	if data = data[len(head):]; int64(len(data)) != size {
		return nil, fmt.Errorf("%w: its vote log has %d of %d bytes", keys.ErrDamaged, len(data), size)
	}
	return data, nil
}
