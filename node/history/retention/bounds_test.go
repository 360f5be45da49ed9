package retention

import (
	"testing"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

const mb = 1 << 20

// fakeDisk has a database in which reclaiming frees a part.
type fakeDisk struct {
	used, garbage, free uint64
	reclaimed           int
}

func (d *fakeDisk) Usage() (storage.Usage, error) {
	return storage.Usage{Tree: d.used, Free: d.free, Min: 100 * mb}, nil
}

func (d *fakeDisk) Compact() error {
	d.used, d.free, d.garbage = d.used-d.garbage, d.free+d.garbage, 0
	d.reclaimed++
	return nil
}

func TestBoundInBytes(t *testing.T) {
	for name, c := range map[string]struct {
		disk      fakeDisk
		bytes     uint64
		bound, to uint64
		reclaimed int
	}{
		"no bound":        {disk: fakeDisk{used: 900 * mb, free: 10 * mb}, to: 1},
		"below the bound": {disk: fakeDisk{used: 90 * mb, free: 9000 * mb}, bytes: 100 * mb, bound: 100 * mb, to: 1},
		"garbage only":    {disk: fakeDisk{used: 150 * mb, garbage: 60 * mb, free: 9000 * mb}, bytes: 100 * mb, bound: 100 * mb, to: 1, reclaimed: 1},

		"twice the bound":       {disk: fakeDisk{used: 200 * mb, free: 9000 * mb}, bytes: 100 * mb, bound: 100 * mb, to: 1 + 55 + 1, reclaimed: 1},
		"a volume of 500 MB":    {disk: fakeDisk{used: 400 * mb, free: 100 * mb}, bytes: 6000 * mb, bound: 300 * mb, to: 1 + 32 + 1, reclaimed: 1},
		"a volume of 190 MB":    {disk: fakeDisk{used: 40 * mb, free: 150 * mb}, bytes: 6000 * mb, bound: 45 * mb, to: 1},
		"other files leave 10":  {disk: fakeDisk{used: 40 * mb, free: 10 * mb}, bytes: 6000 * mb, bound: 40 * mb, to: 1},
		"other files leave 105": {disk: fakeDisk{used: 10 * mb, free: 105 * mb}, bytes: 6000 * mb, bound: 25 * mb, to: 1},
		"full, and a low bound": {disk: fakeDisk{used: 40 * mb}, bytes: 20 * mb, bound: 20 * mb, to: 57, reclaimed: 1},
	} {
		k := &Pruner{Config: Config{Disk: &c.disk, Status: func() *consensus.Status { return &consensus.Status{Height: 100} }}}

		bound, to, err := k.bySize(Limits{Bytes: c.bytes}, 1)
		if err != nil || bound != c.bound || to != c.to || c.disk.reclaimed != c.reclaimed {
			t.Errorf("%s: got a bound of %d MB, heights from %d on, %d compactions, %v; want %d MB, %d, %d", name, bound/mb, to, c.disk.reclaimed, err, c.bound/mb, c.to, c.reclaimed)
		}
	}
}

func TestByDefaultOnlyTheVolumeForcesADeletion(t *testing.T) {
	const gb = 1 << 30

	settings, err := config.LoadWithoutFile(config.Sources{UserDir: t.TempDir()}, nil)
	if err != nil {
		t.Fatal(err)
	}

	byDefault, fixed := LimitsOf(&settings.History), LimitsOf(&config.History{Size: "6GiB"})

	for name, c := range map[string]struct {
		limits             Limits
		used, free, volume uint64 // GiB
		want               bool
	}{
		"a large disk":                {byDefault, 500, 400, 1000, false},
		"the same with history.size":  {fixed, 7, 900, 1000, true},
		"a fifth is free":             {byDefault, 9, 21, 100, false},
		"less than a fifth is free":   {byDefault, 9, 19, 100, true},
		"the same, within 6 GiB":      {byDefault, 5, 10, 100, false},
		"four fifths of a small disk": {byDefault, 5, 1, 6, true},
	} {
		u := storage.Usage{Tree: c.used * gb, Free: c.free * gb, Volume: c.volume * gb, Min: storage.DefaultMinFree}
		if bound := boundOn(u, c.limits); (u.Tree > bound) != c.want {
			t.Errorf("%s: got a bound of %d MB, want heights deleted: %t", name, bound/mb, c.want)
		}
	}
}

func TestAVolumeWithTheStatedRoomKeepsTheWholeHistory(t *testing.T) {
	limits := LimitsOf(&config.History{Size: "auto"})

	for _, size := range []uint64{100 * mb, 500 * mb, 2000*mb + 1, 9500 * mb, 70_000 * mb} {
		room := RoomFor(size)

		u := storage.Usage{Tree: size, Free: room - size, Volume: room, Min: storage.DefaultMinFree}
		if bound := boundOn(u, limits); bound < size {
			t.Errorf("on a volume of %d MB: got a bound of %d MB, want at least %d", room/mb, bound/mb, size/mb)
		}
	}
}

// fakeClock is of a cluster with two slots a second.
type fakeClock struct{ slot uint64 }

func (c fakeClock) Time() int64              { return c.TimeAt(c.slot) }
func (c fakeClock) TimeAt(slot uint64) int64 { return int64(slot / 2) }

// TestHeightsWithinTheLongestExitStay: delays are seconds, and a second has several slots.
func TestHeightsWithinTheLongestExitStay(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	}()
	rounds, err := records.Open(store)
	if err != nil {
		t.Fatal(err)
	}

	for height := uint64(1); height <= 100; height++ { // one every ten seconds
		if err := rounds.PutRound(height, &records.Round{Settlement: records.Settlement{Settled: true, Slot: 20 * height}}); err != nil {
			t.Fatal(err)
		}
	}

	k := &Pruner{Config: Config{Records: rounds, File: &network.File{WithdrawDelay: 200, DropTime: 100}, Vault: fakeClock{slot: 2000},
		Status: func() *consensus.Status { return &consensus.Status{Height: 100, Slot: 2000} }}}
	if to, err := k.spared(1, 101); err != nil || to != 71 {
		t.Errorf("100 heights within 1,000 seconds, and an exit of 300: got heights from %d on, %v; want them from 71 on", to, err)
	}
}
