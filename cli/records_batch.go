package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/exporting"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/audit"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/wire"
)

//nolint:lll // A tag cannot be wrapped.
type batchCmd struct {
	Show   batchShowCmd   `cmd:"" help:"Print a batch as JSON."`
	Export batchExportCmd `cmd:"" help:"Write a batch with its bundles as a CAR file, or all batches into a folder."`
	Verify batchVerifyCmd `cmd:"" help:"Re-execute the network's history up to a batch, without trusting any node, and compare."`
}

// batchCID checks the argument before a node is asked.
func batchCID(text string) (ledger.CID, error) {
	c, err := ledger.ParseCID(text)
	if err != nil {
		return "", badInput("%q is not the CID of a batch, which begins with bafyrei; "+
			"the node's page of a round has it, and so has /api/rounds/HEIGHT", shownSource(text))
	}
	return c, nil
}

type batchShowCmd struct {
	recordFlags `embed:""`
	CID         string `arg:"" help:"The batch's CID."`
}

// withBatch calls read with a batch that the node streams, as JSON or as a CAR file.
func (q recordFlags) withBatch(ctx context.Context, a *app, cid string, car bool, read func(io.Reader) error) error {
	if _, err := batchCID(cid); err != nil {
		return err
	}
	c, err := q.connect(ctx, a)
	if err != nil {
		return err
	}
	defer c.Close()

	ctx, cancel := context.WithTimeout(ctx, q.Timeout) // The client does not bound what it streams.
	defer cancel()
	r, err := c.Batch(ctx, cid, car)
	if err != nil {
		return q.explainUnreachable(err)
	}
	return errors.Join(read(r), r.Close())
}

func (b batchShowCmd) Run(ctx context.Context, a *app) error {
	return b.withBatch(ctx, a, b.CID, false, func(r io.Reader) error {
		_, err := io.Copy(a.out, r)
		return err
	})
}

//nolint:lll // A tag cannot be wrapped.
type batchExportCmd struct {
	recordFlags `embed:""`
	CID         string `arg:"" optional:"" help:"The batch's CID."`
	All         bool   `help:"Add each settled height that the folder --out lacks, as HEIGHT.car, for batch verify --from."`
	Out         string `required:"" short:"o" help:"The CAR file to write, which must not exist; with --all, the folder." placeholder:"FILE"`
}

// exportAll completes a folder. It fails if heights are or may be missing, after it has added all others.
func (b batchExportCmd) exportAll(ctx context.Context, a *app) error {
	c, err := b.connect(ctx, a)
	if err != nil {
		return err
	}
	defer c.Close()

	r, err := exporting.All(ctx, c, audit.Folder(b.Out), b.Timeout)
	if err != nil {
		return b.explainUnreachable(err)
	}

	if r.Repaired > 0 {
		a.note("Replaced %s.\n", count(r.Repaired, "damaged file"))
	}
	if len(r.Missing) > 0 {
		return errMismatch.Errorf("%s: added %s, but the folder lacks %s, which the node does not keep; "+
			"repeat this with an archive as --node", b.Out, count(r.Added, "file"), wire.DescribeGaps(r.Missing))
	}

	if !r.Synced {
		return errMismatch.Errorf("%s: added %s, up to height %d, but the node is behind and may lack later heights; "+
			"repeat this once it has caught up, or with another --node", b.Out, count(r.Added, "file"), r.Height)
	}

	return a.print(r, func(w io.Writer) {
		fmt.Fprintf(w, "%s: added %s; complete up to height %d\n", b.Out, count(r.Added, "file"), r.Height)
	})
}

func (b batchExportCmd) Run(ctx context.Context, a *app) error {
	if b.All == (b.CID != "") {
		return badInput("give either the CID of a batch or --all")
	}
	if b.All {
		return b.exportAll(ctx, a)
	}

	return b.withBatch(ctx, a, b.CID, true, func(r io.Reader) error {
		f, err := newFile(b.Out, 0o644)
		if err != nil {
			return fmt.Errorf("--out: %w", err)
		}

		n, err := io.Copy(f, r)
		if err := finishFile(f, err); err != nil {
			return err
		}

		return a.print(map[string]any{"cid": b.CID, "file": b.Out, "bytes": n}, func(w io.Writer) {
			fmt.Fprintf(w, "%s: %s\n", b.Out, count(n, "byte"))
		})
	})
}

//nolint:lll // A tag cannot be wrapped.
type batchVerifyCmd struct {
	CID       string   `arg:"" optional:"" help:"The batch's CID. With --from, the default is the folder's newest batch."`
	From      string   `help:"A folder of batch export --all, to take the heights from instead of peers." placeholder:"DIR"`
	Home      string   `help:"The home that has the network file." placeholder:"DIR"`
	Bootstrap []string `help:"Peers to ask, besides those of the network file." placeholder:"MULTIADDR"`
	RPC       []string `name:"rpc" help:"Solana endpoints to read the vault from, instead of those of the network file." placeholder:"URL"`
	Gateway   []string `help:"Trustless IPFS gateways to ask for batches that no peer has, such as that of a pinning service." placeholder:"URL"`

	Timeout time.Duration `default:"2m" help:"Time limit for re-executing the next height."`

	networkFlags `embed:""`
}

// file returns the network file. One that the flag names on disk needs none of the home's settings.
func (b batchVerifyCmd) file(a *app) ([]byte, error) {
	if b.Network != "" && !config.IsURL(b.Network) {
		file, err := bounded.ReadFile(b.Network, network.MaxFileBytes)
		if err != nil {
			return nil, fmt.Errorf("--network: %w", err)
		}
		return file, nil
	}

	c, err := a.load()
	if err != nil {
		return nil, err
	}
	f, err := a.network(c)
	if err != nil {
		return nil, err
	}
	return f.JSON(), nil
}

// lastBatch checks the CID and --from. It returns "" for the folder's newest batch.
func (b batchVerifyCmd) lastBatch() (ledger.CID, error) {
	if b.From != "" {
		if _, err := audit.Folder(b.From).Newest(); err != nil {
			return "", usererr.Remedy(badInput("--from: %w", err),
				"`paradox batch export --all --out DIR` writes such a folder")
		}
	}

	switch {
	case b.CID != "":
		return batchCID(b.CID)
	case b.From == "":
		return "", badInput("missing: <cid>, or a folder of exports with --from")
	}
	return "", nil
}

func (b batchVerifyCmd) Run(ctx context.Context, a *app) error {
	batch, err := b.lastBatch()
	if err != nil {
		return err
	}

	if b.Timeout <= 0 {
		return badInput("--timeout %s: it must be positive", b.Timeout)
	}

	err = errors.Join(checkEndpoints(b.RPC), checkGateways(b.Gateway), config.CheckPeers("--bootstrap", b.Bootstrap))
	if err != nil {
		return err
	}

	file, err := b.file(a)
	if err != nil {
		return err
	}

	log := a.err
	if a.quiet {
		log = io.Discard
	}
	reexecution := setup.Audit{
		Network: file, Bootstrap: b.Bootstrap, RPC: b.RPC, Gateways: b.Gateway, Batch: batch, Folder: audit.Folder(b.From),
		Version: a.version, Log: log, Progress: a.printProgress(), Patience: b.Timeout,
	}
	r, err := reexecution.Run(ctx)
	if a.tty {
		fmt.Fprintln(a.err) // ends the line of progress
	}

	if err != nil {
		return classifyAuditError(err)
	}

	return a.print(r, func(w io.Writer) {
		fmt.Fprintf(w, "batch         %s\nheight        %d, re-executed from 1\nheader        %s\n",
			r.Batch, r.Height, r.HeaderDigest.Hex())
		fmt.Fprintf(w, "outcome root  %s\nstate digest  %s\n", r.OutcomeRoot.Hex(), r.StateDigest.Hex())
		fmt.Fprintf(w, "%s, %s, certified by %s: all as computed here\n",
			count(r.Intents, "intent"), count(r.Changes, "balance change"), count(len(r.Signers), "member"))
		if r.Beyond != nil {
			fmt.Fprintf(w, "not checked   %s beyond it\n", count(*r.Beyond, "settled height"))
		}
	})
}

// classifyAuditError gives a difference the exit code of a failed check, even though the audit has also got no further.
func classifyAuditError(err error) error {
	switch {
	case errors.Is(err, audit.ErrNoSuchBatch):
		return fmt.Errorf("%w: %w", errMismatch, err)
	case errors.Is(err, errMismatch) && errors.Is(err, audit.ErrNoProgress):
		return errMismatch.Errorf("%s", err.Error())
	}

	return err
}

func checkGateways(list []string) error {
	for _, text := range list {
		if !isHTTP(text) {
			return badInput("--gateway: an address does not begin with http:// or https://; give the whole URL")
		}
	}
	return nil
}

// printProgress returns a function that shows the progress of a re-execution on a terminal, and does nothing elsewhere.
func (a *app) printProgress() func(uint64) {
	if !a.tty {
		return func(uint64) {}
	}
	return func(h uint64) { fmt.Fprintf(a.err, "\rheight %d re-executed", h) }
}

type evidenceCmd struct {
	recordFlags `embed:""`
}

// Run lists what the node keeps; that there is some is an answer, and no failure of the command.
func (e evidenceCmd) Run(ctx context.Context, a *app) error {
	c, err := e.connect(ctx, a)
	if err != nil {
		return err
	}
	defer c.Close()
	list, err := c.Evidence(ctx)
	if err != nil {
		return e.explainUnreachable(err)
	}
	if list == nil {
		list = []client.Evidence{}
	}

	return a.print(map[string]any{"evidence": list}, func(w io.Writer) {
		if len(list) == 0 {
			fmt.Fprintln(w, "no member contradicted itself, as far as this node knows")
			return
		}

		for _, v := range list {
			fmt.Fprintf(w, "%s at height %d, epoch %d, generation %d:\n",
				cmp.Or(v.Name, v.Member.String()), v.Height, v.Epoch, v.Generation)
			for _, x := range v.Votes {
				fmt.Fprintf(w, "  %-12s view %d  %x\n", x.Kind, x.View, x.Digest)
			}
		}

		fmt.Fprintln(w, "Two signed votes that no honest node casts: a key that runs twice, or a traitor. "+
			"--json has the proofs; paradox network remove votes it out.")
	})
}
