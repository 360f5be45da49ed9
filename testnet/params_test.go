package testnet

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// planned writes the files of a new testnet, starts nothing, and returns its home and its network file.
func planned(t *testing.T, o Options) (string, *network.File) {
	t.Helper()
	r := &running{home: t.TempDir(), o: o}
	if err := r.plan(t.Context()); err != nil {
		t.Fatal(err)
	}

	members, wallets, err := makeKeys(r.home, r.settings)
	if err != nil {
		t.Fatal(err)
	}

	g := ground{program: members[0].Key, code: [32]byte{1}, cluster: [32]byte{2}, gap: r.settings.gap()}
	f, err := makeNetwork(r.home, r.settings, members, wallets, g, time.Unix(1_800_000_000, 0))
	if err != nil {
		t.Fatal(err)
	}
	return r.home, f
}

func TestFoundingParamsAreThoseOfARealCluster(t *testing.T) {
	for pace, tick := range map[Pace]int64{Alpenglow: 1000, TowerBFT: 5000} {
		_, f := planned(t, Options{Pace: pace, FoundingParams: true})

		want := network.DefaultParams()
		want.Tick, want.SettlerBps = tick, settlerBps
		want.CutMargin = map[Pace]uint64{Alpenglow: 7, TowerBFT: 5}[pace]
		if f.Params != want {
			t.Errorf("%s: got %+v, want %+v", pace, f.Params, want)
		}
	}
}

func TestFoundingParamsAreRefusedForATestnetWithLocalOnes(t *testing.T) {
	for _, founding := range []bool{false, true} {
		home, _ := planned(t, Options{FoundingParams: founding})
		r := &running{home: home, o: Options{FoundingParams: true, Observers: -1}, settings: &settings{Founded: true}}

		var refusal *OptionError
		if err := r.plan(t.Context()); errors.As(err, &refusal) == founding || founding && err != nil {
			t.Errorf("founded with the flag: %t; got %v, want a refusal: %t", founding, err, !founding)
		}
	}
}

func TestATestnetKeepsItsSessionsAndBalances(t *testing.T) {
	home, f := planned(t, Options{Window: 5 * time.Second, PromptSessions: true, MaxWallets: 20_000})
	if p := f.Params; p.PromptSessions != 1 || p.MaxWallets != 20_000 {
		t.Fatalf("got %+v, want prompt sessions and 20000 balances", p)
	}

	plain, _ := planned(t, Options{})
	for _, c := range []struct {
		home    string
		options Options
		refused string
	}{
		{home, Options{}, ""},
		{home, Options{PromptSessions: true, MaxWallets: 20_000}, ""},
		{home, Options{MaxItems: 5000}, "--max-items"},
		{home, Options{MaxWallets: 3000}, "--max-wallets"},
		{plain, Options{PromptSessions: true}, "--prompt-sessions"},
	} {
		c.options.Observers = -1
		r := &running{home: c.home, o: c.options, settings: &settings{Founded: true}}

		refusal := new(OptionError)
		if err := r.plan(t.Context()); err != nil && !errors.As(err, &refusal) {
			t.Fatal(err)
		}
		if refusal.Flag != c.refused {
			t.Errorf("%+v: got a refusal of %q, want of %q", c.options, refusal.Flag, c.refused)
		}
	}
}
