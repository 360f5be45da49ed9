package node

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/settle"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// A node replaces its parts at an adoption. Until its API shows that, these tests use nothing else of it.

func euro() *intent.Mint {
	return &intent.Mint{Mint: publicOf(seedKey("mint", 1)), Symbol: "EURC", Decimals: 6}
}

// fetch returns the status and the body of an answer, or 0 if none comes.
func (c *cluster) fetch(url string) (int, []byte) {
	r, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, url, nil)
	if err != nil {
		c.t.Fatal(err)
	}

	r.Close = true

	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil
	}
	defer answer.Body.Close()

	body, _ := io.ReadAll(answer.Body)

	return answer.StatusCode, body
}

// urls returns the addresses of the running nodes' APIs.
func (c *cluster) urls() (list []string) {
	for _, n := range c.nodes {
		if n != nil {
			list = append(list, "http://"+n.api.Addr().String())
		}
	}

	return list
}

// amendedAt waits until some nodes serve a file with so many amendments, and returns that file.
func (c *cluster) amendedAt(urls []string, count int) (f *network.File) {
	c.t.Helper()

	for _, url := range urls {
		c.wait(fmt.Sprintf("%s has adopted %d amendments", url, count), func() bool {
			_, text := c.fetch(url + "/network.json")
			f, _ = network.Parse(text)

			return f != nil && len(f.Amendments) == count
		})
	}

	return f
}

// adopt lets exactly a quorum approve the next amendment, and waits until all running nodes have adopted it. The
// cluster's file stays the founders'.
func (c *cluster) adopt(a network.Amendment) *network.File {
	c.t.Helper()

	urls := c.urls()
	s := c.nodes[0].status.Status()

	for i := range network.Threshold(c.file.Members) + 1 {
		c.approve(int(i), s.Epoch, membership.Change{Amend: &a})
	}

	f := c.amendedAt(urls, len(s.State.File().Amendments)+1)
	c.net = f.Intents()
	c.epoch(s.Epoch + 1)

	return f
}

// startAndAdopt starts a node that finds adoptions when it catches up, and waits for its restarts.
func (c *cluster) startAndAdopt(i int, cfg Config, count int) {
	c.t.Helper()

	var url string

	c.made = func(n *Node) { url = "http://" + n.api.Addr().String() }
	if err := c.startConfig(i, cfg); err != nil {
		c.t.Fatal(err)
	}

	c.amendedAt([]string{url}, count)
}

// payInEuro opens the euro's purse, funds the payer, and signs a payment.
func (c *cluster) payInEuro(from, to *testWallet) *intent.Signed {
	mint := euro().Mint

	c.vault.Open(mint, c.file.FeeOwner)
	c.vault.Deposit(mint, c.vault.Open(mint, from.Public), 50_000)
	c.vault.Open(mint, to.Public)
	c.seen()

	return c.sign(from, intent.Intent{Kind: intent.Pay, To: &to.Public, Mint: &mint, Amount: 20_000, Fee: 20})
}

func TestACommitteeAdoptsLimitsAndAMint(t *testing.T) {
	for _, window := range []time.Duration{0, time.Second} {
		t.Run(fmt.Sprint("window of ", window), func(t *testing.T) {
			c := newClusterWith(t, 4, func(f *network.File) {
				if f.Version = network.StrictVersion; window > 0 {
					f.Params.SetWindow(window, 4)
				}
			})
			for i := range 4 {
				c.start(i)
			}

			payer := c.wallet(0, 1_000_000)
			payee := c.wallet(1, 0)

			c.seen()

			before := c.take(0, c.pay(payer, payee, 1000))
			c.settled(before)

			kept := retention.Limits{Heights: 12_345}
			c.nodes[0].pruner.SetLimits(kept)
			c.adopt(network.Amendment{Version: network.Version, MaxWallets: 4000, SettlerBps: 5000})

			atOldRate := c.pay(payer, payee, 100_000)
			f := c.adopt(network.Amendment{Mint: euro(), FeeBps: new(uint64(30)), Notice: c.file.LeastNotice()})
			after := c.take(3, atOldRate, c.pay(payer, payee, 100_000), c.payInEuro(payer, payee))
			c.settled(after)

			for _, id := range append(before, after...) {
				if _, err := c.dial(3).AwaitProven(t.Context(), f, id, client.Settled, nil); err != nil {
					t.Errorf("the receipt of %s: got %v, want it valid", id, err)
				}
			}

			if got := read[wire.Network](c, 3, "/api/network"); len(got.Amendments) != 2 || len(got.Mints) != 2 {
				t.Errorf("got %+v, want two amendments and two mints", got)
			}

			if got := c.nodes[0].pruner.Report().Limits; got != kept {
				t.Errorf("got the history's limits %+v, want the operator's, %+v", got, kept)
			}

			c.wantBothAudits(c.agreed(4))
		})
	}
}

// wantBothAudits checks that both audits reach a state with the founders' file, and report each height once.
func (c *cluster) wantBothAudits(last *consensus.Status) {
	c.t.Helper()
	c.wantFolderAudited(c.auditorConfig(), c.exportFolder(0, last.Height), last.StateDigest)

	batch, err := ledger.ParseCID(read[wire.Round](c, 0, fmt.Sprint("/api/rounds/", last.Height)).Header.Batch)
	if err != nil {
		c.t.Fatal(err)
	}

	var reported uint64

	got, err := Audit(c.t.Context(), c.auditorConfig(), batch, 0, func(uint64) { reported++ })
	if err != nil || got.StateDigest != last.StateDigest || reported != last.Height {
		c.t.Errorf("got %+v, %v after %d heights, want the state %s after %d",
			got, err, reported, last.StateDigest, last.Height)
	}
}

func TestAWaitingAmendmentHasItsOwnListAndCanBeWithdrawn(t *testing.T) {
	c, _, _ := started(t, 4, 0)
	change := membership.Change{Amend: &network.Amendment{Mint: euro()}}

	c.approve(0, 0, change)

	got := read[wire.Network](c, 0, "/api/network")
	if len(got.Changes) != 0 || len(got.PendingAmendments) != 1 || got.PendingAmendments[0].Amendment.Mint == nil {
		t.Fatalf("got the changes %+v and amendments %+v, want only the amendment", got.Changes, got.PendingAmendments)
	}

	now := time.Now().Unix()
	withdrawal := membership.Sign(c.keys[0].Member, c.net.Hash, membership.Approval{
		Change: change, Made: now, Expires: now,
	})

	answer, err := c.nodes[0].backend.Approve(t.Context(), withdrawal.Encode())
	if err != nil || len(answer.PendingAmendments) != 0 {
		t.Errorf("got %+v, %v, want no waiting amendment", answer, err)
	}
}

func TestAMemberApprovesOnlyRulesUnderWhichItCouldStart(t *testing.T) {
	c := newCluster(t, 4)
	cfg := c.config(0, true)
	cfg.Settings.Expect.MaxIntents = c.file.Params.MaxIntents

	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}

	c.seen()
	c.approve(0, 0, membership.Change{Amend: &network.Amendment{MaxIntents: 20_000}})
	c.halt(0)

	cfg.Settings.Expect.MinIntents = 7 // `paradox run` refuses it.
	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}

	c.seen()

	for i, want := range []error{wire.ErrRefused, nil} {
		now := time.Now().Unix()
		a := membership.Sign(c.keys[i].Member, c.net.Hash, membership.Approval{
			Change: membership.Change{Amend: &network.Amendment{MaxItems: 2048}}, Made: now, Expires: now + approvalTime,
		})

		if _, err := c.nodes[0].backend.Approve(t.Context(), a.Encode()); !errors.Is(err, want) {
			t.Errorf("the approval of member %d: got %v, want %v", i, err, want)
		}

		a.Expires++

		if _, err := c.nodes[0].backend.Approve(t.Context(), a.Encode()); strings.Contains(fmt.Sprint(err), "expect") {
			t.Errorf("an altered approval of member %d: got %v, want nothing about the settings", i, err)
		}
	}
}

func TestTheStartAfterAnAdoptionNeverGivesUp(t *testing.T) {
	c := newCluster(t, 1)

	var (
		isBroken atomic.Bool
		attempts atomic.Int32
	)

	c.engine = func(cfg *consensus.Config) {
		if !isBroken.Load() {
			return
		}

		attempts.Add(1)

		cfg.InitialStates, _ = cfg.Store.Bucket("broken")
		_ = cfg.InitialStates.Set([]byte{1}, []byte("no head"), storage.Buffered)
	}
	c.start(0)

	payer := c.wallet(0, 1_000_000)
	payee := c.wallet(1, 0)

	c.seen()

	urls := c.urls()

	isBroken.Store(true)
	c.approve(0, 0, membership.Change{Amend: &network.Amendment{MaxItems: 2048}})
	c.wait("it answers probes after several attempts", func() bool {
		if attempts.Load() < 3 {
			return false
		}

		live, _ := c.fetch(urls[0] + "/livez")
		health, _ := c.fetch(urls[0] + "/health")

		return live == http.StatusOK && health == http.StatusServiceUnavailable
	})

	isBroken.Store(false)
	c.amendedAt(urls, 1)
	c.moves(0, payer, payee)
}

func TestANodeTakesAmendmentsWithAPeersStateOrASnapshot(t *testing.T) {
	c, payer, payee := started(t, 1, 0)
	c.moves(0, payer, payee)
	c.adopt(network.Amendment{Mint: euro()})
	c.settled(c.take(0, c.payInEuro(payer, payee)))

	var exported bytes.Buffer
	if _, err := snapshot.Export(c.nodes[0].store, c.file, &exported); err != nil {
		t.Fatal(err)
	}

	jumps := c.auditorConfig()
	jumps.states = func(s *archive.StatesConfig) { s.Heights = 1 }
	c.startAndAdopt(1, jumps, 1)

	imports := c.auditorConfig()
	if _, err := snapshot.ImportDir(imports.Settings.DataDir(), c.file, &exported); err != nil {
		t.Fatal(err)
	}

	c.startAndAdopt(2, imports, 1)

	for _, i := range []int{1, 2} {
		c.agreed(3)

		if origin, err := c.nodes[i].records.SnapshotHeight(); err != nil || origin < 2 {
			t.Errorf("node %d began at height %d, %v, want a state after the adoption", i, origin, err)
		}

		c.settled(c.take(i, c.sign(payer, intent.Intent{Kind: intent.Pay, To: &payee.Public, Mint: &euro().Mint, Amount: 5})))
	}
}

func TestALateUpgradeEndsOnlyTheHaltAtAnAdoption(t *testing.T) {
	c, payer, payee := started(t, 1, 0)
	c.moves(0, payer, payee)
	c.adopt(network.Amendment{MaxItems: 2048})

	for halt, isEnded := range map[string]bool{
		"height 2 is settled but this node computes otherwise: unknown field":   true,
		"height 2 is certified but this node computes otherwise: unknown field": true,
		"height 1 is settled but this node computes otherwise: another digest":  false,
		"the vault's events contradict this node's state: height 2":             false,
	} {
		if err := c.nodes[0].engine.VoteLog.(*records.VoteLog).Halt(halt); err != nil {
			t.Fatal(err)
		}

		c.halt(0)
		c.start(0)

		if got := c.nodes[0].engine.VoteLog.Halted(); (got == "") != isEnded {
			t.Errorf("%s: got the halt %q, want its end to be %t", halt, got, isEnded)
		}
	}
}

func TestAnAmendmentOfALaterReleaseStoresNoHalt(t *testing.T) {
	var vectors struct {
		LaterRoot string `json:"later_root"`
	}

	text, err := os.ReadFile("../docs/spec/vectors/amendments.json")
	if err := errors.Join(err, json.Unmarshal(text, &vectors)); err != nil {
		t.Fatal(err)
	}

	root, err := hex.DecodeString(vectors.LaterRoot)
	if err != nil {
		t.Fatal(err)
	}

	c, payer, payee := started(t, 1, 0)
	c.settleRootInstead(root, c.pay(payer, payee, 20))
	c.start(0)
	c.wait("the node is stranded", func() bool { return c.nodes[0].status.Status().Stranded })

	if s := c.nodes[0].status.Status(); s.Halted != "" || !strings.Contains(s.Why, "later release") {
		t.Errorf("got the halt %q and the reason %q, want no halt and a later release", s.Halted, s.Why)
	}

	_, err = Audit(t.Context(), c.auditorConfig(), ledger.BlockCID(root), 0, func(uint64) {})
	if !errors.Is(err, network.ErrLaterRules) {
		t.Errorf("the audit: got %v, want %v", err, network.ErrLaterRules)
	}
}

// settleRootInstead stops the only member, and settles height 1 under its key with another root than the payment's.
func (c *cluster) settleRootInstead(root []byte, payment *intent.Signed) {
	c.vault.Refuse(true)
	c.take(0, payment)
	c.wait("height 1 is decided", func() bool { return c.nodes[0].status.Status().Provisional })

	round, err := c.nodes[0].records.Round(1)
	if err != nil {
		c.t.Fatal(err)
	}

	cert := &round.Certificate

	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		c.t.Fatal(err)
	}

	h.Batch, err = c.nodes[0].blocks.Put(c.t.Context(), "test", root)
	commit := ledger.CommitMessage(c.file.Hash(), h.Instance, cert.View, h.Digest())
	cert.Body = h.Body()
	cert.Signatures[0].Sig = intent.Signature(ed25519.Sign(c.keys[0].Member, commit))

	if err := errors.Join(err, c.nodes[0].records.PutRound(1, round)); err != nil {
		c.t.Fatal(err)
	}

	c.halt(0)
	c.vault.Refuse(false)
	c.vault.Settle(settle.Job{Header: h, Certificate: cert})
}

func TestGossipDoesNotPunishAPeerThatHasOtherRules(t *testing.T) {
	c, payer, payee := started(t, 1, 0)

	ahead, err := c.file.Preview(&network.Amendment{Mint: euro()})
	if err != nil {
		t.Fatal(err)
	}

	c.net = ahead.Intents()
	inEuro := c.payInEuro(payer, payee)
	otherFee := c.pay(payer, payee, 1000)
	otherFee.Fee++
	toItself := c.pay(payer, payee, 1000)
	toItself.To = &toItself.From

	for want, list := range map[error][]*intent.Signed{
		admission.ErrIgnored:  {c.pay(payer, payee, 1000), inEuro, otherFee},
		admission.ErrRejected: {inEuro, toItself},
	} {
		if _, err := c.nodes[0].admitter.CheckBundle(t.Context(), intent.EncodeList(list)); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
