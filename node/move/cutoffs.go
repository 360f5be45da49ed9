package move

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/internal/cutoffs"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// cutoffsMagic begins the frame of the cutoffs, which comes right before the snapshot. It is no longer than noState.
const cutoffsMagic = "paradox/cutoff/1\n"

// WriteCutoffs writes the cutoffs of a home as a frame, if it has any. The node may run.
func WriteCutoffs(ctx context.Context, c *config.Config, f *network.File, w io.Writer) error {
	data, err := export(ctx, c, "/cutoffs", func(store *storage.Store) ([]byte, error) { return cutoffs.Export(store, f) })
	if err != nil && !errors.Is(err, errNoRoute) { // Without them, the new home asks its peers.
		return fmt.Errorf("reading the cutoffs: %w", err)
	}

	return writeFrame(w, cutoffsMagic, data)
}

// ImportCutoffs adds the output of WriteCutoffs to a home that has imported a snapshot. Its node still asks its peers.
func ImportCutoffs(c *config.Config, f *network.File, r io.Reader) error {
	report, err := readCutoffs(bufio.NewReader(r))
	if err != nil {
		return err
	}

	if report == nil {
		return errors.New("it is not a file of cutoffs")
	}

	return report.Import(c.DataDir(), f, false)
}

// readCutoffs reads the output of WriteCutoffs, and returns nil if there is none.
func readCutoffs(in *bufio.Reader) (cutoffs.Report, error) {
	data, err := readFrame(in, cutoffsMagic, "list of cutoffs", cutoffs.MaxBytes)
	if err != nil || data == nil {
		return nil, err
	}

	report, err := cutoffs.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", keys.ErrDamaged, err)
	}

	return report, nil
}

// writeState writes the cutoffs and the snapshot. A running node can settle a height in between, so it is asked for the
// cutoffs only when its snapshot has begun.
func writeState(ctx context.Context, c *config.Config, f *network.File, w io.Writer) (err error) {
	store, err := storage.Open(c.DataDir(), storage.Options{})
	if errors.Is(err, storage.ErrLocked) {
		preface := func() error { return WriteCutoffs(ctx, c, f, w) }

		return ask(ctx, c, http.MethodGet, "/snapshot", &prefaced{w: w, preface: preface})
	}

	if err != nil {
		return err
	}

	defer func() { err = errors.Join(err, store.Close()) }()

	data, err := cutoffs.Export(store, f)
	if err != nil {
		return err
	}

	if err := writeFrame(w, cutoffsMagic, data); err != nil {
		return err
	}

	_, err = snapshot.Export(store, f, w)

	return err
}

// prefaced is a writer that calls preface before its first write.
type prefaced struct {
	w       io.Writer
	preface func() error
}

func (p *prefaced) Write(data []byte) (int, error) {
	if p.preface != nil {
		if err := p.preface(); err != nil {
			return 0, err
		}

		p.preface = nil
	}

	return p.w.Write(data)
}
