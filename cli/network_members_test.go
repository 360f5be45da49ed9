package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/cryptotest"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/keys"
)

// memberHome makes a home of a network of which it is a member, and a node's API for it, which remembers the last approval; what is handed in there
// comes out.
func memberHome(t *testing.T, s *shell) (home, api string, handed chan []byte) {
	t.Helper()
	file := s.networkFile()
	home = filepath.Join(s.home, "home")
	s.expect(0, "", "init", "--home", home, "--network", file)
	f, err := readNetwork(file)
	if err != nil {
		t.Fatal(err)
	}

	k, err := keys.Load(filepath.Join(home, "keys"), nil)
	if err != nil {
		t.Fatal(err)
	}
	p, err := k.Public()
	if err != nil {
		t.Fatal(err)
	}

	mine := client.Member{Name: "mine", Key: p.Member, VRF: p.VRF, Weight: 1}
	net := client.Network{Name: f.Name, Hash: f.Hash(), Epoch: 3, Members: []client.Member{mine, client.Member(f.Members[0])}, Threshold: 1}
	handed = make(chan []byte, 8)
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var v any = net
		if r.Method == http.MethodPost {
			b, err := io.ReadAll(r.Body)
			if err != nil {
				t.Error(err)
			}

			handed <- b
			approval, err := membership.Parse(b)
			if err != nil {
				t.Error(err)
				return
			}

			net.Changes = []client.MemberChange{{ID: approval.Change.ID().Hex(), Action: "admit", Member: mine, Approved: []string{"mine"}, Weight: 1, Threshold: 2, Own: true, Expires: 1}}
			w.WriteHeader(http.StatusAccepted)
			v = map[string]any{"changes": net.Changes}
		}
		if err := json.NewEncoder(w).Encode(v); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(h.Close)
	return home, h.URL, handed
}

func TestOperatorsApproveChanges(t *testing.T) {
	cryptotest.SetGlobalRandom(t, 1)

	s := newShell(t)
	home, api, handed := memberHome(t, s)
	candidate := filepath.Join(s.home, "candidate")
	s.expect(0, "", "init", "--home", candidate, "--network", filepath.Join(home, "network.json"))
	request := s.expect(0, `"name":"m9"`, "network", "join", "--home", candidate, "--name", "m9")
	file := filepath.Join(s.home, "request.json")
	if err := os.WriteFile(file, []byte(request), 0o600); err != nil {
		t.Fatal(err)
	}

	f, err := readNetwork(filepath.Join(home, "network.json"))
	if err != nil {
		t.Fatal(err)
	}
	s.expect(0, "approved by mine: weight 1, more than 2 is needed", "network", "admit", file, "--home", home, "--node", api, "--weight", "2")
	a, err := membership.Parse(<-handed)
	if err != nil {
		t.Fatal(err)
	}
	if err := a.Verify(f.Hash()); err != nil || a.Epoch != 3 || a.Expires-a.Made != 7*86400 {
		t.Fatalf("got approval %+v, %v, want a good one for epoch 3 and seven days", a, err)
	}
	if got := a.Change.Admit; got.Name != "m9" || got.Weight != 2 {
		t.Fatalf("admits %+v, want m9 with weight 2", got)
	}

	s.in = request
	s.expect(2, "has not approved this change", "network", "admit", "-", "--undo", "--home", home, "--node", api, "--weight", "3")
	s.expect(0, "taken back", "network", "admit", "-", "--undo", "--home", home, "--node", api, "--weight", "2")
	if a, err = membership.Parse(<-handed); err != nil || a.Expires != a.Made {
		t.Fatalf("taken back: got approval %+v, %v, want one that expires as it is made", a, err)
	}
	s.expect(0, "approval is on the node's disk", "network", "remove", f.Members[0].Name, "--home", home, "--node", api, "--for", "1h")
	if a, err = membership.Parse(<-handed); err != nil || *a.Change.Remove != f.Members[0].Key {
		t.Fatalf("got approval %+v, %v, want one to remove %s", a, err, f.Members[0].Key)
	}

	s.expect(0, "epoch 3: 2 members", "network", "members", "--node", api)
	s.expect(2, "is not a member", "network", "remove", "stranger", "--home", home, "--node", api)
	s.expect(2, "at most", "network", "remove", "mine", "--home", home, "--node", api, "--for", "9999h")
	s.in = strings.Replace(request, `"name":"m9"`, `"name":"m8"`, 1)
	s.expect(2, "has not signed", "network", "admit", "-", "--home", home, "--node", api)
	s.expect(2, `--name is "a b"; use 1-32 of`, "network", "join", "--home", candidate, "--name", "a b")
	s.expect(2, "--weight 0", "network", "admit", "-", "--home", home, "--node", api, "--weight", "0")
	s.expect(2, "paradox network join", "network", "admit", filepath.Join(s.home, "none.json"), "--home", home, "--node", api)
	s.expect(2, "is not a member's", "network", "remove", "mine", "--home", candidate, "--node", api)

	s.in = "{}"
	s.expect(2, "this is not a request to join", "network", "admit", "-", "--home", home, "--node", api)
	s.in = s.expect(0, "mine", "network", "join", "--home", candidate, "--name", "mine")
	s.expect(2, "another member is called mine", "network", "admit", "-", "--home", home, "--node", api)
	s.in = s.expect(0, "again", "network", "join", "--home", home, "--name", "again")
	s.expect(2, "is a member already, as mine", "network", "admit", "-", "--home", home, "--node", api)
	if len(handed) != 0 {
		t.Error("what is refused was handed in")
	}

	k, err := keys.Load(filepath.Join(home, "keys"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if p, err := k.Public(); err != nil || a.From != p.Member {
		t.Errorf("the approval is signed by %s, want the home's member key, %s, %v", a.From, p.Member, err)
	}
}

func TestEvidenceIsListed(t *testing.T) {
	s := newShell(t)
	answer := `{"evidence":[]}`
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if _, err := io.WriteString(w, answer); err != nil {
			t.Error(err)
		}
	}))
	defer h.Close()
	s.expect(0, "no member contradicted itself", "evidence", "--node", h.URL)
	a, b := strings.Repeat("aa", 32), strings.Repeat("bb", 32)
	answer = `{"evidence":[{"member":"11111111111111111111111111111112","name":"m2","height":7,"epoch":0,"generation":1,
		"votes":[{"kind":"commit","view":1,"digest":"` + a + `"},{"kind":"commit","view":1,"digest":"` + b + `"}],
		"proof":"a2"}]}`
	s.expect(0, "view 1  "+b+"\n", "evidence", "--node", h.URL)
	s.expect(0, "m2 at height 7", "evidence", "--node", h.URL)
	s.expect(0, `"proof":"a2"`, "evidence", "--json", "--node", h.URL)
}

func TestAChangeThatEnoughHaveApprovedComesNext(t *testing.T) {
	var out strings.Builder
	printChanges(&out, []client.MemberChange{{Action: "remove", Approved: []string{"m1", "m2", "m3"}, Weight: 3, Threshold: 2, Own: true}}, true)
	if !strings.Contains(out.String(), "which is enough") || strings.Contains(out.String(), "is needed") {
		t.Errorf("got %s, want that the approvals are enough", out.String())
	}
}

func TestOnlyAMembersOperatorIsReminded(t *testing.T) {
	list := []client.MemberChange{{Action: "remove", Member: client.Member{Name: "m2", Weight: 1}, Approved: []string{"m1"}, Weight: 1, Threshold: 2}}
	for _, votes := range []bool{true, false} {
		var out strings.Builder
		printChanges(&out, list, votes)
		if got := strings.Contains(out.String(), "this node's operator has not approved it"); got != votes {
			t.Errorf("a node that votes: %v: got a reminder: %v, want %v: %s", votes, got, votes, out.String())
		}
	}
}
