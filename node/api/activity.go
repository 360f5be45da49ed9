package api

import (
	"context"

	"github.com/phantom-paradox/paradox/intent"
)

// Activity has the savings from netting since this node began to count, and the last settled heights.
type Activity struct {
	Since   uint64          `json:"since" doc:"the first height that is counted"`
	Height  uint64          `json:"height" doc:"the last one"`
	Intents uint64          `json:"intents"`
	Legs    uint64          `json:"legs" doc:"transfers that they mean"`
	Changes uint64          `json:"changes" doc:"balance changes that settled them"`
	Mints   []Saving        `json:"mints"`
	Heights []ActivityPoint `json:"heights" doc:"the last 60 that were settled, the oldest first"`
}

// Saving compares the gross and net volume of a mint.
type Saving struct {
	Mint   intent.Key `json:"mint"`
	Symbol string     `json:"symbol"`
	Gross  Sum        `json:"gross" doc:"what would have moved one by one"`
	Net    Sum        `json:"net" doc:"what moved"`
}

// ActivityPoint is a settled height as a point of a chart.
type ActivityPoint struct {
	Height  uint64            `json:"height"`
	Time    int64             `json:"time" doc:"the header's"`
	Intents int               `json:"intents"`
	Gross   map[string]string `json:"gross" doc:"by mint"`
	Net     map[string]string `json:"net" doc:"by mint"`
	Decided int64             `json:"decided_ms,omitempty" doc:"how long its intents waited at this node for the decision, on average"`
	Final   int64             `json:"final_ms,omitempty" doc:"from the decision to the settlement, finalised"`
}

// Unmoved returns how much of the money did not have to move.
func (s Saving) Unmoved() Sum { return Sum(s.Gross.int128().Sub(s.Net.int128())) }

// Share returns the same as a percentage, rounded down.
func (s Saving) Share() int {
	gross := s.Gross.int128().Float()
	if gross == 0 {
		return 0
	}
	return int(100 * max(0, 1-s.Net.int128().Float()/gross))
}

func (s *Server) registerActivity(o operations) {
	get(o, "/api/activity", "getActivity", "node", "What netting saved, in total and over the last heights", "",
		func(ctx context.Context, _ *none) (*Activity, error) { return s.backend.Activity(ctx) })
}
