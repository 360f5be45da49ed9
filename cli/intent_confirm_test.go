package cli

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/keys"
)

// confirmer founds a network of one member with a window. It returns the network's file, and a
// function that makes the status of an intent that is confirmed for a height with a time.
func confirmer(t *testing.T, s *shell) (string, func(id intent.ID, due time.Time) string) {
	t.Helper()
	member, err := keys.Create(filepath.Join(s.home, "keys"))
	must(t, err)
	public, err := member.Public()
	must(t, err)

	path := filepath.Join(s.home, "net.json")
	args := s.createArgs(path)
	at := slices.Index(args, "--member")
	args = slices.Replace(args, at+1, at+4, fmt.Sprintf("alice:%s:%s:1", public.Member, public.VRF), "--window=30s")
	s.expect(0, "founds", args...)
	f, err := readNetwork(path)
	must(t, err)

	return path, func(id intent.ID, due time.Time) string {
		tree := (&ledger.Outcome{Accepted: []intent.ID{id}}).Tree()
		slice := &ledger.Slice{Network: f.Hash(), Instance: ledger.Instance{Height: 3, Slice: 2}, Time: due.Unix()}
		slice.Root = tree.Root()
		sig := ed25519.Sign(member.Member, ledger.CommitMessage(f.Hash(), slice.Instance, 0, slice.Digest()))
		c := &ledger.Confirmation{ID: id, Proof: *tree.Proof(0), Certificate: ledger.Certificate{
			Body: slice.Body(), Signatures: []ledger.MemberSignature{{Member: public.Member, Sig: intent.Signature(sig)}},
		}}

		text, err := json.Marshal(c)
		must(t, err)
		return fmt.Sprintf(`"state":"pending","confirmed":%s`, text)
	}
}

func TestAConfirmationIsVerifiedBeforeItIsReported(t *testing.T) {
	s := newShell(t)
	file, confirm := confirmer(t, s)
	id, other := intent.TextID([]byte("one")), intent.TextID([]byte("another"))
	valid, lapsed := confirm(id, time.Now().Add(1000*time.Hour*24)), confirm(id, time.Unix(1000, 0))
	run := func(code int, want string, answers []string, args ...string) {
		t.Helper()
		var asked atomic.Int64
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"id":%q,%s}`, id, answers[min(int(asked.Add(1)), len(answers))-1])
		}))
		defer node.Close()
		s.expect(code, want, append(args, "--network", file, "--node", node.URL)...)
	}

	const pending, dropped = `"state":"pending"`, `"state":"dropped","dropped":{"code":"cancelled"}`
	show := []string{"intent", "show", id.String(), "--wait"}
	run(0, "is confirmed", []string{pending, pending, valid}, append(show, "confirmed")...)
	run(4, "does not prove", []string{confirm(other, time.Now().Add(time.Hour))}, append(show, "confirmed")...)
	run(4, "dropped", []string{lapsed, lapsed, dropped}, append(show, "confirmed")...)
	run(4, "confirmation is void", []string{valid, valid, dropped}, append(show, "settled")...)

	run(0, "counts until", []string{valid}, "receipt", "verify", id.String())
	saved := filepath.Join(s.home, "confirmation.json")
	must(t, os.WriteFile(saved, []byte("{"+lapsed+"}"), 0o600))
	s.expect(4, "no longer counts", "receipt", "verify", saved, "--network", file)
}
