package admission_test

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/test/crafted"
)

// checkContents compares what the pool remembers of a bundle with what an auditor reads from its bytes.
func (d *fixture) checkContents(data []byte) {
	d.t.Helper()

	want, err := ledger.ReadBundle(data, d.Network)
	if err != nil {
		d.t.Fatal(err)
	}

	if got, _ := d.Pool.Contents(ledger.BlockCID(data)); !reflect.DeepEqual(got, want) {
		d.t.Errorf("got the contents %+v, want %+v", got, want)
	}
}

func TestTheContentsOfAGossipedBundleAreThoseOfItsBytes(t *testing.T) {
	d := newFixture(t)
	list := d.payments(9)
	d.submit(list[:2])

	// The pool has this intent with another signature, and a batch takes the one in the bundle.
	other := *list[0]
	text, _ := other.AppendText(nil, d.Network)
	other.Sig, _ = crafted.Sign(crafted.KeyOf(d.keys[0]), crafted.Multiple(5, 0), text)
	list[0] = &other

	// The state refuses this one, since its payee has no entry.
	refused := list[8].Intent
	refused.To = &intent.Key{99}
	list[8], _ = intent.Sign(d.keys[2], d.Network, refused)

	d.gossip(list)
	d.checkContents(intent.EncodeList(list))
}

func TestTheContentsOfANodesOwnBundleAreThoseOfItsBytes(t *testing.T) {
	d := newFixture(t)
	d.submit(d.payments(5))

	pins, err := admission.NewBundlePins(t.Context(), d.Pool, nowhere{})
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	check := func(data []byte) error {
		d.checkContents(data)
		cancel()

		return nil
	}

	err = admission.NewBundler(admission.BundlerConfig{
		Pool: d.Pool, Pins: pins, Publisher: publisherFunc(check), Wake: notify.New(), Made: notify.New(),
		Metrics: d.metrics.Admission, Logger: slog.New(slog.DiscardHandler), Clock: d.Clock,
	}).Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
}

func TestContentsLeaveWithTheLastIntentOfTheirBundle(t *testing.T) {
	d := newFixture(t)
	list := d.payments(2)
	d.gossip(list)

	bundle := ledger.BlockCID(intent.EncodeList(list))
	contents, _ := d.Pool.Contents(bundle)

	var got []bool

	for _, c := range contents {
		d.Pool.Forget([]intent.ID{c.ID})
		_, isKept := d.Pool.Contents(bundle)
		got = append(got, isKept)
	}

	d.Pool.KeepContents(bundle, contents)
	_, isKept := d.Pool.Contents(bundle)

	if got, want := append(got, isKept), []bool{true, false, false}; !slices.Equal(got, want) {
		t.Errorf("after each intent has left, and for a late call: got kept %v, want %v", got, want)
	}
}
