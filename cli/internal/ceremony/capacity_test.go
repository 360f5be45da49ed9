package ceremony

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func draftWith(o Options) (*network.File, error) {
	key := func(b byte) string { return intent.Key{b}.String() }

	o.Name = "game"
	o.Cluster = "devnet"
	o.ProgramID = key(1)
	o.FeeOwner = key(2)
	o.Mints = []string{"USD:" + key(3) + ":6"}
	o.Now = time.Unix(1_800_000_000, 0)
	return o.Draft()
}

func TestADraftTakesPromptSessionsAndLargeHeights(t *testing.T) {
	for _, o := range []Options{
		{Window: 30 * time.Second, PromptSessions: true},
		{MaxWallets: 3001},
		{MaxWallets: 60_000, DropTime: 10 * time.Minute},
	} {
		if _, err := draftWith(o); err != nil {
			t.Errorf("%+v: got %v, want a draft", o, err)
		}
	}
}

func TestADraftRefusesWhatCannotWork(t *testing.T) {
	for want, o := range map[string]Options{
		"needs a window":          {PromptSessions: true},
		"--max-wallets is 60001":  {MaxWallets: 60_001},
		"--max-wallets is -1":     {MaxWallets: -1},
		"--drop-time of at least": {MaxWallets: 3001, DropTime: 599 * time.Second},
	} {
		if _, err := draftWith(o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want an error with %q", o, err, want)
		}
	}
}

func TestAShortDropTimeIsAcceptedForSmallHeightsAndOnTheModel(t *testing.T) {
	for _, o := range []Options{
		{DropTime: time.Minute},
		{DropTime: time.Minute, MaxWallets: 20_000, CodeHash: intent.Hash(model.CodeHash()).String()},
	} {
		if _, err := draftWith(o); err != nil {
			t.Errorf("%+v: got %v, want a draft", o, err)
		}
	}
}

func TestADraftWarnsOfLimitsThatBind(t *testing.T) {
	for want, o := range map[string]Options{
		"max_intents allows 20000, and max_batch_bytes": {MaxWallets: 60_000},
		"at least --max-batch-bytes 9600000]":           {MaxWallets: 60_000, MaxIntents: 30_000},

		"[]": {MaxWallets: 60_000, MaxIntents: 30_000, MaxBatchBytes: 9_600_000},
	} {
		f, err := draftWith(o)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(Warnings(f)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestADraftHasTheGivenLimitOfItems(t *testing.T) {
	for given, want := range map[int]int{0: 1024, 50_000: 50_000} {
		if f, err := draftWith(Options{MaxItems: given}); err != nil || f.Params.MaxItems != want {
			t.Errorf("--max-items %d: got %+v, %v, want the limit %d", given, f, err, want)
		}
	}
}
