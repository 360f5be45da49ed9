package move

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/storage"
)

// A Sealing is how keys leave a home.
type Sealing struct {
	Ask        keys.Passphrase // Ask is for keys that are sealed already.
	Passphrase string          // Passphrase seals the keys that are written.
	Work       int             // Work is the scrypt work factor: keys.SealWork outside tests.
}

// Needs are what a move needs elsewhere. The sizes are in bytes, and include the history.
type Needs struct {
	// File is about the size of the file.
	File uint64 `json:"file_bytes"`
	// Volume is the free space that the new home needs to keep the whole history.
	Volume uint64 `json:"volume_bytes"`
	// Duties are the settings that the new home needs.
	Duties duties.List `json:"duties"`
	// Source identifies the file that has brought the node to this home, if one has.
	Source string `json:"source,omitempty"`
}

// Measure returns what the move of a home needs. It changes nothing, and the node may run.
func Measure(c *config.Config) (Needs, error) {
	if err := checkLinks(c); err != nil {
		return Needs{}, err
	}

	had, err := duties.OfHome(c)
	if err != nil {
		return Needs{}, err
	}

	size, err := storage.DiskBytes(c.DataDir())

	return Needs{File: size, Volume: retention.RoomFor(size), Duties: had, Source: sourceOf(c)}, err
}

// Out ends the votes of a home's node for good, and writes its keys and its whole database. The node may run.
// If Out fails, it can be called again.
func Out(ctx context.Context, c *config.Config, f *network.File, s Sealing, w io.Writer) error {
	return departure{home: c, file: f, withHistory: true}.leave(ctx, s, w)
}

// OutWithoutHistory is Out for a file that has only what a node needs to continue.
func OutWithoutHistory(ctx context.Context, c *config.Config, f *network.File, s Sealing, w io.Writer) error {
	return departure{home: c, file: f}.leave(ctx, s, w)
}

// A departure writes the file of a home.
type departure struct {
	home        *config.Config
	file        *network.File
	withHistory bool
}

func (d departure) leave(ctx context.Context, s Sealing, w io.Writer) error {
	needs, err := Measure(d.home)
	if err != nil {
		return err
	}

	sealed, err := keys.Backup(d.home.KeyDir(), s.Ask, s.Passphrase, s.Work)
	if err != nil {
		return err
	}

	if err = records.CheckNetwork(d.home.DataDir(), d.file); err == nil {
		err = records.Retire(d.home.DataDir())
	}

	if errors.Is(err, storage.ErrLocked) {
		err = ask(ctx, d.home, http.MethodPost, movefile.RetireRoute, io.Discard)
	}

	if err != nil {
		return err
	}

	if _, err = w.Write(sealed); err == nil {
		err = d.writeBody(ctx, needs.Duties, w)
	}

	if err != nil {
		return fmt.Errorf("the file is incomplete: %w; the node votes no more, and has all its data: run this again", err)
	}

	return nil
}

// writeBody writes what follows the keys: from the data directory or, while the node runs, from its listener.
func (d departure) writeBody(ctx context.Context, had duties.List, w io.Writer) error {
	store, err := storage.OpenToExport(d.home.DataDir())
	if err == nil {
		home := movefile.Home{Settings: d.home, Duties: had, Store: store, File: d.file}

		return errors.Join(home.Write(w, d.withHistory), store.Close())
	}

	if !errors.Is(err, storage.ErrLocked) {
		return err
	}

	route := "/move"
	if !d.withHistory {
		route += "?" + movefile.WithoutHistory
	}

	return ask(ctx, d.home, http.MethodGet, route, w)
}
