package client

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/crafted"
)

// addedMint is the address of the mint that the networks of these tests adopt.
func addedMint() intent.Key { return intent.Key{42} }

// adoptMint makes the node serve a file with one more mint than the founders', and returns that file.
func (p *payer) adoptMint(decimals uint8) *network.File {
	mint := &intent.Mint{Mint: addedMint(), Symbol: "EURC", Decimals: decimals}

	f, err := p.file.Founding().Amended(network.Adoption{
		Height: 1, Time: p.file.Time, Amendment: network.Amendment{Mint: mint},
	})
	if err != nil {
		p.t.Fatal(err)
	}

	p.file = f
	p.net = f.Intents()

	return f
}

func inAddedMint(i *intent.Intent) {
	i.Mint = new(addedMint())
	i.Memo = "order 7"
}

func TestAPaymentInAnAddedMintIsNeitherProvenNorUnpaid(t *testing.T) {
	p := newPayer(t)
	founders := p.file
	amended := p.adoptMint(6)
	paid := p.signedElsewhere(inAddedMint)
	p.set(paid, Settled)

	node := p.box.node
	id := idOf(p.net, &paid.Intent)
	request := &Request{To: *paid.To, Mint: founders.Mints[0].Mint, Reference: paid.Memo}

	_, found := node.FindPayment(t.Context(), founders, request)
	_, proven := node.ProvenIntent(t.Context(), founders, id)
	_, signed := p.status(id).signedIntent(founders.Intents())

	for call, err := range map[string]error{"finding": found, "proving": proven, "reading": signed} {
		hasRemedy := strings.Contains(fmt.Sprint(err), "paradox network update")
		if !errors.Is(err, ErrUnreadable) || errors.Is(err, ErrUnproven) || !hasRemedy {
			t.Errorf("%s it: got %v, want it unreadable, with the remedy", call, err)
		}
	}

	request.Mint = addedMint()
	if got, err := node.FindPayment(t.Context(), amended, request); got == nil {
		t.Errorf("with the amended file: got %v, want the payment", err)
	}
}

func TestACraftedPaymentIsFoundWithAFileOfVersion2(t *testing.T) {
	p := newPayer(t)
	p.file.Version = network.StrictVersion
	p.net = p.file.Intents()

	paid := p.signedElsewhere(func(i *intent.Intent) { i.Memo = "order 7" })
	text, _ := paid.Text(p.net)
	paid.Sig, _ = crafted.Sign(crafted.KeyOf(p.key), crafted.Multiple(1, 1), []byte(text))
	p.set(paid, Settled)

	if paid.Verify(p.net) == nil {
		t.Fatal("got a signature that the strict rule accepts, want a crafted one")
	}

	request := &Request{To: *paid.To, Mint: *paid.Mint, Reference: paid.Memo}
	if got, err := p.box.node.FindPayment(t.Context(), p.file, request); got == nil {
		t.Errorf("got %v, want the payment", err)
	}
}

func TestANodesAmendmentsDoNotChooseAnID(t *testing.T) {
	p := newPayer(t)
	node := p.box.node
	node.rememberFile(p.net)

	want := p.adoptMint(6)
	paid := p.signedElsewhere(inAddedMint)

	p.adoptMint(9)

	if got := node.fileFor(t.Context(), paid); got != nil {
		t.Errorf("from a node with false decimals: got a file with the mints %v, want none", got.Mints)
	}

	p.adoptMint(6)

	got := computedID(node.networkOf(t.Context(), paid), paid)
	if id := idOf(want.Intents(), &paid.Intent); got == nil || *got != id {
		t.Errorf("from an honest node: got the id %v, want %s", got, id)
	}
}
