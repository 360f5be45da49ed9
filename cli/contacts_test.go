package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

func TestContacts(t *testing.T) {
	s := newShell(t)
	alice, bob := intent.Key{8}.String(), intent.Key{9}.String()
	s.expect(0, "no contacts", "contacts")
	s.expect(0, "alice is "+alice, "contacts", "add", "alice", alice)
	s.expect(0, "", "contacts", "add", "alice", alice)
	s.expect(2, "contacts remove alice", "contacts", "add", "alice", bob)
	s.expect(2, "not a valid name", "contacts", "add", "=a", bob)
	s.expect(2, "not a valid name", "contacts", "add", bob, bob)
	s.expect(2, "key", "contacts", "add", "bob", "robert")
	s.expect(2, "testnet up --home DIR founds one", "testnet", "fund", "alice", "--home", s.home)
	s.expect(2, "nor a contact", "testnet", "fund", "bob", "--home", s.home)
	s.expect(0, `[{"name":"alice","key":"`+alice+`"}]`, "contacts", "--json")
	s.expect(2, `"bob"`, "contacts", "remove", "bob")
	s.expect(0, "removed from the contacts", "contacts", "remove", "alice")
	s.expect(0, "[]", "contacts", "--json")

	path := filepath.Join(s.home, ".paradox", addressbook.File)
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("contacts.json: got %v, %v; want a file that only its owner reads", info, err)
	}
	if err := os.WriteFile(path, []byte(`{"alice":3}`), 0o600); err != nil {
		t.Fatal(err)
	}
	s.expect(2, "fix it", "contacts")
}

func TestAnOffersSellerIsNamed(t *testing.T) {
	bob := intent.Key{8}
	var out strings.Builder
	asksTable(&out, []openAsk{{Item: "issuer/sword", Seller: bob.String()}, {Item: "issuer/shield", Seller: "x"}}, nil, contacts{"bob": bob})
	if !strings.Contains(out.String(), "seller  bob "+bob.String()+"\n") {
		t.Errorf("got %s, want bob beside his key", out.String())
	}

	newShell(t).expect(2, "nor a contact", "asks", "--issuer", "carol", "--node", "http://127.0.0.1:1")
}

// TestPayingAContact: a name stands for its key, and a key that only looks like a contact's gets nothing.
func TestPayingAContact(t *testing.T) {
	d := newScriptedNode(t)
	alice := intent.Key{8, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}.String()
	pay := func(to string) []string {
		return []string{"intent", "pay", "1", "USD", to, "--nonce", "3", "--offline", "-y"}
	}
	d.says(2, "nor a contact", pay("alice")...)
	d.expect(0, alice, "contacts", "add", "alice", alice)
	d.says(0, `"to":"`+alice+`"`, pay("alice")...)
	d.says(0, `"from":"`+alice+`"`, append(pay(intent.Key{9}.String()), "--from", "alice")...)
	d.says(0, alice, "session", "open", "alice", "1", "USD", "--action", "pay", "--nonce", "3", "--offline", "-y")
	d.says(0, alice, "session", "revoke", "alice", "--nonce", "3", "--offline", "-y")

	middle := len(alice) / 2
	other := "2"
	if alice[middle] == '2' {
		other = "3"
	}
	thief := alice[:middle] + other + alice[middle+1:]
	if _, err := intent.ParseKey(thief); err != nil {
		t.Fatal(err)
	}

	d.says(2, "looks like alice", pay(thief)...)
	d.expect(0, thief, "contacts", "add", "her-other-key", thief)
	d.says(0, `"to":"`+thief+`"`, pay("her-other-key")...)
	d.says(0, `"to":"`+thief+`"`, pay(thief)...)
	if got := d.says(0, "pay", pay(intent.Key{9}.String())...); strings.Contains(got, alice) {
		t.Errorf("a payment to someone else: got %s, want nothing of alice in it", got)
	}
}
