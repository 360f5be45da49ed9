package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAConfirmationIsVerifiedBeforeItIsReported(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.now = time.Now().Unix() // the client's wait reads the machine's clock
	alice := newFounder(t, s, "--window=5m")
	file, confirm, due := alice.path, alice.confirms, s.clock().Add(5*time.Minute)
	id, other := intent.TextID([]byte("one")), intent.TextID([]byte("another"))
	valid, lapsed := confirm(id, due), confirm(id, time.Unix(1000, 0))

	run := func(code int, want string, answers []string, args ...string) {
		t.Helper()
		var asked atomic.Int64
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/network" {
				fmt.Fprintf(w, `{"hash":%q,"epochs":[]}`, alice.file.Hash())
				return
			}
			fmt.Fprintf(w, `{"id":%q,%s}`, id, answers[min(int(asked.Add(1)), len(answers))-1])
		}))
		defer node.Close()
		s.expect(code, want, append(args, "--network", file, "--node", node.URL)...)
	}

	const pending, dropped = `"state":"pending"`, `"state":"dropped","dropped":{"code":"cancelled"}`
	show := []string{"intent", "show", id.String(), "--wait"}
	run(0, "is confirmed", []string{pending, pending, valid}, append(show, "confirmed")...)
	run(4, "does not prove", []string{confirm(other, due)}, append(show, "confirmed")...)
	run(4, "ahead of", []string{confirm(id, due.Add(time.Hour))}, append(show, "confirmed")...)
	run(4, "ahead of", []string{confirm(id, due.Add(31*time.Second))}, "receipt", "verify", id.String())
	run(4, "no receipt", []string{`"state":"settled"`}, "intent", "show", id.String())
	run(4, "no receipt", []string{pending, `"state":"settled"`}, append(show, "settled")...)
	run(4, "dropped", []string{lapsed, lapsed, dropped}, append(show, "confirmed")...)
	run(4, "confirmation is void", []string{valid, valid, dropped}, append(show, "settled")...)

	const void = `,"voided":{"height":3,"generation":0,"cause":"generation"}`
	run(4, "height 3 is void", []string{valid, valid, pending + void, dropped + void}, append(show, "settled")...)
	run(0, "height 3 is void", []string{dropped + void}, show[:3:3]...)

	run(0, "counts until", []string{valid}, "receipt", "verify", id.String())
	saved := filepath.Join(s.home, "confirmation.json")
	must(t, os.WriteFile(saved, []byte("{"+lapsed+"}"), 0o600))
	s.expect(4, "no longer counts", "receipt", "verify", saved, "--network", file)
}

func TestAPastCommitteeConfirmsNothing(t *testing.T) {
	s := newShell(t)
	alice, id := newFounder(t, s, "--window=5m"), intent.TextID([]byte("one"))
	saved := filepath.Join(s.home, "confirmation.json")
	must(t, os.WriteFile(saved, []byte("{"+alice.confirms(id, s.clock())+"}"), 0o600))
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"id":%q,%s,"hash":%q,"epochs":%s}`,
			id, alice.accepts(id), alice.file.Hash(), alice.endsEpoch())
	}))
	defer node.Close()

	verify := []string{"receipt", "verify", "--network", alice.path}
	s.expect(0, "have not been replaced", append(verify, saved)...)
	s.expect(4, "past committee", append(verify, saved, "--least-epoch", "1")...)
	s.expect(4, "past committee", append(verify, saved, "--node", node.URL)...)
	s.expect(4, "past committee", append(verify, id.String(), "--node", node.URL)...)
	s.expect(4, "past committee", "intent", "show", id.String(), "--network", alice.path, "--node", node.URL)
}
