package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/proof"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
)

var errOtherProof = fmt.Errorf("%w: the node answered with the proof of something else; ask another with --node",
	errMismatch)

type receiptCmd struct {
	Verify receiptVerifyCmd `cmd:"" help:"Check a receipt, a confirmation or a batch with the network file alone."`
}

type receiptVerifyCmd struct {
	Receipt   string `arg:"" help:"A file with a receipt or a batch, or an intent's id or a batch's CID to fetch."`
	nodeFlags `embed:""`
	RPC       []string `name:"rpc" help:"Solana endpoints, to check that the height is final." placeholder:"URL"`

	LeastEpoch uint32 `help:"Refuse a proof by the members of an earlier epoch." placeholder:"N"`

	networkFlags `embed:""`
}

func (receiptVerifyCmd) Help() string {
	return `The file is a receipt, a confirmation, an answer of GET /api/intents/ID, or a CAR of paradox batch export.
Given an id or a CID, it fetches the proof from a node without trusting it. It checks the members' signatures against
the network file, and the path from the intent to what they signed, and reports what is proved and what is not. Only
the chain shows that a height is final: --rpc URL asks an endpoint.

Past members can still sign. The node of --node, or for a confirmation that of the home, is asked which epochs have
ended. Without a node, pass the epoch of paradox vault status as --least-epoch, and check who has signed.

Exit code 0: everything that was checked holds. 4: the proof does not hold, the time of a confirmation has passed,
or --rpc shows that the height is not final.`
}

func (r receiptVerifyCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	f, err := a.networkBy(c, network.ParseAny)
	if err != nil {
		return err
	}
	data, asked, err := r.read(ctx, a)
	if errors.Is(err, client.ErrUnproven) {
		return errOtherProof
	}
	if err != nil {
		return err
	}

	report, err := proof.Verify(f, data)
	if err != nil {
		return fmt.Errorf("%s: %w", r.Receipt, err)
	}
	if asked && r.Receipt != report.Batch && (report.ID == nil || r.Receipt != report.ID.String()) {
		return errOtherProof
	}

	if err := r.checkCommittee(ctx, a, f, report, asked); err != nil {
		return fmt.Errorf("%s: %w", r.Receipt, err)
	}
	if err := r.checkFinality(ctx, a, f, report); err != nil {
		return err
	}
	report.Payees = r.payees(ctx, a, f, report, asked)
	if err := a.print(report, func(w io.Writer) { printProof(w, report, f) }); err != nil {
		return err
	}

	switch {
	case len(report.Signers) == 0:
		return fmt.Errorf("%w: %s has no certificate of the committee, so it proves only that its intents are signed",
			errMismatch, r.Receipt)
	case report.Lapsed:
		return usererr.Remedy(fmt.Errorf("%w: the confirmation no longer counts", errMismatch),
			"paradox receipt verify %s asks for the receipt", report.ID)
	case report.Final != nil && !*report.Final:
		return fmt.Errorf("%w: height %d is not final on chain yet; ask again in a minute", errMismatch, report.Height)
	}
	return nil
}

// read returns the content of the file, or else what a node answers to the id; asked tells which.
// The id of an offer that has moved is replaced by that of its latest ask.
func (r *receiptVerifyCmd) read(ctx context.Context, a *app) (data []byte, asked bool, err error) {
	file, err := os.Open(r.Receipt)
	if err == nil {
		defer file.Close()
		data, err = proof.Read(file)
		return data, false, err
	}

	id, notID := intent.ParseID(r.Receipt)
	_, notBatch := ledger.ParseCID(r.Receipt)
	if notID != nil && notBatch != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("there is no file %s, and it is neither the id of an intent (bafkrei…) nor the CID of a batch "+
				"(bafyrei…)", r.Receipt)
		}
		return nil, false, errInput.Wrap(err)
	}

	node, err := r.connect(ctx, a)
	if err != nil {
		return nil, true, err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, r.Timeout) // the client bounds requests, and not what it streams
	defer cancel()
	if notBatch == nil {
		data, err = proof.FetchBatch(ctx, node, r.Receipt)
	} else {
		data, id, err = proof.FetchReceipt(ctx, node, id)
		r.Receipt = id.String()
	}
	return data, true, r.explainUnreachable(err)
}

// payees returns who gets what of a proven intent with shares. The shares of a buy are in its ask, which only a node
// can show. asked reports whether a node has given the proof.
func (r receiptVerifyCmd) payees(
	ctx context.Context, a *app, f *network.File, p *proof.Report, asked bool,
) []proof.Payee {
	if p.Signed == nil {
		return nil
	}

	split := &p.Signed.Intent
	if split.Kind == intent.Buy && (asked || r.Node != "") {
		if node, err := r.connect(ctx, a); err == nil { // The proof holds without the ask.
			defer node.Close()
			split = splitBehind(ctx, node, f.Intents(), split)
		}
	}

	return payeesOf(split)
}

// checkCommittee refuses a proof by members who had been replaced. asked reports whether a node gave it.
func (r receiptVerifyCmd) checkCommittee(
	ctx context.Context, a *app, f *network.File, p *proof.Report, asked bool,
) error {
	if err := p.CheckLeast(f, ledger.Committee{Epoch: r.LeastEpoch}); err != nil {
		return err
	}
	if p.ID == nil || !asked && r.Node == "" && (p.Slice == 0 || r.Network != "") {
		return nil
	}

	node, err := r.connect(ctx, a)
	if err != nil {
		return err
	}
	defer node.Close()
	return p.CheckAtNode(ctx, node, f)
}

// checkFinality asks an RPC endpoint, if one is named, whether this header settled the height.
func (r receiptVerifyCmd) checkFinality(ctx context.Context, a *app, f *network.File, p *proof.Report) error {
	if len(p.Signers) == 0 {
		return nil
	}
	if p.Slice > 0 {
		if err := p.CheckAhead(f, a.now()); err != nil {
			return err
		}
		if p.CheckTime(a.now()) && len(r.RPC) > 0 {
			p.Final = new(false) // Only a receipt can be compared with the chain.
		}
		return nil
	}

	if f.Version == 1 {
		const why = "only commit " + network.Version1Commit + " of Paradox reads a vault of version 1"
		if len(r.RPC) > 0 {
			return badInput("--rpc: %s; leave the flag out", why)
		}
		p.LeaveOpen("that height %d is final on chain: %s", p.Height, why)
		return nil
	}
	if len(r.RPC) == 0 {
		p.LeaveOpen("that height %d is final on chain: --rpc URL asks a Solana endpoint", p.Height)
		return nil
	}

	v := vaultFlags{RPC: r.RPC, Timeout: r.Timeout}
	return v.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error { return p.CheckFinal(ctx, t.wallet, f) })
}

func printProof(w io.Writer, p *proof.Report, f *network.File) {
	if p.ID != nil {
		fmt.Fprintf(w, "intent   %s\n", p.ID)
	}
	when := fmt.Sprintf("confirmed in slice %d", p.Slice)
	if p.Slice == 0 {
		when = "decided " + formatMoment(p.Time)
		fmt.Fprintf(w, "batch    %s\n", p.Batch)
	}

	fmt.Fprintf(w, "network  %s, %s\n", f.Name, p.Network)
	if len(p.Signers) > 0 {
		names := make([]string, len(p.Signers))
		for i, m := range p.Signers {
			names[i] = m.Name
		}
		fmt.Fprintf(w, "height   %d, %s\nsigned   by %s: weight %d of %d\n",
			p.Height, when, strings.Join(names, ", "), p.Weight, p.TotalWeight)
		fmt.Fprintf(w, "epoch    %d\n", p.Epoch)
	}

	if p.Intent != "" {
		fmt.Fprintf(w, "\n  %s\n", strings.ReplaceAll(strings.TrimSpace(p.Intent), "\n", "\n  "))
		fmt.Fprintf(w, "\n%s\n", validity(&p.Signed.Intent))
		printFields(w, payeeFields(f.Intents(), p.Signed.Mint, p.Payees))
	}

	for _, list := range []struct {
		title string
		lines []string
	}{{"Proved:", p.Proved}, {"Not proved:", p.Limits()}} {
		if len(list.lines) == 0 {
			continue
		}
		fmt.Fprintf(w, "\n%s\n", list.title)
		for _, line := range list.lines {
			fmt.Fprintf(w, "  %s\n", line)
		}
	}
}
