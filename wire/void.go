package wire

import "github.com/phantom-paradox/paradox/intent"

// A VoidCause is the reason why confirmations are void.
type VoidCause string

// The causes of a void.
const (
	// VoidGeneration means that a forced withdrawal or a rollback came before the height was settled.
	VoidGeneration VoidCause = "generation"
	// VoidOmitted means that a quorum settled the height without intents that a quorum had confirmed.
	VoidOmitted VoidCause = "omitted"
)

// Explain returns the cause as a clause for people.
func (c VoidCause) Explain() string {
	if c == VoidOmitted {
		return "the committee broke its confirmation and settled another batch"
	}
	return "a forced withdrawal or a rollback came before the settlement"
}

// Void reports that intents which were confirmed in one height and generation did not settle in it.
type Void struct {
	Height     uint64    `json:"height"`
	Generation uint32    `json:"generation"`
	Cause      VoidCause `json:"cause" enum:"generation,omitted"`
	Time       int64     `json:"time"`
	Intents    int       `json:"intents"`

	// Confirmation is set only in the status of an intent.
	Confirmation *Confirmation `json:"confirmation,omitempty"`
}

// Voids is a page of voids, newest first.
type Voids struct {
	Voids []Void `json:"voids"`
	Next  string `json:"next,omitempty"`
}

// VoidEvidence has a void with its intents and the certified slices that confirmed them.
type VoidEvidence struct {
	Void   Void             `json:"void"`
	IDs    []intent.ID      `json:"ids"`
	Slices []CertifiedSlice `json:"slices"`
}

// A CertifiedSlice is the body of a slice with the commits of a quorum.
type CertifiedSlice struct {
	SliceBody   Hex         `json:"slice_body"`
	Certificate Certificate `json:"certificate"`
}
