package client

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestAStatusIsVerifiedWithTheNetworkFile(t *testing.T) {
	b, err := os.ReadFile("../../docs/spec/vectors/receipt.json")
	if err != nil {
		t.Fatal(err)
	}
	var golden struct {
		Network network.File    `json:"network"`
		Receipt json.RawMessage `json:"receipt"`
	}
	if err := json.Unmarshal(b, &golden); err != nil {
		t.Fatal(err)
	}

	var receipt struct {
		ID     intent.ID `json:"id"`
		Height uint64    `json:"height"`
	}
	if err := json.Unmarshal(golden.Receipt, &receipt); err != nil {
		t.Fatal(err)
	}

	status := func(id intent.ID, height uint64, proof string) *IntentStatus {
		return &IntentStatus{ID: id, State: Accepted, Accepted: &Acceptance{Height: height, Proof: json.RawMessage(proof)}}
	}
	if h, err := status(receipt.ID, receipt.Height, string(golden.Receipt)).Verify(&golden.Network); err != nil || h.Height != receipt.Height {
		t.Errorf("got %+v, %v, want the header of height %d", h, err, receipt.Height)
	}

	redated := status(receipt.ID, receipt.Height, string(golden.Receipt))
	redated.Accepted.Time = 1
	otherView := status(receipt.ID, receipt.Height, string(golden.Receipt))
	otherView.Accepted.View = 99

	for name, c := range map[string]struct {
		status *IntentStatus
		says   string
	}{
		"pending":        {&IntentStatus{ID: receipt.ID, State: Pending}, "no receipt"},
		"no receipt":     {status(receipt.ID, receipt.Height, ""), "no receipt"},
		"another intent": {status(intent.TextID([]byte("x")), receipt.Height, string(golden.Receipt)), "the receipt is of " + receipt.ID.String()},
		"another height": {status(receipt.ID, 9, string(golden.Receipt)), "tells 9"},
		"another time":   {redated, "accepted.time"},
		"another view":   {otherView, "accepted.view"},
		"a forged leaf":  {status(receipt.ID, receipt.Height, strings.Replace(string(golden.Receipt), `"leaf": "`, `"leaf": "00`, 1)), "leaf"},
	} {
		if _, err := c.status.Verify(&golden.Network); !errors.Is(err, ErrUnproven) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got %v, want %v and %q", name, err, ErrUnproven, c.says)
		}
	}
}
