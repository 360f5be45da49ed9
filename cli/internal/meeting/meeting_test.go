package meeting

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

const anyPort = "/ip4/127.0.0.1/tcp/0"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func wantError(t *testing.T, who string, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("%s: got %v, want an error with %q", who, err, text)
	}
}

// A person has the keys and the card that follow from a name.
type person struct {
	key  ed25519.PrivateKey
	card *network.Card
}

func newPerson(name string) person {
	var seed [32]byte

	copy(seed[:], name)
	k := &keys.Keys{Member: ed25519.NewKeyFromSeed(seed[:]), VRF: must(leader.NewKey(seed))}
	k.FeePayer = k.Member
	return person{k.Member, must(ceremony.NewCard(k, name, 1, []string{"/ip4/127.0.0.1/tcp/4001"}))}
}

func emptyDraft() *network.File {
	key := intent.Key{1}.String()
	o := ceremony.Options{
		Name: "garden", ProgramID: key, Cluster: key, FeeOwner: key, Mints: []string{"USD:" + key + ":6"},
		RPC: []string{"https://192.0.2.1"}, Now: time.Unix(1_800_000_000, 0),
	}
	return must(o.Draft())
}

// An outcome is what one founder has seen and got.
type outcome struct {
	code   string
	signed *network.File
	file   *network.File
	err    error
}

// A room is a meeting of alice's.
type room struct {
	*Host

	t   *testing.T
	ctx context.Context
}

func newRoom(t *testing.T, f *network.File, only ...intent.Key) *room {
	t.Helper()

	alice := newPerson("alice")
	h := must(Open(HostConfig{Key: alice.key, Card: alice.card, File: f, Listen: anyPort, Only: only}))
	t.Cleanup(func() { h.Close() })

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute) // Only a failure waits it out.
	t.Cleanup(cancel)
	return &room{h, t, ctx}
}

// at returns alice's invitation, with the address of a peer.
func (r *room) at(p host.Host) *Invitation {
	return must(ParseInvitation(fmt.Sprintf("%s@%s/p2p/%s", r.secret, p.Network().ListenAddresses()[0], r.peer.ID())))
}

// tampering returns an invitation to a dishonest alice, who changes her answers.
func (r *room) tampering(change func(*answer)) *Invitation {
	p := must(listen(r.cfg.Key, anyPort, func(from intent.Key, q *request) (a answer) {
		r.mu.Lock()
		defer r.mu.Unlock()
		defer r.changed.Notify()

		_ = decode(must(json.Marshal(r.table.respond(r.secret, from, q))), &a) // a copy
		change(&a)
		return a
	}))
	r.t.Cleanup(func() { p.Close() })
	return r.at(p)
}

// lead runs alice's side. She accepts every card but mallory's.
func (r *room) lead(founders int) <-chan outcome {
	done := make(chan outcome, 1)
	go func() {
		var o outcome
		defer func() { done <- o }()

		accept := func(c *network.Card) (bool, error) { return c.Name != "mallory", nil }
		if _, o.code, o.err = r.Gather(r.ctx, founders, accept, func(error) {}); o.err != nil {
			return
		}
		if o.file, o.err = r.Collect(r.ctx); o.err == nil {
			r.Deliver(r.ctx, o.file)
		}
	}()
	return done
}

// attend runs the side of a guest who agrees to everything, unless adjust changes it.
func (r *room) attend(name string, i *Invitation, adjust ...func(*Guest)) <-chan outcome {
	var o outcome

	p := newPerson(name)
	g := &Guest{Key: p.key, Card: p.card, Invitation: i, Unreachable: func(error) {}}
	g.Store = func(f *network.File) error { o.file = f; return nil }
	g.Agree = func(f *network.File, code string) error {
		o.signed = f
		o.code = code
		return nil
	}

	for _, change := range adjust {
		change(g)
	}

	done := make(chan outcome, 1)
	go func() {
		o.err = g.Attend(r.ctx)
		done <- o
	}()
	return done
}

func TestFourFoundersEndWithOneCodeAndOneFile(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft())
	all := []<-chan outcome{r.attend("bob", r.at(r.peer)), r.attend("carol", r.at(r.peer)), r.attend("dave", r.at(r.peer))}

	alice := <-r.lead(4)
	if alice.err != nil || len(alice.file.Signatures) != 4 || alice.file.CheckFounders() != nil {
		t.Fatalf("alice: got %+v, want a file with four valid signatures", alice)
	}

	for _, guest := range all {
		got := <-guest
		if got.err != nil || got.code != alice.code || !bytes.Equal(got.file.JSON(), alice.file.JSON()) {
			t.Errorf("got %+v, want the code and the file of %+v", got, alice)
		}
	}
}

func TestAnInvitationMakesNobodyAFounder(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft())
	alice := r.lead(2)

	guessed := r.at(r.peer)
	guessed.secret = strings.Repeat("0", 2*secretBytes)
	asBob := func(g *Guest) { g.Card = newPerson("bob").card }
	heavier := func(g *Guest) { g.Card.Weight = 100 }
	asAlice := func(g *Guest) {
		g.Card = must(network.NewCard(g.Key, network.Member{Name: "alice", VRF: g.Card.VRF, Weight: 1}, nil))
	}

	for want, attempt := range map[string]<-chan outcome{
		refusedCard:      r.attend("mallory", r.at(r.peer)),
		refusedSecret:    r.attend("eve", guessed),
		"of another key": r.attend("trudy", r.at(r.peer), asBob),
		"was changed":    r.attend("oscar", r.at(r.peer), heavier),
		"adding alice":   r.attend("sybil", r.at(r.peer), asAlice),
	} {
		wantError(t, "a stranger", (<-attempt).err, want)
	}

	bob := <-r.attend("bob", r.at(r.peer))
	if got := <-alice; bob.err != nil || len(got.file.Members) != 2 || got.file.Members[1].Name != "bob" {
		t.Errorf("got %+v and %+v, want a network of alice and bob", got, bob)
	}
	wantError(t, "a latecomer", (<-r.attend("carol", r.at(r.peer))).err, refusedLate)
}

func TestOnlyTheNamedKeysMayAsk(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft(), newPerson("bob").card.Key)
	alice := r.lead(2)

	wantError(t, "carol", (<-r.attend("carol", r.at(r.peer))).err, refusedCard)
	if err := errors.Join((<-r.attend("bob", r.at(r.peer))).err, (<-alice).err); err != nil {
		t.Errorf("got %v, want no error", err)
	}
}

func TestOneFounderWhoDeclinesEndsItForAll(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft())
	bob := r.attend("bob", r.at(r.peer))
	carol := r.attend("carol", r.at(r.peer), func(g *Guest) {
		g.Agree = func(*network.File, string) error { return errors.New("who is bob?") }
	})

	wantError(t, "alice", (<-r.lead(3)).err, "carol has declined")
	wantError(t, "bob", (<-bob).err, "carol has declined")
	wantError(t, "carol", (<-carol).err, "who is bob?")
}

// redraft returns a change of the draft in an answer.
func redraft(change func(*network.File)) func(*answer) {
	return func(a *answer) {
		if a.Draft == nil {
			return
		}

		f := must(network.ParseTemplate(a.Draft))
		change(f)
		a.Draft = f.DraftJSON(ceremony.DraftNotice)
	}
}

func TestAGuestSignsNothingThatTheHostHasRigged(t *testing.T) {
	t.Parallel()

	mallory := newPerson("mallory").card.Member
	for name, c := range map[string]struct {
		change func(*answer)
		want   string
	}{
		"its weight":  {redraft(func(f *network.File) { f.Members[1].Weight = 9 }), "your card"},
		"its VRF key": {redraft(func(f *network.File) { f.Members[1].VRF = mallory.VRF }), "your card"},
		"its address": {redraft(func(f *network.File) { f.Bootstrap = f.Bootstrap[:1] }), "your card"},
		"the host":    {redraft(func(f *network.File) { f.Members[0] = mallory }), "key of the invitation"},
		"its commitment": {func(a *answer) {
			if a.Commitments != nil {
				a.Commitments[1] = commit(newPerson("bob").card.Key, intent.Hash{7})
			}
		}, "your commitment"},
		"the host's nonce, once it knows the guest's": {func(a *answer) {
			if a.Nonces != nil {
				a.Nonces[0][0]++
			}
		}, "what the code is made of"},
		"the draft, once it knows the guest's nonce": {func(a *answer) {
			if a.Nonces != nil {
				redraft(func(f *network.File) { f.FeeBps++ })(a)
			}
		}, errBrokenOff.Error()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRoom(t, emptyDraft())
			r.lead(2)

			got := <-r.attend("bob", r.tampering(c.change))
			wantError(t, "bob", got.err, c.want)
			if got.signed != nil {
				t.Errorf("bob was asked to sign %s, want no question", got.signed.Hash())
			}
		})
	}
}

func TestAnotherDraftHasAnotherCode(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*network.File){
		"the fee's owner": func(f *network.File) { f.FeeOwner = intent.Key{9} },
		"an endpoint":     func(f *network.File) { f.RPC = []string{"https://lying.example"} }, // No signature covers it.
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRoom(t, emptyDraft())
			alice := r.lead(2)

			bob := <-r.attend("bob", r.tampering(redraft(change)))
			if got := (<-alice).code; got == bob.code || got == "" || bob.code == "" {
				t.Errorf("got the codes %q and %q, want two different ones", got, bob.code)
			}
		})
	}
}

func TestAGuestStoresOnlyWhatItHasSigned(t *testing.T) {
	t.Parallel()

	other := emptyDraft()
	_ = ceremony.AddCard(other, newPerson("alice").card)
	lying := func(a *answer) { a.Draft = bytes.ReplaceAll(other.JSON(), []byte("honest"), []byte("lying")) }

	for want, change := range map[string]func(*answer){
		"of all founders":       func(a *answer) { a.Signatures = a.Signatures[:1] },
		"signatures of all":     func(a *answer) { a.Signatures = slices.Repeat(a.Signatures[:1], 2) },
		"do not fit your draft": func(a *answer) { a.Signatures[1] = other.Sign(newPerson("alice").key).JSON() },
		"":                      lying,
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			r := newRoom(t, emptyDraft())
			r.lead(2)

			got := <-r.attend("bob", r.tampering(func(a *answer) {
				if a.Signatures != nil {
					change(a)
				}
			}))
			if want != "" {
				wantError(t, "bob", got.err, want)
			} else if got.err != nil || got.file.RPC[0] != "https://192.0.2.1" {
				t.Errorf("got %+v, want the file with the endpoint that bob has seen", got)
			}
		})
	}
}

func TestARelayCannotAnswerInTheHostsPlace(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft())
	relay := must(listen(newPerson("mallory").key, anyPort, func(intent.Key, *request) answer {
		t.Error("the relay has read a request, want none")
		return answer{}
	}))
	defer relay.Close()

	why := make(chan error, 1)
	r.attend("bob", r.at(relay), func(g *Guest) { g.Unreachable = func(err error) { why <- err } })
	wantError(t, "bob", <-why, "peer id mismatch")
}

func TestAGuestThatMissedTheEndGetsItLater(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft())
	r.lead(2)

	var f *network.File

	first := <-r.attend("bob", r.at(r.peer), func(g *Guest) {
		g.Store = func(whole *network.File) error {
			f = whole
			return errors.New("the disk is full")
		}
	})
	wantError(t, "bob", first.err, "disk is full")

	again := newRoom(t, f)
	if again.secret != r.secret {
		t.Errorf("got the secret %s, want the earlier %s", again.secret, r.secret)
	}

	wantError(t, "a home without the draft", (<-again.attend("bob", again.at(again.peer))).err, "does not have")

	second := <-again.attend("bob", again.at(again.peer), func(g *Guest) { g.Signed = first.signed })
	if missing := again.Deliver(again.ctx, f); second.err != nil || second.file.Hash() != f.Hash() || missing != nil {
		t.Errorf("got %+v, and %v missing, want the network %s", second, missing, f.Hash())
	}
}

func TestTheCardsOfStrangersTakeBoundedMemory(t *testing.T) {
	t.Parallel()

	table := newTable(HostConfig{Card: newPerson("alice").card, File: emptyDraft()})

	for n := range 2 * maxRefused {
		card := newPerson(fmt.Sprint("s", n)).card
		table.respond("", card.Key, &request{Card: card.JSON()})
		if n < maxRefused+maxWaiting {
			table.decide(table.next(), refusedCard)
		}
	}

	const want = 1 + maxRefused + maxWaiting
	if got := len(table.seats); got != want {
		t.Errorf("got %d seats, want %d", got, want)
	}
}

func FuzzMessages(f *testing.F) {
	alice := newPerson("alice")
	bob := newPerson("bob")
	draft := emptyDraft()
	_ = errors.Join(ceremony.AddCard(draft, alice.card), ceremony.AddCard(draft, bob.card))

	f.Add(must(json.Marshal(request{Card: bob.card.JSON(), Nonce: intent.Hash{1}})))
	f.Add(must(json.Marshal(answer{Draft: draft.JSON(), Commitments: make([]intent.Hash, 2)})))
	f.Add([]byte(strings.Repeat("0", 2*secretBytes) + "@" + alice.card.Addresses[0]))

	f.Fuzz(func(t *testing.T, text []byte) {
		_, _ = ParseInvitation(string(text))

		var r request
		if table := newTable(HostConfig{Card: alice.card, File: draft}); decode(text, &r) == nil {
			if got := table.respond("", bob.card.Key, &r); got.Draft != nil || got.Signatures != nil {
				t.Errorf("got %+v, want nothing for one who is not accepted", got)
			}
		}

		var a answer
		if decode(text, &a) == nil {
			v := visit{Guest: &Guest{Card: bob.card, Invitation: &Invitation{key: alice.card.Key}}}
			_, _ = v.check(&a)
			_, _ = complete(draft, a.Signatures)
		}
	})
}

func TestACorrectedCardTakesThePlaceOfTheFirst(t *testing.T) {
	t.Parallel()

	bob := newPerson("bob")
	typo := must(network.NewCard(bob.key, network.Member{Name: "bop", VRF: bob.card.VRF, Weight: 1}, nil))

	for _, acceptedFirst := range []bool{true, false} {
		r := newRoom(t, emptyDraft())
		r.table.respond(r.secret, bob.card.Key, &request{Secret: r.secret, Card: typo.JSON()})

		asked := r.table.next()
		if acceptedFirst {
			r.table.decide(asked, "")
		}

		r.table.respond(r.secret, bob.card.Key, &request{Secret: r.secret, Card: bob.card.JSON()})
		if !acceptedFirst { // Alice answers the question about a card that is gone.
			r.table.decide(asked, "")
		}
		if len(r.table.founders) != 1 {
			t.Fatalf("got %d founders, want alice alone until she accepts the new card", len(r.table.founders))
		}

		guest := r.attend("bob", r.at(r.peer))
		r.await(r.ctx, func(t *table) bool { return t.seats[bob.card.Key].commitment != intent.Hash{} })

		alice := <-r.lead(2)
		if got := <-guest; got.err != nil || alice.err != nil || alice.file.Members[1].Name != "bob" {
			t.Errorf("got %+v and %+v, want a network with bob's second card", alice, got)
		}
	}
}

func TestACardCanBeCorrectedAtTheSightOfTheDraft(t *testing.T) {
	t.Parallel()
	r := newRoom(t, emptyDraft())
	first := r.lead(3)
	carol := r.attend("carol", r.at(r.peer))

	ctx, interrupt := context.WithCancel(r.ctx)
	defer interrupt()

	hasty := &room{r.Host, t, ctx}
	<-hasty.attend("bob", r.at(r.peer), func(g *Guest) {
		g.Card = must(network.NewCard(g.Key, network.Member{Name: "bop", VRF: g.Card.VRF, Weight: 1}, nil))
		g.Agree = func(*network.File, string) error {
			interrupt()
			return ctx.Err()
		}
	})

	known := r.table.founders[0].nonce
	bob := r.attend("bob", r.at(r.peer))

	if err := (<-first).err; !errors.Is(err, ErrCorrected) {
		t.Fatalf("got %v, want %v", err, ErrCorrected)
	}

	alice := <-r.lead(3)
	for _, got := range []outcome{alice, <-bob, <-carol} {
		if got.err != nil || got.code != alice.code || got.file.Members[2].Name != "bob" {
			t.Errorf("got %+v, want the code %s and bob's second card", got, alice.code)
		}
	}

	if r.table.founders[0].nonce == known {
		t.Error("got the revealed nonce again, want a new one")
	}
}
