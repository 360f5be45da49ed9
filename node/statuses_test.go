package node

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	cpu "github.com/phantom-paradox/paradox/test/meter"
	"github.com/phantom-paradox/paradox/wire"
)

// newListedHome runs a node that has settled so many heights of equal size, and returns their intents in order.
func newListedHome(tb testing.TB, heights, each int) (h *oldHome, ids []intent.ID) {
	tb.Helper()
	tb.Cleanup(http.DefaultClient.CloseIdleConnections)

	h = newOldHome(tb, intent.Hash{2})
	payer, payee := h.wallet(0, 1<<50), h.wallet(1, 1000).Public

	for range heights {
		list := make([]*intent.Signed, each)
		for k := range list {
			list[k] = h.payment(payer, payee, "")
			ids = append(ids, h.idOf(list[k]))
		}

		h.settle(list...)
	}

	h.finish()
	h.run(withoutThinner)

	return h, ids
}

func (h *oldHome) askStatuses(ids []intent.ID) (answer []byte) {
	body, err := json.Marshal(wire.StatusIDs{IDs: ids})
	h.must(err)

	url := "http://" + h.nodes[1].api.Addr().String() + "/api/statuses"
	r, err := http.Post(url, "application/json", bytes.NewReader(body))
	h.must(err)

	answer, err = io.ReadAll(r.Body)
	h.must(err, r.Body.Close())

	return answer
}

func TestAListOfManyHeightsEndsEarly(t *testing.T) {
	h, ids := newListedHome(t, 12, 1)

	var list wire.Statuses

	h.must(json.Unmarshal(h.askStatuses(ids), &list))

	if got := len(list.Statuses); got == 0 || got == len(ids) || len(list.Heights) != got {
		t.Fatalf("got %d statuses of %d heights, want a part of %d with one each", got, len(list.Heights), len(ids))
	}

	for k, entry := range list.Statuses {
		if entry.Status == nil || entry.Status.ID != ids[k] || entry.Status.State != wire.Settled {
			t.Errorf("entry %d: got %+v, want %s settled", k, entry, ids[k])
		}
	}
}

// BenchmarkStatuses measures the longest list. Its processor time includes that of the caller, which only reads bytes.
func BenchmarkStatuses(b *testing.B) {
	const heights = 100

	full, settled := newListedHome(b, 2, wire.MaxStatuses/2)
	long, scattered := newListedHome(b, heights, 1)
	unknown := make([]intent.ID, wire.MaxStatuses)

	for k := range unknown {
		unknown[k] = intent.ID{byte(k), byte(k >> 8)}
	}

	for _, c := range []struct {
		name string
		home *oldHome
		ids  []intent.ID
	}{
		{"settled", full, settled},
		{"unknown", full, unknown},
		{"scattered", long, slices.Repeat(scattered, wire.MaxStatuses/heights)},
	} {
		b.Run(c.name, func(b *testing.B) {
			var (
				answer []byte
				list   wire.Statuses
			)

			m := cpu.Start(b)
			before := m.Used(b)

			for b.Loop() {
				answer = c.home.askStatuses(c.ids)
			}

			b.ReportMetric(1000*(m.Used(b)-before).Seconds()/float64(b.N), "cpu-ms")
			c.home.must(json.Unmarshal(answer, &list))
			b.ReportMetric(float64(len(list.Statuses)), "entries")
			b.ReportMetric(float64(len(answer))/1024, "KiB")
		})
	}
}
