package wire

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/netting"
)

// Rounds is a page of heights, newest first.
type Rounds struct {
	Rounds []Round `json:"rounds"`
	Next   string  `json:"next,omitempty"`
	Incomplete
}

// Round is a decided height.
type Round struct {
	Header      Header      `json:"header"`
	Certificate Certificate `json:"certificate"`
	Outcome     Outcome     `json:"outcome"`
	Settlement  Settlement  `json:"settlement"`
	Decided     int64       `json:"decided"`
}

// Header has the fields of a header body, and the header's digest.
type Header struct {
	Network        intent.Hash `json:"network"`
	Epoch          uint32      `json:"epoch"`
	Height         uint64      `json:"height"`
	Generation     uint32      `json:"generation"`
	Time           int64       `json:"time"`
	View           uint32      `json:"view"`
	Leader         intent.Key  `json:"leader"`
	VRFOutput      Digest      `json:"vrf_output"`
	VRFProof       Hex         `json:"vrf_proof"`
	Previous       Digest      `json:"previous"`
	Batch          string      `json:"batch"`
	Count          uint64      `json:"count"`
	Bytes          uint64      `json:"bytes"`
	OutcomeRoot    Digest      `json:"outcome_root"`
	StateDigest    Digest      `json:"state_digest"`
	CutNumber      uint64      `json:"cut_number,string"`
	CutHash        Digest      `json:"cut_hash"`
	SettlementHead Digest      `json:"settlement_head"`
	Members        []Member    `json:"members,omitempty"`
	Digest         Digest      `json:"digest"`
}

// Certificate has the commits of a quorum in one view.
type Certificate struct {
	View       uint32      `json:"view"`
	Signatures []Signature `json:"signatures"`
}

// Signature is one member's signature.
type Signature struct {
	Member intent.Key       `json:"member"`
	Sig    intent.Signature `json:"sig"`
}

// Outcome summarises the effects of a batch.
type Outcome struct {
	Accepted int               `json:"accepted"`
	Legs     int               `json:"legs"`
	Changes  int               `json:"changes"`
	Items    int               `json:"items"`
	Gross    map[string]string `json:"gross"`
	Net      map[string]string `json:"net"`

	Payments int      `json:"payments,omitempty"`
	Netted   []Netted `json:"netted,omitempty"`
}

// Settlement is the progress of a height on chain.
type Settlement struct {
	State        lifecycle.Stage `json:"state" enum:"waiting,certifying,applying,undoing,settled,dropped,passed"`
	Transactions []string        `json:"transactions"`
	Slot         uint64          `json:"slot,omitempty"`
	Time         int64           `json:"time,omitempty"`
	Chunks       int             `json:"chunks"`
	Applied      int             `json:"applied"`
	Milliseconds int64           `json:"milliseconds,omitempty"`
	Error        string          `json:"error,omitempty"`
	// Unverified is set if this node has not read the transactions on Solana, and only a peer has named them.
	Unverified bool `json:"unverified,omitempty"`
}

// Final reports whether the settlement of the height has ended.
func (s *Settlement) Final() bool {
	return s.State == lifecycle.StageSettled || s.State == lifecycle.StageDropped
}

// Proof is the Merkle proof that connects an accepted intent with a certified header.
type Proof struct {
	ID          intent.ID   `json:"id"`
	Intent      IntentJSON  `json:"intent,omitempty"`
	Height      uint64      `json:"height"`
	Leaf        Hex         `json:"leaf"`
	Index       uint64      `json:"index"`
	Size        uint64      `json:"size"`
	Path        []Digest    `json:"path"`
	OutcomeRoot Digest      `json:"outcome_root"`
	Header      Header      `json:"header"`
	HeaderBody  Hex         `json:"header_body"`
	Certificate Certificate `json:"certificate"`
	Epochs      []Epoch     `json:"epochs,omitempty"`

	EpochsOmitted int `json:"epochs_omitted,omitempty"`
}

// Batch has a batch's root, and a page of the intents that it accepts.
type Batch struct {
	CID      string        `json:"cid"`
	Network  intent.Hash   `json:"network"`
	Height   uint64        `json:"height"`
	Previous *string       `json:"previous"`
	Count    int           `json:"count"`
	Bundles  []Bundle      `json:"bundles"`
	Intents  []BatchIntent `json:"intents"`
	Next     string        `json:"next,omitempty"`
}

// Bundle is a block of intents, some of which the batch accepts.
type Bundle struct {
	CID   string `json:"cid"`
	Taken []int  `json:"taken"`
}

// BatchIntent is an intent of a batch.
type BatchIntent struct {
	ID     intent.ID  `json:"id"`
	Intent IntentJSON `json:"intent"`
}

// Activity has the savings from netting since this node began to count, and the last settled heights.
type Activity struct {
	Since   uint64          `json:"since"`
	Height  uint64          `json:"height"`
	Intents uint64          `json:"intents"`
	Legs    uint64          `json:"legs"`
	Changes uint64          `json:"changes"`
	Mints   []Saving        `json:"mints"`
	Heights []ActivityPoint `json:"heights"`

	Confirmed int64    `json:"confirmed_ms,omitempty"`
	Savings   *Savings `json:"savings,omitempty"`
}

// Saving compares the gross and net volume of a mint.
type Saving struct {
	Mint   intent.Key `json:"mint"`
	Symbol string     `json:"symbol"`
	Gross  Sum        `json:"gross"`
	Net    Sum        `json:"net"`
}

// Savings are the sums over the heights whose savings a node has counted.
type Savings struct {
	Since   uint64   `json:"since"`
	Heights uint64   `json:"heights"`
	Mints   []Netted `json:"mints"`
}

// Netted is what netting did in one mint. Its amounts are base units.
type Netted struct {
	Mint    intent.Key `json:"mint"`
	Owed    string     `json:"owed"`
	Moved   string     `json:"moved"`
	Saved   string     `json:"saved"`
	Percent string     `json:"percent"`
}

// NewNetted returns the figures of a mint as the API has them.
func NewNetted(mint intent.Key, n netting.Netted) Netted {
	return Netted{Mint: mint, Owed: n.Owed.String(), Moved: n.Moved.String(), Saved: n.Saved().String(),
		Percent: n.Percent()}
}

// ActivityPoint is a settled height as a point of a chart.
type ActivityPoint struct {
	Height  uint64            `json:"height"`
	Time    int64             `json:"time"`
	Intents int               `json:"intents"`
	Gross   map[string]string `json:"gross"`
	Net     map[string]string `json:"net"`
	Decided int64             `json:"decided_ms,omitempty"`
	Final   int64             `json:"final_ms,omitempty"`
	Netted  []Netted          `json:"netted,omitempty"`
}
