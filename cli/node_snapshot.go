package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

type snapshotCmd struct {
	Export snapshotExportCmd `cmd:"" help:"Write the settled state and its certificates to a file."`
	Import snapshotImportCmd `cmd:"" help:"Start a new home's node from a snapshot."`
}

type snapshotExportCmd struct {
	Home string `help:"The node's home; the node may run if admin.listen is set." placeholder:"DIR"`
	File string `arg:"" help:"The file to write; it must not exist."`

	Timeout time.Duration `default:"30m" help:"Time limit for the command."`

	Stdout bool `help:"Write to standard output instead of the file, as in a container."`

	deployedFlags `embed:""`
}

func (s snapshotExportCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	if s.Stdout {
		return setup.ExportSnapshot(ctx, &c.Config, a.out)
	}

	f, err := newFile(s.File, 0o644)
	if err != nil {
		return err
	}

	bar := a.bytesBar("writing ", 0)
	err = setup.ExportSnapshot(ctx, &c.Config, io.MultiWriter(f, bar))
	bar.end(err)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(s.File))
	}

	info, err := os.Stat(s.File)
	if err != nil {
		return err
	}

	if path, err := setup.ExportCutoffs(ctx, &c.Config, s.File); err != nil {
		a.note("The new node must learn past sales and revokes from its peers: %v\n", err)
	} else if path != "" {
		a.note("Keep %s beside the snapshot. It tells the new node of past sales and revokes.\n", path)
	}
	if file, err := setup.LoadNetwork(&c.Config); err == nil && file.Params.Slice != 0 {
		a.note("The snapshot lacks payments that are confirmed and not yet settled. `paradox move out` carries those too.\n")
	}
	return a.print(map[string]any{"file": s.File, "bytes": info.Size()}, func(w io.Writer) {
		fmt.Fprintf(w, "%s: %s\n", s.File, count(info.Size(), "byte"))
	})
}

type snapshotImportCmd struct {
	Home string `help:"The new node's home, made by paradox init." placeholder:"DIR"`
	File string `arg:"" name:"source" help:"The snapshot: a file, a URL, or the CID that paradox status shows for an archive."`

	Bootstrap []string `help:"Peers to ask for a CID, besides those of the home and the network file." placeholder:"MULTIADDR"`
	Gateway   []string `help:"Trustless IPFS gateways to ask for a CID, before those of the home." placeholder:"URL"`

	Timeout time.Duration `default:"30m" help:"Time limit for the command."`
}

func (s snapshotImportCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	var info *snapshot.Info
	err := s.read(ctx, c.Config, func(r io.Reader, size int64) (err error) {
		bar := a.bytesBar("importing ", size)
		info, err = setup.ImportSnapshot(ctx, &c.Config, io.TeeReader(r, bar))
		bar.end(err)
		if err != nil {
			return fmt.Errorf("%s: %w", shownSource(s.File), err)
		}
		return nil
	})
	if err != nil {
		return err
	}

	if err := setup.ImportCutoffs(&c.Config, s.File); err != nil {
		a.note("The node must learn past sales and revokes from its peers: %v\n", err)
	}
	return a.print(info, func(w io.Writer) {
		fmt.Fprintf(w, "height %d of %s, signed by %s\nstate digest %x\n", info.Height, info.Network, count(info.Signers, "member"), info.State)
		fmt.Fprintf(w, "paradox run checks it against the vault and catches up.\n")
	})
}

// read passes the snapshot to take, wherever it comes from.
func (s snapshotImportCmd) read(ctx context.Context, c config.Config, take func(r io.Reader, size int64) error) error {
	if err := errors.Join(checkGateways(s.Gateway), config.CheckPeers("--bootstrap", s.Bootstrap)); err != nil {
		return err
	}
	if id, err := ledger.ParseCID(s.File); err == nil {
		c.P2P.Bootstrap, c.IPFS.Gateways = slices.Concat(s.Bootstrap, c.P2P.Bootstrap), slices.Concat(s.Gateway, c.IPFS.Gateways)
		return setup.FetchSnapshot(ctx, &c, id, take)
	}

	f, err := openSource(ctx, s.File)
	if err != nil {
		return err
	}
	defer f.Close()
	return take(f, f.size)
}

// bytesBar shows progress in bytes on a terminal, and nothing elsewhere.
type bytesBar struct {
	*mpb.Bar
	all  *mpb.Progress
	size int64
}

// bytesBar begins a bar; size 0: not known.
func (a *app) bytesBar(name string, size int64) *bytesBar {
	out := io.Discard
	if a.tty && !a.json {
		out = a.err
	}
	p := mpb.New(mpb.WithOutput(out))
	return &bytesBar{p.AddBar(size, mpb.PrependDecorators(decor.Name(name), decor.CurrentKibiByte("% .1f")), mpb.BarRemoveOnComplete()), p, size}
}

// end removes the bar. On success it counts as full, whatever was read: a bar with a size ends only when it is.
func (b *bytesBar) end(err error) {
	if err == nil {
		b.SetCurrent(b.size)
		b.SetTotal(-1, true) // of a bar without a size
	} else {
		b.Abort(true)
	}
	b.all.Wait()
}

// Write counts the bytes. A bar that has ended ignores them.
func (b *bytesBar) Write(p []byte) (int, error) {
	b.IncrBy(len(p))

	return len(p), nil
}
