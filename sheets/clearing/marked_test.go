package clearing

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

func TestAMarkFindsARowDespiteAnUnreadableMemory(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		row := must(filepath.Glob(filepath.Join(s.Dir, "settled", "*.intent")))[0]

		m.bill(20)
		m.payIn(0)

		s.Node = m.nodeThat(func(x *client.Happening) {
			if x.ID != nil && *x.ID == want.ID {
				leavesOut(x)
			}
		})

		must(s, os.Rename(row, row+"-later"))
		must(s, os.Remove(filepath.Join(s.Dir, "accounted.json")))
		must(s, os.Mkdir(filepath.Join(s.Dir, "accounted.json"), 0o700))
		must(s.ReadPayee(m.t.Context(), want.To))

		m.node.pruned = want.Height
		must(s, s.MarkRow(want.To))
		must(s, os.Rename(row+"-later", row))

		wantPayment(m.t, "after the mark", must(s.ReadPayee(m.t.Context(), want.To)), want)
	})
}

func TestAMarkReadsNoSheetOfAnotherPayee(t *testing.T) {
	const round = "0123456789abcdef"

	withMishap(t, func(m mishap) {
		s, own := m.misremember(0, func(*paid.Payment) {})
		m.bill(20)
		m.payIn(0)
		m.node.pruned = own.Height

		other := own
		other.ID[0]++
		other.To[0]++
		other.Memo = "clr-" + round + "-1"

		memory := must(json.Marshal(map[string][]paid.Payment{"payments": {other}}))
		must(s, os.WriteFile(filepath.Join(s.Dir, "accounted.json"), memory, 0o600))
		must(s.ReadPayee(m.t.Context(), own.To))

		must(s, os.MkdirAll(filepath.Join(s.Dir, "sheets"), 0o700))
		must(s, os.WriteFile(filepath.Join(s.Dir, "sheets", round+".json"), []byte("damaged"), 0o600))
		must(s, s.MarkRow(own.To))

		d := paid.Debt{Transfer: own.Transfer, Reference: "X-77", Invoice: "X-77"}
		if _, err := must(s.ReadPayee(m.t.Context(), own.To)).JudgeOne(m.t.Context(), d); err != nil {
			m.t.Errorf("got %v, want a verdict", err)
		}
	})
}
