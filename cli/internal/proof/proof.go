// Package proof checks a receipt or an exported batch with nothing but the network file, and reports
// what it proves and what it does not. docs/spec/receipt.md specifies the formats. It also checks
// a decided height against the vault's account.
package proof

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	ipfs "github.com/ipfs/go-block-format"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/receipts"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/jsoncopy"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// A Report lists the facts that a receipt or a batch proves.
type Report struct {
	ID           *intent.ID       `json:"id,omitempty"` // of a receipt
	Intent       string           `json:"intent,omitempty"`
	Batch        string           `json:"batch"`
	Intents      int              `json:"intents,omitempty"` // of an exported batch
	Network      intent.Hash      `json:"network"`
	Epoch        uint32           `json:"epoch,omitempty"` // of the signers; absent for the founders
	Height       uint64           `json:"height"`
	Time         int64            `json:"time,omitempty"` // unix seconds, of the header
	HeaderDigest string           `json:"header_digest,omitempty"`
	Signers      []network.Member `json:"signers"`
	Weight       uint32           `json:"weight"`
	TotalWeight  uint32           `json:"total_weight"`
	Final        *bool            `json:"final,omitempty"` // nil: no endpoint was asked
	Proved       []string         `json:"proved"`
	NotProved    []string         `json:"not_proved"`

	// Payees has everyone whom a payment or a sale with shares pays, the main payee first. The caller sets it.
	Payees []Payee `json:"payees,omitempty"`

	// Uncovered has the paths of the file's fields that the check does not cover.
	Uncovered []string `json:"uncovered,omitempty"`

	// Slice and Until are set for a confirmation, which counts before Until, in unix seconds. Lapsed
	// reports whether that time has passed.
	Slice  uint32 `json:"slice,omitempty"`
	Until  int64  `json:"until,omitempty"`
	Lapsed bool   `json:"lapsed,omitempty"`

	// Signed is the intent beside the receipt, if the file has it.
	Signed *intent.Signed `json:"-"`
	digest intent.Hash

	epochs  ledger.Epochs
	slice   *ledger.Slice   // slice is set for a confirmation.
	receipt json.RawMessage // receipt is set for a receipt.
}

// A Payee is a wallet with what it gets of a payment or a sale, in base units.
type Payee struct {
	// Role is payee or seller for the main one, and otherwise share or royalty.
	Role   string     `json:"role"`
	To     intent.Key `json:"to"`
	Amount uint64     `json:"amount,string"`
}

func (p *Report) prove(format string, args ...any) {
	p.Proved = append(p.Proved, fmt.Sprintf(format, args...))
}

// LeaveOpen adds a fact that is not proved.
func (p *Report) LeaveOpen(format string, args ...any) {
	p.NotProved = append(p.NotProved, fmt.Sprintf(format, args...))
}

func invalid(what string, err error) error {
	return fmt.Errorf("%w: the %s does not hold: %w; is --network the right network file?", usererr.Check, what, err)
}

// Verify checks a receipt or a confirmation, an intent's status with one, or the CAR of a batch. For a
// confirmation, the caller goes on with [Report.CheckTime].
func Verify(f *network.File, data []byte) (*Report, error) {
	if !isJSON(data) {
		return verifyCAR(f, data)
	}

	proven, err := receipts.VerifyAtAnyTime(f, data)
	if e, ok := errors.AsType[*receipts.InvalidError](err); ok {
		return nil, invalid(e.What, e.Cause)
	}
	if err != nil {
		return nil, err
	}

	p := &Report{ID: &proven.ID, Uncovered: proven.Uncovered, Signed: proven.Intent}
	if proven.Receipt != nil {
		err = p.accepted(f, proven.Receipt)
	} else {
		err = p.confirmed(f, proven.Confirmation, proven.Slice)
	}
	if err != nil {
		return nil, err
	}

	if p.Signed == nil {
		p.LeaveOpen("what the intent says: a receipt has only its hash; `paradox intent show` prints its text")
		return p, nil
	}

	p.prove("the intent is signed by its wallet, or by a key that the wallet let sign")
	p.Intent, err = p.Signed.Text(f.Intents())
	return p, err
}

// accepted adds what a verified receipt proves.
func (p *Report) accepted(f *network.File, r *ledger.Receipt) (err error) {
	if err := p.decided(f, &ledger.Decision{Certificate: r.Certificate, Epochs: r.Epochs}); err != nil {
		return err
	}

	p.prove("the committee accepted this intent in height %d", p.Height)
	p.receipt, err = json.Marshal(r)
	return err
}

// Limits returns all that a reader must not take as proved: the uncovered fields, and then NotProved.
func (p *Report) Limits() []string {
	if len(p.Uncovered) == 0 {
		return p.NotProved
	}

	return append([]string{jsoncopy.Phrase(p.Uncovered) + ", which this check does not cover"}, p.NotProved...)
}

func verifyCAR(f *network.File, data []byte) (*Report, error) {
	archive := ledger.BatchExport{Blocks: map[ledger.CID][]byte{}}
	roots, err := storage.ReadCAR(bytes.NewReader(data), func(b ipfs.Block) error {
		archive.Blocks[ledger.CID(b.Cid().KeyString())] = b.RawData()
		return nil
	})
	if err == nil && len(roots) == 0 {
		err = errors.New("it names no batch")
	}
	if err != nil {
		return nil, usererr.Remedy(
			usererr.Input.Errorf("it is neither a receipt (JSON) nor the CAR of a batch: %w", err),
			"paradox intent show ID --json prints the first, and paradox batch export CID writes the second")
	}

	archive.Root = ledger.CID(roots[0].KeyString())
	height, intents, err := archive.Intents(f)
	if intent.IsLaterVersion(err) {
		return nil, unreadable(f, &archive, client.ErrUnreadable)
	}
	if mayNeedAmendment(f, &archive, err) {
		return nil, unreadable(f, &archive, usererr.Mark(client.ErrUnreadable, usererr.Remedy(err,
			"if the network has amended its rules, run `paradox network update`")))
	}
	if err != nil {
		return nil, invalid("batch", err)
	}
	report := &Report{Batch: archive.Root.String(), Intents: len(intents), Height: height, Network: f.Hash()}
	report.Signers = []network.Member{}
	report.prove("the batch is whole: %s, with valid signatures", plural.Count(len(intents), "intent"))

	d := archive.Decision()
	if d == nil && f.Version == 1 {
		report.LeaveOpen("that the committee decided this batch: an export of version 1 has no certificate; " +
			"a receipt has one")
		return report, nil
	}
	if d == nil {
		report.LeaveOpen("that the committee decided this batch: the file has no certificate; " +
			"export it again from a node that took part")
		return report, nil
	}

	if err := report.decided(f, d); err != nil {
		return nil, err
	}
	report.prove("the committee accepted all of them in height %d", report.Height)
	report.LeaveOpen("that the balances after it are right: `paradox batch verify` computes them from the first height on")
	return report, nil
}

// mayNeedAmendment reports whether a certified batch has failed for a mint or a signature that an amendment can allow.
func mayNeedAmendment(f *network.File, archive *ledger.BatchExport, err error) bool {
	e, ok := errors.AsType[*intent.Error](err)
	if !ok || archive.Decision() == nil {
		return false
	}

	return e.Code == intent.UnknownMint || (e.Code == intent.BadSignature && f.Version == network.StrictVersion)
}

// unreadable returns the error for a batch with an intent of a later format or of later rules. Those keep the format
// of the certificate, so a forged one is still recognised.
func unreadable(f *network.File, archive *ledger.BatchExport, cause error) error {
	if d := archive.Decision(); d != nil {
		if _, _, err := d.Epochs.VerifyLast(f, &d.Certificate); err != nil {
			return invalid("certificate", err)
		}
	}

	return fmt.Errorf("reading an intent of batch %s: %w", archive.Root, cause)
}

// decided checks a certificate and adds its header and signers.
func (p *Report) decided(f *network.File, d *ledger.Decision) error {
	h, members, err := d.Epochs.VerifyLast(f, &d.Certificate)
	if err != nil {
		return invalid("certificate", err)
	}
	p.Network, p.Height, p.Time, p.Batch = h.Network, h.Height, h.Time, h.Batch.String()
	p.digest, p.HeaderDigest = h.Digest(), h.Digest().Hex()
	p.Epoch, p.epochs = h.Epoch, d.Epochs
	p.signedBy(&d.Certificate, members)
	return nil
}

func (p *Report) signedBy(c *ledger.Certificate, members []network.Member) {
	p.Signers, p.TotalWeight = c.Signers(members), network.Total(members)
	for _, m := range p.Signers {
		p.Weight += uint32(m.Weight)
	}
}

// CheckFinal asks the vault whether the report's header is the one that settled its height.
func (p *Report) CheckFinal(ctx context.Context, vault *wallet.Client, f *network.File) error {
	digest, settled, err := vault.SettledDigest(ctx, chain.Founding(f), p.Height)
	switch {
	case err != nil:
		return fmt.Errorf("asking whether height %d is final: %w", p.Height, err)
	case settled && digest != p.digest:
		return fmt.Errorf("%w: the committee decided height %d again, and the chain has the other decision: "+
			"this one moved no money", usererr.Check, p.Height)
	case settled:
		p.prove("height %d is final on chain, as the endpoint shows it", p.Height)
	default:
		p.LeaveOpen("that height %d is final: the vault has not settled it yet", p.Height)
	}

	p.Final = &settled
	return nil
}

// maxBytes bounds the file that is read: a batch of 32 MiB with its certificates fits.
const maxBytes = 64 << 20

// Read reads a proof, and refuses input that is too large to be one.
func Read(r io.Reader) ([]byte, error) {
	data, err := readBounded(r)
	if err != nil {
		return nil, fmt.Errorf("reading the proof: %w", err)
	}
	return data, nil
}

// FetchBatch asks a node for a batch as a CAR file.
func FetchBatch(ctx context.Context, node *client.Client, batch string) ([]byte, error) {
	car, err := node.Batch(ctx, batch, true)
	if err != nil {
		return nil, err
	}
	defer car.Close()
	return Read(car)
}

// FetchReceipt asks a node for an intent with its receipt, and returns the id that the receipt must have.
func FetchReceipt(ctx context.Context, node *client.Client, id intent.ID) ([]byte, intent.ID, error) {
	s, err := node.Intent(ctx, id)
	if err != nil {
		return nil, id, err
	}
	if s.Accepted == nil && len(s.Confirmed) == 0 {
		return nil, id, usererr.Advise(
			fmt.Errorf("%w: %s has no receipt, because it was not accepted; its state is %s", usererr.Check, id,
				s.State),
			usererr.Command("see the reason", "intent", "show", id.String()))
	}

	// The node's hints are left out, since the report shows none of them.
	s = s.Latest()
	answer := map[string]any{"id": s.ID}

	if len(s.Intent) > 0 {
		answer["intent"] = s.Intent
	}

	switch {
	case s.Accepted == nil:
		answer["confirmed"] = s.Confirmed
	case len(s.Accepted.Proof) == 0:
		answer["accepted"] = struct{}{}
	default:
		answer["accepted"] = map[string]any{"proof": s.Accepted.Proof}
	}

	data, err := json.Marshal(answer)
	return data, s.ID, err
}
