package ledger

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A Receipt proves to anyone with the network file that a committee accepted an intent. Its JSON is the Proof object of the
// HTTP API (docs/spec/receipt.md).
type Receipt struct {
	ID          intent.ID
	Proof       Proof
	Certificate Certificate
	Epochs      Epochs // the changes of members before it, oldest first
}

// Verify checks the receipt with the network file alone and returns the header that accepted the intent. Only the vault can
// show that the height was settled. Every past committee passes; see [Receipt.VerifyFrom].
func (r *Receipt) Verify(f *network.File) (*Header, error) {
	members, epoch, err := r.Epochs.Members(f)
	if err != nil {
		return nil, err
	}
	return r.VerifyBy(f, Committee{Epoch: epoch, Members: members})
}

// VerifyBy is [Receipt.Verify] for a caller that has verified that the receipt's Epochs lead to signers.
func (r *Receipt) VerifyBy(f *network.File, signers Committee) (*Header, error) {
	h, err := r.Certificate.verifyBy(f, signers)
	if err != nil {
		return nil, err
	}
	if err := r.Proof.VerifyAccepted(r.ID, h.OutcomeRoot); err != nil {
		return nil, err
	}
	return h, nil
}

// VerifyAccepted checks that the proof leads from the leaf of an accepted intent to a root.
func (p *Proof) VerifyAccepted(id intent.ID, root intent.Hash) error {
	if !bytes.Equal(p.Leaf, AcceptedLeaf(id)) {
		return fmt.Errorf("%w: its leaf is not that of %s", ErrProof, id)
	}
	return p.Verify(root)
}

// jsonHeader is a header as the API shows it: digests in hex, keys in base58, event numbers as decimal strings.
type jsonHeader struct {
	Network        intent.Hash      `json:"network"`
	Epoch          uint32           `json:"epoch"`
	Height         uint64           `json:"height"`
	Generation     uint32           `json:"generation"`
	Time           int64            `json:"time"`
	View           uint32           `json:"view"`
	Leader         intent.Key       `json:"leader"`
	VRFOutput      string           `json:"vrf_output"`
	VRFProof       string           `json:"vrf_proof"`
	Previous       string           `json:"previous"`
	Batch          string           `json:"batch"`
	Count          uint64           `json:"count"`
	Bytes          uint64           `json:"bytes"`
	OutcomeRoot    string           `json:"outcome_root"`
	StateDigest    string           `json:"state_digest"`
	CutNumber      string           `json:"cut_number"`
	CutHash        string           `json:"cut_hash"`
	SettlementHead string           `json:"settlement_head"`
	Members        []network.Member `json:"members,omitempty"`
	Digest         string           `json:"digest"`
}

// MarshalJSON returns the readable form of the header. Signatures cover the body.
func (h *Header) MarshalJSON() ([]byte, error) {
	return json.Marshal(jsonHeader{
		Network: h.Network, Epoch: h.Epoch, Height: h.Height, Generation: h.Generation, Time: h.Time, View: h.View, Leader: h.Leader,
		VRFOutput: hex.EncodeToString(h.VRFOutput[:]), VRFProof: hex.EncodeToString(h.VRFProof), Previous: h.Previous.Hex(),
		Batch: h.Batch.String(), Count: h.Count, Bytes: h.Bytes, OutcomeRoot: h.OutcomeRoot.Hex(), StateDigest: h.StateDigest.Hex(),
		CutNumber: strconv.FormatUint(h.Cut.Number, 10), CutHash: h.Cut.Hash.Hex(), SettlementHead: h.SettlementHead.Hex(),
		Members: h.Members, Digest: h.Digest().Hex(),
	})
}

type jsonReceipt struct {
	ID          intent.ID       `json:"id"`
	Height      uint64          `json:"height"`
	Leaf        string          `json:"leaf"`
	Index       *uint64         `json:"index"`
	Size        uint64          `json:"size"`
	Path        []string        `json:"path"`
	OutcomeRoot string          `json:"outcome_root"`
	Header      json.RawMessage `json:"header"`
	HeaderBody  string          `json:"header_body"`
	Certificate jsonCertificate `json:"certificate"`
	Epochs      []jsonEpoch     `json:"epochs,omitempty"`
}

type jsonCertificate struct {
	View       *uint32         `json:"view"`
	Signatures []jsonSignature `json:"signatures"`
}

type jsonSignature struct {
	Member intent.Key       `json:"member"`
	Sig    intent.Signature `json:"sig"`
}

type jsonEpoch struct {
	Members     any             `json:"members"` // a copy for readers; the header body is authoritative
	HeaderBody  string          `json:"header_body"`
	Certificate jsonCertificate `json:"certificate"`
}

func (c *Certificate) toJSON() jsonCertificate {
	out := jsonCertificate{View: &c.View, Signatures: []jsonSignature{}}
	for _, s := range c.Signatures {
		out.Signatures = append(out.Signatures, jsonSignature(s))
	}
	return out
}

func (j *jsonCertificate) certificate(field, body string) (Certificate, error) {
	var c Certificate
	if j.View != nil {
		c.View = *j.View
	} else if body != "" { // Without a body it is no proof at all, which its check reports.
		return c, fmt.Errorf("%w: the certificate of %s has no view", ErrEncoding, field)
	}
	for _, s := range j.Signatures {
		c.Signatures = append(c.Signatures, MemberSignature(s))
	}
	var err error
	if c.Body, err = hex.DecodeString(body); err != nil {
		return c, fmt.Errorf("%w: %s: %w", ErrEncoding, field, err)
	}
	return c, nil
}

// MarshalJSON returns the Proof object of the API.
func (r *Receipt) MarshalJSON() ([]byte, error) {
	h, err := ParseHeader(r.Certificate.Body)
	if err != nil {
		return nil, err
	}
	header, err := h.MarshalJSON()
	if err != nil {
		return nil, fmt.Errorf("encoding a header: %w", err)
	}
	epochs, err := r.Epochs.toJSON()
	if err != nil {
		return nil, err
	}

	return json.Marshal(jsonReceipt{
		ID: r.ID, Height: h.Height, Leaf: hex.EncodeToString(r.Proof.Leaf), Index: &r.Proof.Index, Size: r.Proof.Size,
		Path: pathToJSON(r.Proof.Path), OutcomeRoot: h.OutcomeRoot.Hex(), Header: header,
		HeaderBody: hex.EncodeToString(r.Certificate.Body), Certificate: r.Certificate.toJSON(), Epochs: epochs,
	})
}

// UnmarshalJSON reads the Proof object of the API. It returns [ErrAltered] if a copy of what a header body
// contains (height, header, outcome root, members) differs from that body.
func (r *Receipt) UnmarshalJSON(b []byte) error {
	var in jsonReceipt
	if err := unmarshalProof(b, &in); err != nil {
		return err
	}
	leaf, err := hex.DecodeString(in.Leaf)
	if err != nil {
		return fmt.Errorf("%w: leaf: %w", ErrEncoding, err)
	}

	*r = Receipt{ID: in.ID}
	if r.Proof, err = proofFromJSON(leaf, in.Index, in.Size, in.Path); err != nil {
		return err
	}
	if r.Certificate, err = in.Certificate.certificate("header_body", in.HeaderBody); err != nil {
		return err
	}
	if r.Epochs, err = epochsFromJSON(in.Epochs); err != nil {
		return err
	}

	return checkCopies(b, r)
}

func pathToJSON(path []intent.Hash) []string {
	out := make([]string, len(path))
	for k := range path {
		out[k] = path[k].Hex()
	}
	return out
}

// unmarshalProof reads JSON as verifiers in other languages do: the case of a name counts, and no name occurs twice.
func unmarshalProof(b []byte, v any) error {
	err := jsonv2.Unmarshal(b, v,
		json.DefaultOptionsV1(), jsonv2.MatchCaseInsensitiveNames(false), jsontext.AllowDuplicateNames(false))
	if err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}

	return nil
}

// maxProofSize is the largest number that JavaScript reads exactly.
const maxProofSize = 1<<53 - 1

func proofFromJSON(leaf []byte, index *uint64, size uint64, path []string) (Proof, error) {
	switch {
	case size == 0: // It is no proof at all, which its check reports.
		return Proof{Leaf: leaf}, nil
	case index == nil || path == nil || size > maxProofSize:
		return Proof{}, fmt.Errorf("%w: a proof needs an index, a path, and a size below 2^53", ErrEncoding)
	}

	p := Proof{Leaf: leaf, Index: *index, Size: size}
	for _, text := range path {
		h, err := intent.ParseHex(text)
		if err != nil {
			return Proof{}, fmt.Errorf("%w: path: %w", ErrEncoding, err)
		}
		p.Path = append(p.Path, h)
	}
	return p, nil
}

func (e Epochs) toJSON() (out []jsonEpoch, err error) {
	for k := range e {
		h, err := ParseHeader(e[k].Body)
		if err != nil {
			return nil, err
		}
		out = append(out, jsonEpoch{h.Members, hex.EncodeToString(e[k].Body), e[k].toJSON()})
	}
	return out, nil
}

func epochsFromJSON(in []jsonEpoch) (epochs Epochs, err error) {
	for k := range in {
		c, err := in[k].Certificate.certificate("header_body", in[k].HeaderBody)
		if err != nil {
			return nil, err
		}
		epochs = append(epochs, c)
	}
	return epochs, nil
}
