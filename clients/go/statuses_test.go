package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// provenInList returns, for each id, the error of its entry or of that entry's receipt.
func (n *busyNode) provenInList(c *Client, ids []intent.ID) (errs []error) {
	for s, err := range c.Statuses(n.t.Context(), ids) {
		if err == nil {
			_, err = c.VerifyReceipt(n.t.Context(), n.file, s)
		}

		errs = append(errs, err)
	}

	return errs
}

func TestAListedStatusIsTheSingleOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newBusyNode(t)
		ids := n.add(3)
		n.settle()
		ids = append(ids, n.add(2)...)
		n.settle()
		ids = append(ids, n.add(1)[0], intent.ID{1})

		n.falsify = func(list *wire.Statuses) { list.Statuses = list.Statuses[:min(len(list.Statuses), 3)] }
		c := n.client("liar")

		for got, err := range c.Statuses(t.Context(), ids) {
			want, wantErr := c.Intent(t.Context(), ids[0])
			if !reflect.DeepEqual(got, want) || errors.Is(err, ErrUnknown) != errors.Is(wantErr, ErrUnknown) {
				t.Errorf("got %+v and %v, want %+v and %v", got, err, want, wantErr)
			}

			ids = ids[1:]
		}

		if len(ids) > 0 || n.requests["statuses"] != 3 {
			t.Errorf("got %d lists and %d ids left, want 3 cut lists with all", n.requests["statuses"], len(ids))
		}
	})
}

// The client has verified the true certificate before, so each lie also meets the cache.
func TestALieInAListLeavesOnlyItsOwnEntryUnproven(t *testing.T) {
	ownHeight := func(list *wire.Statuses) *wire.SharedProof {
		list.Statuses[1].Height = new(len(list.Heights))
		list.Heights = append(list.Heights, list.Heights[0])

		return &list.Heights[len(list.Heights)-1].Proof
	}

	for name, lie := range map[string]func(*wire.Statuses){
		"another intent":  func(l *wire.Statuses) { l.Statuses[1] = l.Statuses[0] },
		"no status":       func(l *wire.Statuses) { l.Statuses[1].Status = nil },
		"no height":       func(l *wire.Statuses) { l.Statuses[1].Height = nil },
		"a missing part":  func(l *wire.Statuses) { l.Statuses[1].Height = new(2) },
		"a missing slice": func(l *wire.Statuses) { l.Statuses[1].Slice = new(0) },
		"another height":  func(l *wire.Statuses) { l.Statuses[1].Height = new(1) },
		"a false path":    func(l *wire.Statuses) { l.Statuses[1].Status.Accepted.Proof.Path = []wire.Digest{{1}, {2}} },
		"another's leaf": func(l *wire.Statuses) {
			proof := *l.Statuses[0].Status.Accepted.Proof
			proof.ID = l.Statuses[1].Status.ID
			l.Statuses[1].Status.Accepted.Proof = &proof
		},
		"no signatures": func(l *wire.Statuses) { ownHeight(l).Certificate.Signatures = nil },
		"another view":  func(l *wire.Statuses) { ownHeight(l).Certificate.View++ },
		"a false signature": func(l *wire.Statuses) {
			certificate := &ownHeight(l).Certificate
			certificate.Signatures = slices.Clone(certificate.Signatures)
			certificate.Signatures[0].Sig[0]++
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newBusyNode(t)
			ids := n.add(4)
			n.settle()
			ids = append(ids, n.add(1)...)
			n.settle()

			n.falsify = lie
			c := n.client("liar")

			for range 2 {
				for k, err := range n.provenInList(c, ids) {
					if (k == 1 && !errors.Is(err, ErrUnproven)) || (k != 1 && err != nil) {
						t.Errorf("%s: entry %d: got %v, want only entry 1 unproven", name, k, err)
					}
				}
			}
		})
	}
}

func TestANodeWithoutTheRouteIsDownForLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newBusyNode(t)
		ids := n.add(fewWaits + 1)
		n.settle()

		errs := n.provenInList(n.client("old"), ids)
		if last := errs[fewWaits]; errors.Join(errs[:fewWaits]...) != nil || !IsTemporary(last) || isNotFound(last) {
			t.Errorf("alone: got %v, want the first %d proven, and the node down for the last", errs, fewWaits)
		}

		if err := errors.Join(n.provenInList(n.client("old", "new"), ids)...); err != nil {
			t.Errorf("beside another: got %v, want all proven", err)
		}
	})
}

func TestResumeAsksInLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const payments = 60

		n := newBusyNode(t)
		for k := range payments {
			if n.pay(strconv.Itoa(k)); k%3 == 2 { // Their heights are too small for batches to serve.
				n.settle()
			}
		}

		n.takeCount()

		results, err := n.box.Resume(t.Context())
		settled := only(results, func(r Result) bool { return r.State == Settled })

		if got := n.takeCount(); err != nil || len(settled) != payments || got > fewReceipts+4 {
			t.Errorf("got %d settled with %d requests and %v, want %d with at most %d",
				len(settled), got, err, payments, fewReceipts+4)
		}
	})
}

func FuzzListAnswer(f *testing.F) {
	f.Add([]byte(`{"statuses":[{"status":{"accepted":{"proof":{"size":1}},"confirmed":{"a":1}},"height":0,"slice":0}],` +
		`"heights":[{"proof":{"header_body":""},"settled":{}}],"slices":[{ }]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		c := clientOf(t, func(w http.ResponseWriter, _ *http.Request) { w.Write(body) })
		list, _ := c.askList(t.Context(), []intent.ID{{1}, {2}})

		for _, entry := range list {
			if _, err := json.Marshal(entry.status); err != nil || (entry.status == nil) == (entry.err == nil) {
				t.Errorf("got %+v and %v, want either an error or a status with valid JSON", entry, err)
			}
		}
	})
}

// An honest node cuts a list whose intents are of many heights.
func TestStatusesOutlastsListsThatAreCutShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newBusyNode(t)
		ids := n.add(12)
		n.settle()

		n.falsify = func(list *wire.Statuses) { list.Statuses = list.Statuses[:1] }
		c := n.client("liar").WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == pathStatuses {
				time.Sleep(answerWait / 3)
			}

			n.serve(w, r)
		}))

		if errs := n.provenInList(c, ids); errors.Join(errs...) != nil || len(errs) != len(ids) {
			t.Errorf("got %v, want all %d proven", errs, len(ids))
		}
	})
}
