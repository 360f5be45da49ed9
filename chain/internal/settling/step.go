package settling

import (
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/internal/lifecycle"
)

// A stepKind is the operation that a transaction performs on the vault.
type stepKind uint8

const (
	stepCertify stepKind = iota + 1
	stepApply
	stepUnapply
	stepDrop
)

// A step identifies the first instruction of a job's transaction. A step that is under way is not built a second time.
type step struct {
	kind  stepKind
	chunk int // of stepApply its index; of stepUnapply how many chunks are applied
}

// String returns the step's text, in logs and in the journal.
func (p step) String() string {
	switch p.kind {
	case stepCertify:
		return "certify"
	case stepApply:
		return fmt.Sprintf("apply %d", p.chunk)
	case stepUnapply:
		return fmt.Sprintf("unapply %d", p.chunk)
	case stepDrop:
		return "drop"
	}
	return "unknown step"
}

// parseStep reads a step's text.
func parseStep(text string) (step, error) {
	var p step
	if n, err := fmt.Sscanf(text, "apply %d", &p.chunk); n == 1 && err == nil {
		p.kind = stepApply
	}

	if n, err := fmt.Sscanf(text, "unapply %d", &p.chunk); n == 1 && err == nil {
		p.kind = stepUnapply
	}

	switch text {
	case "certify":
		p.kind = stepCertify
	case "drop":
		p.kind = stepDrop
	}

	if p.kind == 0 || p.String() != text {
		return step{}, fmt.Errorf("unknown step %q in the journal", text)
	}

	return p, nil
}

// MarshalCBOR writes the step as its text.
func (p step) MarshalCBOR() ([]byte, error) { return cbor.Marshal(p.String()) }

// UnmarshalCBOR reads what MarshalCBOR wrote.
func (p *step) UnmarshalCBOR(b []byte) error {
	var text string
	if err := cbor.Unmarshal(b, &text); err != nil {
		return err
	}
	read, err := parseStep(text)
	*p = read
	return err
}

// A mark is how far the chain was with a job when it was last looked at: the stage, and in it the number of chunks. The
// zero mark is none.
type mark struct {
	stage lifecycle.Stage
	at    uint64
}
