package thinning

import (
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A home has one height an hour. Height n counts event n.
const (
	founded    = 1_700_000_000
	heights    = 30
	lastPruned = 25
	changedAt  = 5
	depositAt  = 10
	skippedAt  = 15
)

type eventList []ledger.Event

func (l eventList) Events(after, to uint64) ([]ledger.Event, error) {
	return l[min(after, uint64(len(l))):min(to, uint64(len(l)))], nil
}

// An emptyIndex has not begun, so that only certificates are thinned.
type emptyIndex struct{ Index }

func (emptyIndex) Unthinned() (after, last uint64, _ error) { return 0, 0, nil }

func must(t *testing.T, errs ...error) {
	t.Helper()

	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func timeOf(height uint64) time.Time { return time.Unix(founded+3600*int64(height), 0) }

func newHome(t *testing.T) Config {
	t.Helper()

	store, err := storage.Open(t.TempDir(), storage.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, store.Close()) })

	recs, err := records.Open(store)
	must(t, err)

	file, _ := consensustest.NewNetwork(t, 1, func(*network.File) {})

	for height := uint64(1); height <= heights; height++ {
		h := ledger.Header{
			Instance: ledger.Instance{Height: height}, Time: timeOf(height).Unix(), Cut: ledger.Cut{Number: height},
			Batch: ledger.BlockCID(nil), VRFProof: make([]byte, 81),
		}
		if height == changedAt {
			h.Members = file.Members
		}

		must(t, recs.PutCertificate(height, &ledger.Certificate{Body: h.Body(), Signatures: []ledger.MemberSignature{{}}}))
	}

	must(t, recs.DeleteCertificate(skippedAt), recs.PruneHeight(lastPruned, nil))

	events := slices.Repeat(eventList{{Tag: ledger.EventSettled}}, heights)
	events[depositAt-1].Tag = ledger.EventDeposit

	return Config{
		Settings: &config.History{Size: "6GiB", Thin: true}, Store: store, Records: recs, Log: events, Index: emptyIndex{},
		Height: func() uint64 { return heights }, Clock: time.Now, Logger: slog.New(slog.DiscardHandler),
	}
}

func TestWhichCertificatesGo(t *testing.T) {
	all := []uint64{1, 2, 3, 4, 6, 7, 8, 11, 12, 13, 17, 18, 19, 20, 21, 22, 23, 24}
	weekAfterThird := func() time.Time { return timeOf(3).Add(sparedAge) }

	for name, c := range map[string]struct {
		change func(*Config)
		want   []uint64
	}{
		"with the setting":      {func(*Config) {}, all},
		"on a volume with room": {func(c *Config) { c.Settings.Thin = false }, nil},
		"in an archive":         {func(c *Config) { c.Settings.Archive = true }, nil},
		"within a week":         {func(c *Config) { c.Clock = weekAfterThird }, all[:2]},
		"with a late webhook":   {func(c *Config) { c.Needed = func() uint64 { return 4 } }, all[:3]},
		"without the events":    {func(c *Config) { c.Log = eventList{} }, nil},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := newHome(t)
			c.change(&cfg)
			must(t, New(cfg).Pass(t.Context()), New(cfg).Pass(t.Context()))

			var got []uint64

			for height := uint64(1); height <= heights; height++ {
				certificate, err := cfg.Records.Certificate(height)
				must(t, err)

				if certificate == nil && height != skippedAt {
					got = append(got, height)
				}
			}

			if !slices.Equal(got, c.want) {
				t.Errorf("got %v deleted, want %v", got, c.want)
			}
		})
	}
}

// A fakeVolume has 10 GiB. Its sizes are in MiB, and lasting is the part of used that pruning leaves.
type fakeVolume struct {
	isOld               bool
	used, lasting, free uint64
}

func (v fakeVolume) PredatesThinning() (bool, error) { return v.isOld, nil }

func (v fakeVolume) TreeBytes(map[string]string) (uint64, error) { return v.lasting << 20, nil }

func (v fakeVolume) Usage() (storage.Usage, error) {
	return storage.Usage{Tree: v.used << 20, Free: v.free << 20, Min: storage.DefaultMinFree, Volume: 10 << 30}, nil
}

func TestAnUpgradedHomeKeepsItsCertificatesUntilItsVolumeIsFull(t *testing.T) {
	for name, c := range map[string]struct {
		volume   fakeVolume
		canPrune bool
		want     bool
	}{
		"a new home, half full":       {fakeVolume{false, 5000, 4900, 5000}, false, true},
		"an old home, half full":      {fakeVolume{true, 5000, 4900, 5000}, false, false},
		"an old home, 97 % full":      {fakeVolume{true, 9700, 9600, 300}, false, false},
		"an old home about to stop":   {fakeVolume{true, 9800, 9700, 200}, false, true},
		"an old home that can prune":  {fakeVolume{true, 9800, 2000, 200}, true, false},
		"an old home among big files": {fakeVolume{true, 30, 20, 100}, false, false},
		"a new home among big files":  {fakeVolume{false, 30, 20, 0}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			settings, err := config.LoadWithoutFile(config.Sources{UserDir: t.TempDir()}, nil)
			must(t, err)

			cfg := newHome(t)
			cfg.Settings = &settings.History
			cfg.Volume = c.volume
			cfg.CanPrune = func() bool { return c.canPrune }
			must(t, New(cfg).Pass(t.Context()))

			oldest, err := cfg.Records.Certificate(1)
			if got := oldest == nil; got != c.want || err != nil {
				t.Errorf("the oldest certificate is deleted: got %t, %v; want %t", got, err, c.want)
			}
		})
	}
}

func TestARetiredHomeKeepsItsCertificatesOnAFullVolume(t *testing.T) {
	cfg := newHome(t)
	cfg.Settings = &config.History{Size: "auto"}
	cfg.Volume = fakeVolume{true, 9800, 2000, 200}
	cfg.IsRetired = func() bool { return true }
	must(t, New(cfg).Pass(t.Context()))

	if oldest, err := cfg.Records.Certificate(1); oldest == nil || err != nil {
		t.Errorf("got %v, %v, want the oldest certificate", oldest, err)
	}
}

func TestTheForecastHasThePaceOfTheLastDay(t *testing.T) {
	cfg := newHome(t)
	cfg.Clock = func() time.Time { return timeOf(heights) }

	thinner := New(cfg)
	must(t, thinner.Pass(t.Context()))

	certificate, err := cfg.Records.EncodedCertificate(heights)
	must(t, err)

	least := 24 * uint64(len(certificate))
	if f := thinner.Forecast(); f.PerDay < least || f.PerDay > 2*least || f.ThinnedPerDay > f.PerDay/4 {
		t.Errorf("got %+v, want %d to %d bytes a day, and a quarter at most when thinned", f, least, 2*least)
	}
}

func TestOnlyEventsThatDoNotFitAreThinnedOnArrival(t *testing.T) {
	const tooMany = 1 << 50

	store := newHome(t).Store
	bounded := OnArrival(&config.History{Size: "6GiB"}, store)
	archive := OnArrival(&config.History{Size: "6GiB", Archive: true}, store)

	got := [...]bool{bounded(1000), bounded(tooMany), archive(tooMany), OnArrival(&config.History{}, store)(tooMany)}
	if want := [...]bool{false, true, false, false}; got != want {
		t.Errorf("few, many, in an archive and without a bound: got %v, want %v", got, want)
	}
}
