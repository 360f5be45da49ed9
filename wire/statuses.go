package wire

import "github.com/phantom-paradox/paradox/intent"

const (
	// MaxStatuses bounds the ids of one request for statuses, which keeps the answer near a megabyte.
	MaxStatuses = 500
	// StatusesPerRequest is the number of ids that count as one request against the caller's rate limit.
	StatusesPerRequest = 100
)

// StatusRequests returns how many requests a list of n ids counts as.
func StatusRequests(n int) int { return (n + StatusesPerRequest - 1) / StatusesPerRequest }

// StatusIDs is a request for the statuses of several intents.
type StatusIDs struct {
	IDs []intent.ID `json:"ids" minItems:"1" maxItems:"500"`
}

// Statuses has the statuses of several intents, in the order of the request. It can end early, but is never empty.
type Statuses struct {
	Statuses []StatusEntry  `json:"statuses"`
	Heights  []SharedHeight `json:"heights"`
	Slices   []SharedSlice  `json:"slices"`
}

// A StatusEntry has either a status or the problem with which a request for that status alone would fail.
type StatusEntry struct {
	Status *ListedStatus `json:"status,omitempty"`
	// Height is an index into [Statuses.Heights], and Slice one into [Statuses.Slices].
	Height  *int     `json:"height,omitempty"`
	Slice   *int     `json:"slice,omitempty"`
	Problem *Problem `json:"problem,omitempty"`
}

// A ListedStatus is an [IntentStatus] without the parts that it shares with the other intents of its height or slice.
type ListedStatus struct {
	IntentStatus

	Accepted  *ListedAcceptance   `json:"accepted,omitempty"`
	Confirmed *ListedConfirmation `json:"confirmed,omitempty"`
}

// A ListedAcceptance is an [Acceptance] with only the intent's own part of the proof.
type ListedAcceptance struct {
	Acceptance

	Proof *ListedProof `json:"proof,omitempty"`
}

// A ListedProof is the part of a [Proof] that differs between the intents of a height.
type ListedProof struct {
	ID     intent.ID `json:"id"`
	Height uint64    `json:"height"`
	Leaf   Hex       `json:"leaf"`
	Index  uint64    `json:"index"`
	Size   uint64    `json:"size"`
	Path   []Digest  `json:"path"`
}

// A SharedHeight has what the statuses of a height's intents have in common.
type SharedHeight struct {
	Proof   SharedProof   `json:"proof"`
	Settled *Transactions `json:"settled,omitempty"`
}

// A SharedProof is the rest of a [Proof] beside a [ListedProof].
type SharedProof struct {
	OutcomeRoot   Digest      `json:"outcome_root"`
	Header        Header      `json:"header"`
	HeaderBody    Hex         `json:"header_body"`
	Certificate   Certificate `json:"certificate"`
	Epochs        []Epoch     `json:"epochs,omitempty"`
	EpochsOmitted int         `json:"epochs_omitted,omitempty"`
}

// A ListedConfirmation is the part of a [Confirmation] that is listed with each intent of a slice.
type ListedConfirmation struct {
	ID     intent.ID `json:"id"`
	Height uint64    `json:"height"`
	Slice  uint32    `json:"slice"`
	Time   int64     `json:"time"`
	Index  uint64    `json:"index"`
	Size   uint64    `json:"size"`
	Path   []Digest  `json:"path"`
}

// A SharedSlice is the rest of a [Confirmation] beside a [ListedConfirmation].
type SharedSlice struct {
	SliceBody     Hex         `json:"slice_body"`
	Certificate   Certificate `json:"certificate"`
	Epochs        []Epoch     `json:"epochs,omitempty"`
	EpochsOmitted int         `json:"epochs_omitted,omitempty"`
}

// Split divides a status into its own part and the shared ones. A shared part is nil if the status lacks that proof.
func (s *IntentStatus) Split() (own *ListedStatus, height *SharedHeight, slice *SharedSlice) {
	own = &ListedStatus{IntentStatus: *s}

	if s.Accepted != nil {
		own.Accepted = &ListedAcceptance{Acceptance: *s.Accepted}
	}

	if s.Accepted != nil && s.Accepted.Proof != nil {
		p := s.Accepted.Proof
		own.Settled = nil
		own.Accepted.Proof = &ListedProof{
			ID: p.ID, Height: p.Height, Leaf: p.Leaf, Index: p.Index, Size: p.Size, Path: p.Path,
		}
		height = &SharedHeight{Settled: s.Settled, Proof: SharedProof{
			OutcomeRoot: p.OutcomeRoot, Header: p.Header, HeaderBody: p.HeaderBody, Certificate: p.Certificate,
			Epochs: p.Epochs, EpochsOmitted: p.EpochsOmitted,
		}}
	}

	if c := s.Confirmed; c != nil {
		own.Confirmed = &ListedConfirmation{
			ID: c.ID, Height: c.Height, Slice: c.Slice, Time: c.Time, Index: c.Index, Size: c.Size, Path: c.Path,
		}
		slice = &SharedSlice{
			SliceBody: c.SliceBody, Certificate: c.Certificate, Epochs: c.Epochs, EpochsOmitted: c.EpochsOmitted,
		}
	}

	return own, height, slice
}
