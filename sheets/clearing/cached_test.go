package clearing

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// nodeThat returns a client of a node that alters the rows of its histories.
func (m mishap) nodeThat(alters func(*client.Happening)) *client.Client {
	link := &mislabelling{connection{m.node, func(*http.Request) {}}, alters, true}

	return must(client.New("liar")).WithTransport(link)
}

func leavesOut(x *client.Happening) { *x = client.Happening{} }

func TestACachedPaymentGetsItsHeightOnceTheNodeListsIt(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		s.Node = m.nodeThat(leavesOut)
		must(s.ReadPayee(m.t.Context(), want.To))

		s.Node = m.nodeThat(func(*client.Happening) {})
		if got := must(s.ReadPayee(m.t.Context(), want.To)).Payment(want.ID); got.Height != want.Height {
			m.t.Errorf("got height %d, want %d", got.Height, want.Height)
		}
	})
}

func TestNoCacheCarriesAnInventedPaymentToAnotherNode(t *testing.T) {
	withMishap(t, func(m mishap) {
		honest, p := m.misremember(0, func(*paid.Payment) {})
		invented := intent.ID{7}

		liar := honest
		liar.Node = m.nodeThat(func(x *client.Happening) {
			x.ID = &invented
			x.Height = 0
		})
		must(liar.ReadPayee(m.t.Context(), p.To))

		if got := must(honest.ReadPayee(m.t.Context(), p.To)).Payment(invented); got != nil {
			m.t.Errorf("got %+v, want no such payment", got)
		}
	})
}

func TestNoNodeHidesARoundsRowThatWasPaidSingly(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		must(s, os.Remove(filepath.Join(s.Dir, "accounted.json"))) // Only a payout leaves this file.
		s.Node = m.nodeThat(leavesOut)

		settled := filepath.Join(s.Dir, "settled")
		must(s, os.Rename(settled, settled+"-later"))

		must(s.ReadPayee(m.t.Context(), want.To))

		whileUnusable(filepath.Join(s.Dir, "payees"), func() {
			must(s, s.MarkRow(want.To))
			must(s, os.Rename(settled+"-later", settled))
			wantPayment(m.t, "with a cache that cannot be written", must(s.ReadPayee(m.t.Context(), want.To)), want)
		})

		wantPayment(m.t, "with a cache", must(s.ReadPayee(m.t.Context(), want.To)), want)

		must(s, os.RemoveAll(filepath.Join(s.Dir, "payees")))
		wantPayment(m.t, "without a cache", must(s.ReadPayee(m.t.Context(), want.To)), want)
	})
}

func TestNoNodeHidesAPaymentBehindADamagedFileOfTheOutbox(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		s.Node = m.nodeThat(leavesOut)
		must(s, os.WriteFile(filepath.Join(s.Dir, "0.intent"), []byte("damaged"), 0o600))

		wantPayment(m.t, "all payees", must(s.Read(m.t.Context())), want)
		wantPayment(m.t, "one payee", must(s.ReadPayee(m.t.Context(), want.To)), want)
	})
}

func TestNoNodeHidesAPaymentThatCouldNotBeReadOnce(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		s.Node = m.nodeThat(leavesOut)

		whileUnusable(filepath.Join(s.Dir, "settled"), func() { must(s.ReadPayee(m.t.Context(), want.To)) })
		wantPayment(m.t, "afterwards", must(s.ReadPayee(m.t.Context(), want.To)), want)
	})
}

// whileUnusable calls do while a file stands in the place of a directory, which stops even the superuser.
func whileUnusable(dir string, do func()) {
	must(dir, os.Rename(dir, dir+"-aside"))
	must(dir, os.WriteFile(dir, nil, 0o600))

	do()

	must(dir, os.Remove(dir))
	must(dir, os.Rename(dir+"-aside", dir))
}

func TestARowsMarkStopsNoPaymentAtAPrunedNode(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		m.bill(20)
		m.payIn(0)
		m.node.pruned = want.Height
		must(s.ReadPayee(m.t.Context(), want.To))
		must(s, os.WriteFile(filepath.Join(s.Dir, "settled", "0.intent"), []byte("damaged"), 0o600))
		must(s.ReadPayee(m.t.Context(), want.To))
		must(s, s.MarkRow(want.To))

		for range 2 {
			if f, err := s.ReadPayee(m.t.Context(), want.To); f == nil {
				m.t.Errorf("got %v, want the payments", err)
			}
		}
	})
}

func TestNoNodesOutvoteTheOutbox(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		must(s, os.Remove(filepath.Join(s.Dir, "accounted.json")))

		link := &mislabelling{connection{m.node, func(*http.Request) {}}, leavesOut, false}
		s.Node = must(client.New("a", "b", "c")).WithTransport(link)

		settled := filepath.Join(s.Dir, "settled")
		must(s, os.Rename(settled, settled+"-later"))
		must(s.ReadPayee(m.t.Context(), want.To))
		must(s, s.MarkRow(want.To))
		must(s, os.Rename(settled+"-later", settled))

		for _, name := range []string{"first", "second", "third"} {
			f := must(s.ReadPayee(m.t.Context(), want.To))
			wantPayment(m.t, name, f, want)
		}
	})
}

func TestAPaymentIsCachedDespiteADamagedFileOfTheOutbox(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(1, func(*paid.Payment) {})
		must(s, os.Remove(filepath.Join(s.Dir, "accounted.json")))
		s.Node = m.nodeThat(func(*client.Happening) {})

		damaged := filepath.Join(s.Dir, "0.intent")
		must(s, os.WriteFile(damaged, []byte("damaged"), 0o600))
		wantPayment(m.t, "listed", must(s.ReadPayee(m.t.Context(), want.To)), want)
		must(s, os.Remove(damaged))

		m.node.pruned = want.Height
		wantPayment(m.t, "pruned", must(s.ReadPayee(m.t.Context(), want.To)), want)
	})
}

func TestAMarkFindsAnUnawaitedRowAtAPrunedNode(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		row := must(filepath.Glob(filepath.Join(s.Dir, "settled", "*.intent")))[0]

		m.bill(20)
		m.payIn(0)
		m.node.pruned = want.Height

		must(s, os.Rename(row, row+"-later"))
		must(s, os.Remove(filepath.Join(s.Dir, "accounted.json")))
		must(s.ReadPayee(m.t.Context(), want.To))

		must(s, s.MarkRow(want.To))
		must(s, os.Rename(row+"-later", filepath.Join(s.Dir, filepath.Base(row))))

		debts := []paid.Debt{{Transfer: want.Transfer, Reference: "X-77", Invoice: "X-77"}}

		for range 2 {
			got := must(must(s.ReadPayee(m.t.Context(), want.To)).Payments(m.t.Context(), debts))
			if !slices.ContainsFunc(got, func(p *paid.Payment) bool { return p.ID == want.ID }) {
				m.t.Errorf("got %d other payments, want %s among them", len(got), want.ID)
			}
		}
	})
}

func TestNoNodeThatLacksHeightsStandsInForADamagedFile(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, p := m.misremember(0, func(*paid.Payment) {})
		m.node.pruned = p.Height

		must(s, os.WriteFile(filepath.Join(s.Dir, "settled", "0.intent"), []byte("damaged"), 0o600))

		if f, err := s.ReadPayee(m.t.Context(), p.To); f != nil || err == nil {
			m.t.Errorf("got payments: %t, and %v; want only an error", f != nil, err)
		}
	})
}
