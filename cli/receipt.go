package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	ipfs "github.com/ipfs/go-block-format"

	"github.com/phantom-paradox/paradox/chain"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

type receiptCmd struct {
	Verify receiptVerifyCmd `cmd:"" help:"Check a receipt, or an exported batch, with nothing but the network file."`
}

type receiptVerifyCmd struct {
	Receipt   string `arg:"" help:"A file: a receipt, what GET /api/intents/ID answers, or a CAR of paradox batch export. Or an intent's id, or a batch's CID: a node is asked for the proof, and not trusted."`
	nodeFlags `embed:""`
	Network   string   `help:"The network file; default: network.json in the home." placeholder:"FILE"`
	RPC       []string `name:"rpc" help:"Solana endpoints: ask one whether the height is final on chain, too." placeholder:"URL"`
}

// Help returns the text that --help adds.
func (receiptVerifyCmd) Help() string {
	return `It checks the signatures of the members against the network file, and the path from the intent to what they signed. It tells what that
proves, which members signed, and what is not proved. That a height is final only the chain shows: --rpc URL asks an endpoint.

Exit code 0: everything that was checked holds. 4: the proof does not hold, or --rpc shows that the height is not final.`
}

// maxProofFile bounds the file that is read: a batch of 32 MiB with its certificates fits.
const maxProofFile = 64 << 20

// A proofReport lists the facts that a receipt or a batch proves.
type proofReport struct {
	ID           *intent.ID       `json:"id,omitempty"` // of a receipt
	Intent       string           `json:"intent,omitempty"`
	Batch        string           `json:"batch"`
	Intents      int              `json:"intents,omitempty"` // of an exported batch
	Network      intent.Hash      `json:"network"`
	Height       uint64           `json:"height"`
	Time         int64            `json:"time,omitempty"` // unix seconds, of the header
	HeaderDigest string           `json:"header_digest,omitempty"`
	Signers      []network.Member `json:"signers"`
	Weight       uint32           `json:"weight"`
	TotalWeight  uint32           `json:"total_weight"`
	Final        *bool            `json:"final,omitempty"` // nil: no endpoint was asked
	Proved       []string         `json:"proved"`
	NotProved    []string         `json:"not_proved"`

	digest   intent.Hash
	validity string // the times of Intent as dates
}

func (r receiptVerifyCmd) Run(ctx context.Context, a *app) error {
	c, err := a.load()
	if err != nil {
		return err
	}
	f, err := readFounded(c.NetworkFile(), network.ParseAny)
	if err != nil {
		return err
	}
	data, asked, err := r.read(ctx, a)
	if err != nil {
		return err
	}

	report, err := verifyProof(f, data)
	if err != nil {
		return fmt.Errorf("%s: %w", r.Receipt, err)
	}
	if asked && r.Receipt != report.Batch && (report.ID == nil || r.Receipt != report.ID.String()) {
		return fmt.Errorf("%w: the node answered with the proof of something else; ask another with --node", errMismatch)
	}
	if err := r.checkFinality(ctx, a, f, report); err != nil {
		return err
	}
	if err := a.print(report, func(w io.Writer) { report.text(w, f) }); err != nil {
		return err
	}

	switch {
	case len(report.Signers) == 0:
		return fmt.Errorf("%w: %s has no certificate of the committee, so it proves only that its intents are signed", errMismatch, r.Receipt)
	case report.Final != nil && !*report.Final:
		return fmt.Errorf("%w: height %d is not final on chain yet; ask again in a minute", errMismatch, report.Height)
	}
	return nil
}

// read returns the content of the file, or else what a node answers to the id; asked tells which.
func (r receiptVerifyCmd) read(ctx context.Context, a *app) (data []byte, asked bool, err error) {
	file, err := os.Open(r.Receipt)
	if err == nil {
		defer file.Close()
		data, err = readProof(file)
		return data, false, err
	}

	id, notID := intent.ParseID(r.Receipt)
	_, notBatch := ledger.ParseCID(r.Receipt)
	if notID != nil && notBatch != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("there is no file %s, and it is neither the id of an intent (bafkrei…) nor the CID of a batch (bafyrei…)", r.Receipt)
		}
		return nil, false, fmt.Errorf("%w: %w", errInput, err)
	}

	node, err := r.connect(a)
	if err != nil {
		return nil, true, err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, r.Timeout) // the client bounds requests, and not what it streams
	defer cancel()
	if notBatch == nil {
		data, err = fetchCAR(ctx, node, r.Receipt)
	} else {
		data, err = fetchReceipt(ctx, node, id)
	}
	return data, true, r.explainUnreachable(err)
}

func fetchCAR(ctx context.Context, node *client.Client, batch string) ([]byte, error) {
	car, err := node.Batch(ctx, batch, true)
	if err != nil {
		return nil, err
	}
	defer car.Close()
	return readProof(car)
}

func fetchReceipt(ctx context.Context, node *client.Client, id intent.ID) ([]byte, error) {
	s, err := node.Intent(ctx, id)
	if err != nil {
		return nil, err
	}
	if s.Accepted == nil {
		return nil, fmt.Errorf("%w: no height has taken %s, so there is no receipt; its state is %s: `paradox intent show` has the reason", errMismatch, id, s.State)
	}
	return json.Marshal(s)
}

func readProof(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxProofFile+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("reading the proof: %w", err)
	case len(data) > maxProofFile:
		return nil, fmt.Errorf("%w: it is larger than %d MiB, which no receipt or batch is", errInput, maxProofFile>>20)
	}
	return data, nil
}

// verifyProof checks a receipt, an intent's status with its receipt, or the CAR of a batch.
func verifyProof(f *network.File, data []byte) (*proofReport, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return verifyCAR(f, data)
	}
	var status struct {
		Intent   json.RawMessage `json:"intent"`
		Accepted *struct {
			Proof json.RawMessage `json:"proof"`
		} `json:"accepted"`
	}
	if json.Unmarshal(data, &status) == nil && status.Accepted != nil {
		if data = status.Accepted.Proof; len(data) == 0 {
			return nil, fmt.Errorf("%w: it names a height and has no proof; `paradox receipt verify ID` asks a node for it", errInput)
		}
	}

	var r ledger.Receipt
	if err := json.Unmarshal(data, &r); err != nil {
		return nil, fmt.Errorf("%w: it is no receipt: %w", errInput, err)
	}
	if len(r.Certificate.Body) == 0 {
		return nil, fmt.Errorf("%w: it is no receipt: it has no header; paradox intent show ID --json prints one", errInput)
	}
	if _, err := r.Verify(f); err != nil {
		return nil, fmt.Errorf("%w: the receipt does not hold: %w; is --network the right network file?", errMismatch, err)
	}

	report := &proofReport{ID: &r.ID}
	if err := report.decided(f, &ledger.Decision{Certificate: r.Certificate, Epochs: r.Epochs}); err != nil {
		return nil, err
	}
	report.Proved = append(report.Proved, fmt.Sprintf("the committee accepted this intent in height %d", report.Height))
	return report, report.addIntent(f.Intents(), status.Intent)
}

// addIntent adds what the intent says, if the file has it. A receipt alone contains only the hash of it.
func (p *proofReport) addIntent(n *intent.Network, raw json.RawMessage) error {
	if len(raw) == 0 {
		p.NotProved = append(p.NotProved, "what the intent says: a receipt has only its hash; `paradox intent show` prints its text")
		return nil
	}
	s, err := intent.ParseJSON(raw, n)
	if err == nil {
		err = s.Verify(n)
	}
	if err != nil {
		return fmt.Errorf("%w: the intent beside the receipt: %w", errMismatch, err)
	}
	if id, err := s.ID(n); err != nil || id != *p.ID {
		return fmt.Errorf("%w: the intent beside the receipt is another one: %s", errMismatch, id)
	}

	p.validity = validity(&s.Intent)
	p.Intent, err = s.Text(n)
	p.Proved = append(p.Proved, "the intent is signed by its wallet, or by a key that the wallet let sign")
	return err
}

func verifyCAR(f *network.File, data []byte) (*proofReport, error) {
	archive := ledger.BatchExport{Blocks: map[ledger.CID][]byte{}}
	roots, err := storage.ReadCAR(bytes.NewReader(data), func(b ipfs.Block) error {
		archive.Blocks[ledger.CID(b.Cid().KeyString())] = b.RawData()
		return nil
	})
	if err == nil && len(roots) == 0 {
		err = errors.New("it names no batch")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: it is neither a receipt (JSON) nor the CAR of a batch: %w", errInput, err)
	}

	archive.Root = ledger.CID(roots[0].KeyString())
	height, intents, err := archive.Intents(f)
	if err != nil {
		return nil, fmt.Errorf("%w: the batch does not hold: %w; is --network the right network file?", errMismatch, err)
	}
	report := &proofReport{Batch: archive.Root.String(), Intents: len(intents), Height: height, Network: f.Hash(), Signers: []network.Member{}}
	report.Proved = append(report.Proved, fmt.Sprintf("the batch is whole: %s, with valid signatures", count(len(intents), "intent")))

	d := archive.Decision()
	if d == nil && f.Version == 1 {
		report.NotProved = append(report.NotProved,
			"that the committee decided this batch: an export of version 1 has no certificate; a receipt has one")
		return report, nil
	}
	if d == nil {
		report.NotProved = append(report.NotProved, "that the committee decided this batch: the file has no certificate; export it again from a node that took part")
		return report, nil
	}

	if err := report.decided(f, d); err != nil {
		return nil, err
	}
	report.Proved = append(report.Proved, fmt.Sprintf("the committee accepted all of them in height %d", report.Height))
	report.NotProved = append(report.NotProved, "that the balances after it are right: `paradox batch verify` computes them from the first height on")
	return report, nil
}

// decided checks a certificate and adds its header and signers.
func (p *proofReport) decided(f *network.File, d *ledger.Decision) error {
	h, members, err := d.Epochs.VerifyLast(f, &d.Certificate)
	if err != nil {
		return fmt.Errorf("%w: the certificate does not hold: %w; is --network the right network file?", errMismatch, err)
	}
	p.Network, p.Height, p.Time, p.Batch = h.Network, h.Height, h.Time, h.Batch.String()
	p.digest, p.HeaderDigest = h.Digest(), h.Digest().Hex()
	p.Signers, p.TotalWeight = d.Certificate.Signers(members), network.Total(members)
	for _, m := range p.Signers {
		p.Weight += uint32(m.Weight)
	}
	return nil
}

// checkFinality asks an RPC endpoint, if one is named, whether this header settled the height.
func (r receiptVerifyCmd) checkFinality(ctx context.Context, a *app, f *network.File, p *proofReport) error {
	if len(p.Signers) == 0 {
		return nil
	}
	if f.Version == 1 {
		const why = "only commit " + network.Version1Commit + " of Paradox reads a vault of version 1"
		if len(r.RPC) > 0 {
			return fmt.Errorf("%w: --rpc: %s; leave the flag out", errInput, why)
		}
		p.NotProved = append(p.NotProved, fmt.Sprintf("that height %d is final on chain: %s", p.Height, why))
		return nil
	}
	if len(r.RPC) == 0 {
		p.NotProved = append(p.NotProved, fmt.Sprintf("that height %d is final on chain: --rpc URL asks a Solana endpoint", p.Height))
		return nil
	}

	v := vaultFlags{RPC: r.RPC, Timeout: r.Timeout}
	return v.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error {

		digest, settled, err := t.wallet.SettledDigest(ctx, chain.Founding(f), p.Height)
		switch {
		case err != nil:
			return fmt.Errorf("asking whether height %d is final: %w", p.Height, err)
		case settled && digest != p.digest:
			return fmt.Errorf("%w: the committee decided height %d again, and the chain has the other decision: this one moved no money", errMismatch, p.Height)
		case settled:
			p.Proved = append(p.Proved, fmt.Sprintf("height %d is final on chain, as the endpoint shows it", p.Height))
		default:
			p.NotProved = append(p.NotProved, fmt.Sprintf("that height %d is final: the vault has not settled it yet", p.Height))
		}

		p.Final = &settled
		return nil
	})
}

func (p *proofReport) text(w io.Writer, f *network.File) {
	if p.ID != nil {
		fmt.Fprintf(w, "intent   %s\n", p.ID)
	}
	fmt.Fprintf(w, "batch    %s\nnetwork  %s, %s\n", p.Batch, f.Name, p.Network)
	if len(p.Signers) > 0 {
		names := make([]string, len(p.Signers))
		for i, m := range p.Signers {
			names[i] = m.Name
		}
		fmt.Fprintf(w, "height   %d, decided %s\nsigned   by %s: weight %d of %d\n", p.Height, time.Unix(p.Time, 0).UTC().Format("2006-01-02 15:04:05 UTC"),
			strings.Join(names, ", "), p.Weight, p.TotalWeight)
	}

	if p.Intent != "" {
		fmt.Fprintf(w, "\n  %s\n", strings.ReplaceAll(strings.TrimSpace(p.Intent), "\n", "\n  "))
		fmt.Fprintf(w, "\n%s\n", p.validity)
	}

	for _, list := range []struct {
		title string
		lines []string
	}{{"Proved:", p.Proved}, {"Not proved:", p.NotProved}} {
		if len(list.lines) == 0 {
			continue
		}
		fmt.Fprintf(w, "\n%s\n", list.title)
		for _, line := range list.lines {
			fmt.Fprintf(w, "  %s\n", line)
		}
	}
}
