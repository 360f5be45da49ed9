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
	"github.com/phantom-paradox/paradox/storage"
)

// A frame is an optional part of the file: a magic line, a length as u32, and that many bytes.

// export returns the content of a frame: from the home's store or, while the node runs, from a route of its listener.
func export(
	ctx context.Context, c *config.Config, route string, read func(*storage.Store) ([]byte, error),
) ([]byte, error) {
	store, err := storage.OpenToExport(c.DataDir())
	if err == nil {
		data, err := read(store)
		return data, errors.Join(err, store.Close())
	}
	if !errors.Is(err, storage.ErrLocked) {
		return nil, err
	}

	var data bytes.Buffer
	if err := ask(ctx, c, http.MethodGet, route, &data); err != nil {
		return nil, err
	}
	return data.Bytes(), nil
}

// writeFrame writes data as a frame, unless it is empty.
func writeFrame(w io.Writer, magic string, data []byte) error {
	if len(data) == 0 {
		return nil
	}
	_, err := w.Write(append(binary.LittleEndian.AppendUint32([]byte(magic), uint32(len(data))), data...))
	return err
}

// readFrame reads a frame of at most limit bytes, and returns nil if something else comes next. name is for errors.
func readFrame(in *bufio.Reader, magic, name string, limit int64) ([]byte, error) {
	if next, _ := in.Peek(len(magic)); string(next) != magic {
		return nil, nil // the reader of the state reports what is there instead
	}
	head, err := in.Peek(len(magic) + 4)
	if err != nil {
		return nil, fmt.Errorf("%w: its %s is cut short: %w", keys.ErrDamaged, name, err)
	}

	size := int64(binary.LittleEndian.Uint32(head[len(magic):]))
	data, err := io.ReadAll(io.LimitReader(in, int64(len(head))+min(size, limit)))
	if err != nil {
		return nil, fmt.Errorf("reading the %s: %w", name, err)
	}
	if data = data[len(head):]; int64(len(data)) != size {
		return nil, fmt.Errorf("%w: its %s has %d of %d bytes", keys.ErrDamaged, name, len(data), size)
	}
	return data, nil
}
