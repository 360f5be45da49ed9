package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// largeHeight is a number of payments whose pages and bundles go to the value log.
const largeHeight = 210

// A harm damages a file.
type harm func(random *rand.Rand, path string, data []byte) error

func harms() map[string]harm {
	return map[string]harm{
		"a flipped bit": func(random *rand.Rand, path string, data []byte) error {
			if len(data) == 0 {
				return os.WriteFile(path, []byte{1}, 0o600)
			}

			used := max(len(bytes.TrimRight(data, "\x00")), min(len(data), 16))
			data[random.IntN(used)] ^= 1 << random.IntN(8)
			return os.WriteFile(path, data, 0o600)
		},
		"a cut": func(random *rand.Rand, path string, data []byte) error {
			return os.Truncate(path, random.Int64N(int64(max(len(data), 1))))
		},
		"a deletion": func(_ *rand.Rand, path string, _ []byte) error { return os.Remove(path) },
	}
}

// A victim is member 0 of a cluster, whose home gets damaged.
type victim struct {
	*cluster
	a, b *testWallet
	// answers has what the member has answered while it was intact, by path.
	answers map[string][]byte
	// undecided holds back all commits while it is set.
	undecided atomic.Bool

	mu    sync.Mutex
	votes map[agreement.Vote]intent.Hash // votes has the digests of the member's votes, by the rest of them.
}

func newVictim(t *testing.T, members int) *victim {
	t.Helper()

	v := &victim{answers: map[string][]byte{}, votes: map[agreement.Vote]intent.Hash{}}
	v.cluster = newClusterWith(t, members, func(f *network.File) { f.Params.ViewTimeout = 500 })
	v.engine = func(cfg *consensus.Config) {
		send := cfg.Broadcast
		cfg.Broadcast = func(m *agreement.Message) {
			if v.record(m.Vote); m.Kind != agreement.Commit || !v.undecided.Load() {
				send(m)
			}
		}
	}

	for i := range members {
		v.start(i)
	}

	v.a = v.wallet(0, 1_000_000)
	v.b = v.wallet(1, 0)
	v.seen()
	return v
}

// record fails the test if a vote contradicts an earlier one.
func (v *victim) record(vote agreement.Vote) {
	if vote.From != publicOf(v.keys[0].Member) || vote.Kind == agreement.RoundChange {
		return
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	key := agreement.Vote{Kind: vote.Kind, Instance: vote.Instance, View: vote.View}
	if earlier, voted := v.votes[key]; voted && earlier != vote.Digest {
		v.t.Errorf("got the vote %+v, want it for %s as before", vote, earlier)
	}

	v.votes[key] = vote.Digest
}

// ask returns the status and the body of the member's answer.
func (v *victim) ask(path string) (status int, body []byte) {
	v.t.Helper()

	r := v.request(0, http.MethodGet, path, nil)
	defer r.Body.Close()

	body, err := io.ReadAll(r.Body)
	if err != nil {
		v.t.Fatalf("%s: %v", path, err)
	}
	return r.StatusCode, body
}

// settleLarge settles many payments, and notes the answers about them.
func (v *victim) settleLarge() {
	v.t.Helper()

	list := make([]*intent.Signed, largeHeight)
	for i := range list {
		list[i] = v.pay(v.a, v.b, 1)
	}

	ids := v.take(0, list...)
	v.settled(ids)

	top := v.agreed(1).Height
	round := fmt.Sprint("/api/rounds/", top)
	batch := "/api/batches/" + read[wire.Round](v.cluster, 0, round).Header.Batch

	for _, path := range []string{
		round, round + "/chunks", round + "/wallets/" + v.b.Public.String(), batch,
		"/api/intents/" + ids[0].String(), "/api/intents/" + ids[len(ids)-1].String(),
		fmt.Sprintf("/api/wallets/%s/history?limit=3&after=%d.%d", v.b.Public, v.nodes[0].status.Status().Events, 100),
	} {
		status, body := v.ask(path)
		if status != http.StatusOK {
			v.t.Fatalf("%s of an intact home: got status %d with %s, want 200", path, status, body)
		}

		v.answers[path] = body
	}
}

// leaveVoteOpen stops the member after it has voted on a height that is not decided.
func (v *victim) leaveVoteOpen() {
	v.t.Helper()
	v.undecided.Store(true)

	next := v.agreed(1).Height + 1
	v.take(0, v.pay(v.a, v.b, 1))
	v.wait("it has voted", func() bool {
		v.mu.Lock()
		defer v.mu.Unlock()

		for vote := range v.votes {
			if vote.Instance.Height == next {
				return true
			}
		}
		return false
	})

	v.halt(0)
	v.undecided.Store(false)
}

// damage harms the largest file of the home that matches a pattern.
func (v *victim) damage(random *rand.Rand, pattern string, do harm) {
	v.t.Helper()

	paths, err := filepath.Glob(filepath.Join(v.dir, "0", pattern))
	if err != nil || len(paths) == 0 {
		v.t.Fatalf("%s: got no file, %v; want one", pattern, err)
	}

	var path string

	var data []byte

	for _, p := range paths {
		if content, err := os.ReadFile(p); err == nil && len(content) >= len(data) {
			path = p
			data = content
		}
	}

	if err := do(random, path, data); err != nil {
		v.t.Fatal(err)
	}
}

// recover starts the member. If it refuses, the doctor's check must agree, and the remedy is followed.
func (v *victim) recover() {
	v.t.Helper()

	cfg := v.config(0, false)
	dir := cfg.Settings.DataDir()
	_, found := storage.Check(v.t.Context(), dir)

	err := v.startConfig(0, cfg)
	if err == nil && found == nil {
		return
	}
	if !errors.Is(found, storage.ErrCorrupted) || err == nil || !strings.Contains(err.Error(), storage.DamageRemedy) {
		v.t.Fatalf("got %v from the start and %v from the check, want the remedy from both or no error", err, found)
	}

	var state bytes.Buffer

	_, unsaved := snapshot.ExportDir(dir, v.file, &state)
	if err = os.Rename(dir, filepath.Join(v.t.TempDir(), "damaged")); err == nil && unsaved == nil {
		_, err = snapshot.ImportDir(dir, v.file, &state)
	}
	if err != nil {
		v.t.Fatal(err)
	}

	v.startWith(0, false)
}

// wantTrueAnswers checks that each answer is as it was, or names missing heights.
func (v *victim) wantTrueAnswers(when string) {
	v.t.Helper()

	for path, want := range v.answers {
		status, got := v.ask(path)

		var named struct{ Missing []wire.Gap }

		if err := json.Unmarshal(got, &named); err != nil {
			v.t.Fatalf("%s, %s: got %.200s, want JSON: %v", when, path, got, err)
		}
		if status == http.StatusNotFound && len(named.Missing) > 0 {
			continue
		}
		if status != http.StatusOK || (len(named.Missing) == 0 && !isPartOf(v.t, got, want)) {
			v.t.Errorf("%s, %s: got status %d with %.600s, want %.600s or a gap", when, path, status, got, want)
		}
	}
}

// isPartOf reports whether an answer is an earlier one, except for this node's own times and the text of an intent,
// which is optional.
func isPartOf(t testing.TB, got, want []byte) bool {
	t.Helper()

	var a, b map[string]any
	if err := errors.Join(json.Unmarshal(got, &a), json.Unmarshal(want, &b)); err != nil {
		t.Fatal(err)
	}
	if a["intent"] == nil {
		delete(b, "intent")
	}
	return fmt.Sprint(withoutOwnTimes(a)) == fmt.Sprint(withoutOwnTimes(b))
}

// withoutOwnTimes removes what changes when a node executes a height again.
func withoutOwnTimes(answer map[string]any) map[string]any {
	for _, key := range []string{"received", "decided", "progress", "milliseconds", "certificate"} {
		delete(answer, key)
	}

	for key, value := range answer {
		if part, ok := value.(map[string]any); ok {
			if withoutOwnTimes(part); key == "settlement" || key == "settled" {
				delete(part, "time")
			}
		}
	}
	return answer
}

// Of two members, each is needed for every height. So a settled payment shows that the victim votes again.
func TestADamagedHomeAnswersTrulyOrNamesARemedy(t *testing.T) {
	t.Parallel()

	for i, patterns := range [][]string{
		{"data/db/*.vlog"},
		{"data/db/*.sst"},
		{"data/db/MANIFEST"},
		{"data/db/KEYREGISTRY", "data/db/DISCARD", "data/db/*.flushed", "data/LOCK", "data/NETWORK"},
		{records.MarkFile},
	} {
		t.Run(filepath.Base(patterns[0]), func(t *testing.T) {
			v := newVictim(t, 2)
			random := rand.New(rand.NewPCG(testseed.One(t, 1), uint64(i)))

			for _, name := range []string{"a flipped bit", "a cut", "a deletion"} {
				if len(v.answers) == 0 || i == 0 {
					v.settleLarge()
				}

				v.leaveVoteOpen()

				for _, pattern := range patterns {
					v.damage(random, pattern, harms()[name])
				}

				v.recover()
				v.settlesWithoutEvidence(v.a, v.b)
				v.wantTrueAnswers("after " + name)
			}
		})
	}
}

func TestTheOnlyMemberGoesOnFromItsSalvagedState(t *testing.T) {
	v := newVictim(t, 1)
	v.settleLarge()
	v.halt(0)
	v.damage(nil, "data/db/MANIFEST", harms()["a deletion"])
	v.recover()
	v.waitForNoQuorum(0)
	v.halt(0)

	if _, err := records.Resume(v.config(0, false).Settings.DataDir()); err != nil {
		t.Fatal(err)
	}

	v.startWith(0, false)
	v.settlesWithoutEvidence(v.a, v.b)
	v.wantTrueAnswers("after the remedy")

	entry, _, err := v.agreed(2).State.Account(v.b.Public, v.file.Mints[0].Mint)
	if want := uint64(largeHeight + 1000); err != nil || entry.Balance != want {
		t.Errorf("the payee: got %+v, %v; want a balance of %d", entry, err, want)
	}
}

// The only member has nobody to ask for the round or the bundle of the height that it has decided.
func TestADecidedHeightSettlesWithoutItsValueLog(t *testing.T) {
	v := newVictim(t, 1)
	v.vault.Refuse(true)

	list := make([]*intent.Signed, 3*largeHeight) // so that the round is in the value log too
	for i := range list {
		list[i] = v.pay(v.a, v.b, 1)
	}

	ids := v.take(0, list...)
	v.wait("the height is decided", func() bool { return v.nodes[0].status.Status().Provisional })
	v.halt(0)
	v.damage(nil, "data/db/*.vlog", harms()["a deletion"])
	v.recover()
	v.vault.Resume()
	v.settled(ids)

	if err := v.nodes[0].records.Verify(t.Context()); err != nil {
		t.Fatal(err)
	}
	if gaps, err := v.nodes[0].records.Gaps(); err != nil || gaps != nil {
		t.Errorf("got the gaps %v, %v; want none", gaps, err)
	}
}

func TestACertificateOverrulesADamagedMarkOfTheNetwork(t *testing.T) {
	c, a, b := briskCommittee(t, 1)
	c.halt(0)

	other := c.file.Hash()
	other[31] ^= 1

	if err := os.WriteFile(filepath.Join(c.dataDir(0), "NETWORK"), []byte(other.String()), 0o600); err != nil {
		t.Fatal(err)
	}

	c.start(0)
	c.settlesWithoutEvidence(a, b)
}

func TestHealthNamesADamagedHeightUntilItIsPruned(t *testing.T) {
	v := newVictim(t, 1)
	v.settleLarge()

	damaged := v.agreed(1).Height
	for range 8 {
		v.settled(v.take(0, v.pay(v.a, v.b, 1)))
	}

	v.halt(0)
	v.damage(nil, "data/db/*.vlog", harms()["a deletion"])
	v.recover()
	v.waitForCheck(0, "damage", wire.Degraded, "whose records are damaged")
	v.wait("the node has its state", func() bool { return v.nodes[0].status.Status().State != nil })
	v.wantTrueAnswers("without the value log")

	n := v.nodes[0]
	v.exits()
	v.wait("the height is pruned", func() bool {
		n.pruner.SetLimits(retention.Limits{Heights: 8})

		lowest, _, err := n.records.LowestRound()
		return err == nil && lowest > damaged
	})

	if gaps, err := n.records.Damaged(); err != nil || gaps != nil {
		t.Errorf("got the damaged heights %v, %v; want none", gaps, err)
	}
}

// brokenDisk is a database that cannot be measured while broken is set.
type brokenDisk struct {
	retention.Disk
	broken *atomic.Bool
}

func (d brokenDisk) Usage() (storage.Usage, error) {
	if d.broken.Load() {
		return storage.Usage{}, context.DeadlineExceeded
	}
	return d.Disk.Usage()
}

func TestHealthShowsAPrunerWhileItFails(t *testing.T) {
	var broken atomic.Bool

	broken.Store(true)

	c := newCluster(t, 1)
	c.made = func(n *Node) { n.pruner.Disk = brokenDisk{n.pruner.Disk, &broken} }
	c.start(0)

	n := c.nodes[0]
	n.pruner.SetLimits(retention.Limits{Heights: 8})
	c.waitForCheck(0, "jobs", wire.Degraded, "deleting old heights has failed")

	broken.Store(false)
	n.pruner.SetLimits(retention.Limits{Heights: 8})
	c.wait("the check has ended", func() bool {
		h, err := n.backend.Health(t.Context())
		return err == nil && !slices.ContainsFunc(h.Checks, func(k wire.Check) bool { return k.Name == "jobs" })
	})
}
