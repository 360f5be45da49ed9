package ledger

import (
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A Confirmation proves to anyone with the network file that the committee has put an intent into a
// slice, so that the header of the height must take it. It counts until [Slice.Until]; afterwards only
// the [Receipt] does. Its JSON is the Confirmation object of the HTTP API (docs/spec/slices.md).
type Confirmation struct {
	ID intent.ID
	// Proof leads from the intent to the root of the slice.
	Proof Proof
	// Certificate has the slice as its body.
	Certificate Certificate
	// Epochs are the changes of members before it, oldest first.
	Epochs Epochs
}

// Verify checks the confirmation with the network file alone and returns its slice. The caller
// compares [Slice.Until] with the clock. Every past committee passes; see [Confirmation.VerifyFrom].
func (c *Confirmation) Verify(f *network.File) (*Slice, error) {
	members, epoch, err := c.Epochs.Members(f)
	if err != nil {
		return nil, err
	}
	return c.VerifyBy(f, Committee{Epoch: epoch, Members: members})
}

// VerifyBy is [Confirmation.Verify] for a caller that has verified that its Epochs lead to signers.
func (c *Confirmation) VerifyBy(f *network.File, signers Committee) (*Slice, error) {
	if f.Params.Slice == 0 {
		return nil, fmt.Errorf("%w: the network has no window, so it confirms nothing", ErrCertificate)
	}

	s, err := c.Certificate.VerifySlice(f.Hash(), signers.Members)
	switch {
	case err != nil:
		return nil, err
	case s.Epoch != signers.Epoch:
		return nil, fmt.Errorf("%w: its slice is of epoch %d, the members known are of %d",
			ErrCertificate, s.Epoch, signers.Epoch)
	}

	if err := c.Proof.VerifyAccepted(c.ID, s.Root); err != nil {
		return nil, err
	}
	return s, nil
}

type jsonConfirmation struct {
	ID          intent.ID       `json:"id"`
	Height      uint64          `json:"height"`
	Slice       uint32          `json:"slice"`
	Time        int64           `json:"time"`
	Index       *uint64         `json:"index"`
	Size        uint64          `json:"size"`
	Path        []string        `json:"path"`
	SliceBody   string          `json:"slice_body"`
	Certificate jsonCertificate `json:"certificate"`
	Epochs      []jsonEpoch     `json:"epochs,omitempty"`
}

// MarshalJSON returns the Confirmation object of the API.
func (c *Confirmation) MarshalJSON() ([]byte, error) {
	s, err := ParseSlice(c.Certificate.Body)
	if err != nil {
		return nil, err
	}
	epochs, err := c.Epochs.toJSON()
	if err != nil {
		return nil, err
	}

	return json.Marshal(jsonConfirmation{
		ID: c.ID, Height: s.Height, Slice: s.Slice, Time: s.Time,
		Index: &c.Proof.Index, Size: c.Proof.Size, Path: pathToJSON(c.Proof.Path),
		SliceBody: hex.EncodeToString(c.Certificate.Body), Certificate: c.Certificate.toJSON(), Epochs: epochs,
	})
}

// UnmarshalJSON reads the Confirmation object of the API. It returns [ErrAltered] if height, slice, time or the
// members of an epoch differ from the signed bodies.
func (c *Confirmation) UnmarshalJSON(b []byte) error {
	var in jsonConfirmation
	err := unmarshalProof(b, &in)
	if err != nil {
		return err
	}

	*c = Confirmation{ID: in.ID}
	if c.Proof, err = proofFromJSON(AcceptedLeaf(in.ID), in.Index, in.Size, in.Path); err != nil {
		return err
	}
	if c.Certificate, err = in.Certificate.certificate("slice_body", in.SliceBody); err != nil {
		return err
	}
	if c.Epochs, err = epochsFromJSON(in.Epochs); err != nil {
		return err
	}

	return checkCopies(b, c)
}
