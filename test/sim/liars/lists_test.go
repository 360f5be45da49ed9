package liars

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// crowdSize is the number of waits beside a story's own. Clients use lists from five on.
const crowdSize = 6

func listLies() []string {
	return []string{
		truth, "cut", "empty", "too long", "reversed", "blank entries", "wrong indexes", "decoy's height", "404", "403",
	}
}

// Each lie about a list meets a status that claims a settlement with the proof of another intent.
func TestLiesInListsOfStatuses(t *testing.T) {
	needs.Time(t)
	needs.Unix(t)

	var plots []plot

	for name := range strings.SplitSeq(*clients, ",") {
		for k, list := range listLies() {
			told := lies{
				results: []string{"pending"}, status: "relabelled proof", list: list, nonce: truth, history: truth,
				submits: "at the end",
			}

			// A sole liar must not get a payment called paid, and one among others must not stop it.
			p := plot{seed: uint64(k), client: name, wish: "reference", isCrowded: true, isAlone: k%2 == 0, lies: told}
			if name != "cli" {
				plots = append(plots, p)
			}
		}
	}

	newWorld(t, false).tell(t, plots)
}

// gatherCrowd lets a wallet sign payments that it cannot cover.
func (w *world) gatherCrowd(t *testing.T, payer *wallet) {
	var list []*intent.Signed

	for k := range uint64(crowdSize) {
		signed := w.sign(t, payer.address, payer.key, 2+k, func(b *draft.Builder) (*intent.Intent, error) {
			return b.Pay(w.net, "100", "TUSD", publicOf(w.bank).String())
		})

		list = append(list, signed)
		w.crowd = append(w.crowd, w.idOf(signed).String())
	}

	w.bring(t, client.Pending, list...)
}

// waitForCrowd begins to wait for some intents, and returns once each wait has seen a status or has failed.
func (s *story) waitForCrowd(ctx context.Context, node *client.Client, ids []string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)

	var begun, running sync.WaitGroup

	for _, text := range ids {
		begun.Add(1)
		running.Go(func() {
			hasBegun := sync.OnceFunc(begun.Done)
			defer hasBegun()

			id, _ := intent.ParseID(text) // The world has made it.
			_, _ = node.AwaitProven(ctx, s.file, id, client.Settled, func(*client.IntentStatus) { hasBegun() })
		})
	}

	begun.Wait()

	return func() {
		cancel()
		running.Wait()
	}
}

// statuses answers a request for a list with what the liar says about each intent, and then falsifies the list.
func (l *liar) statuses(body []byte) answer {
	var request struct{ IDs []string }

	_ = json.Unmarshal(body, &request) // A bad request gets an empty list.

	if status, err := strconv.Atoi(l.lies.list); err == nil {
		return problem(status, "not_found")
	}

	list := statusList{entries: []any{}, heights: []any{}, slices: []any{}}
	for _, id := range request.IDs {
		list.add(l.status(id))
	}

	l.note("the liar answers a list of %d with the lie %q", len(request.IDs), l.lies.list)
	l.falsifyList(&list)

	return answer{http.StatusOK, object{"statuses": list.entries, "heights": list.heights, "slices": list.slices}}
}

func (l *liar) falsifyList(list *statusList) {
	switch l.lies.list {
	case "cut":
		list.entries = list.entries[:min(1, len(list.entries))]
	case "empty":
		list.entries = []any{}
	case "too long":
		list.add(l.ask("/api/intents/" + l.decoy()))
	case "reversed":
		slices.Reverse(list.entries)
	case "blank entries":
		list.entries = slices.Repeat([]any{object{}}, len(list.entries))
	case "wrong indexes":
		for _, entry := range list.entries {
			with(entry.(object), object{pick(l.random, "height", "slice"): pick(l.random, -1, 0, 1, 1000)})
		}
	case "decoy's height":
		decoy := new(statusList)
		decoy.add(l.ask("/api/intents/" + l.decoy()))
		list.heights = slices.Repeat(decoy.heights, len(list.heights))
	}
}

// A statusList is the answer of POST /api/statuses. Each of its entries has shared parts of its own.
type statusList struct{ entries, heights, slices []any }

// add appends the answer about one intent.
func (s *statusList) add(a answer) {
	if a.status != http.StatusOK {
		s.entries = append(s.entries, object{"problem": a.body})

		return
	}

	entry := object{"status": a.body}
	accepted, _ := a.body["accepted"].(object)

	if proof, ok := accepted["proof"].(object); ok {
		shared := extract(proof, "outcome_root", "header", "header_body", "certificate", "epochs")
		entry["height"] = len(s.heights)
		s.heights = append(s.heights, with(extract(a.body, "settled"), object{"proof": shared}))
	}

	if confirmed, ok := a.body["confirmed"].(object); ok {
		entry["slice"] = len(s.slices)
		s.slices = append(s.slices, extract(confirmed, "slice_body", "certificate", "epochs"))
	}

	s.entries = append(s.entries, entry)
}

// extract moves some fields into an object of their own.
func extract(from object, names ...string) object {
	part := object{}

	for _, name := range names {
		if value, ok := from[name]; ok {
			part[name] = value
			delete(from, name)
		}
	}

	return part
}
