//go:build compat

package compat

import (
	"encoding/json"
	"testing"
)

// waitsForFunds is in the status of an uncovered payment once the node has tried to select it.
const waitsForFunds = `"next":"funds"`

// TestUpgradeWithLivePayments opens what the last release has just stored, so no payment has expired.
func TestUpgradeWithLivePayments(t *testing.T) {
	for name, hasWindow := range map[string]bool{"with a window": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			f := &fixture{record: record{Version: "released"}, dir: t.TempDir(), isLive: true}
			f.store(t, lastRelease(t), hasWindow)
			f.open(t, checkout(t))
		})
	}
}

func TestUpgradeKeepsAPendingPayment(t *testing.T) {
	t.Parallel()

	release := lastRelease(t)
	current := checkout(t)
	f := &fixture{dir: t.TempDir()}

	net := startNetwork(t, release, f.dir, "--members 2 --observers 1 --intents 0")
	payee := f.newWallet(t, release, "payee")
	net.await(t, "/api/wallets/"+f.newWallet(t, release, "net/you/wallet"), funded)

	id := f.field(t, release, "intent pay 100 TUSD "+payee+" --yes"+wallet, "id")
	net.await(t, "/api/intents/"+id, waitsForFunds)
	net.stop(t)

	// The release's commands go on with the nodes of the checkout.
	net = startNetwork(t, current, f.dir, "--intents 0")
	net.await(t, "/api/intents/"+id, waitsForFunds)
	f.paradox(t, release, "wallet deposit 100 TUSD --yes"+wallet)
	f.paradox(t, release, "intent show "+id+" --wait settled"+wallet)
	f.paradox(t, release, "receipt verify "+id+wallet)
	net.stop(t)
}

// windowFlags give a window that outlasts a restart, and the shortest delays that go with it.
const windowFlags = "--window 20s --drop-time 100s --withdraw-delay 100s"

// A windowStatus is what `intent pay` and `intent show` print on a network with a window.
type windowStatus struct {
	ID        string
	State     string
	Height    uint64
	Confirmed struct {
		Height uint64
		Body   string `json:"slice_body"`
	}
}

// TestUpgradeWithinAWindow lets the last release confirm payments and stop before their height is due. The checkout
// must keep the same slices, and settle them in the height that they name.
func TestUpgradeWithinAWindow(t *testing.T) {
	t.Parallel()

	release := lastRelease(t)
	current := checkout(t)
	f := &fixture{dir: t.TempDir()}
	status := func(tr tree, line string) (s windowStatus) {
		t.Helper()
		must(t, json.Unmarshal([]byte(f.paradox(t, tr, line+" --json"+wallet)), &s))
		return s
	}

	net := startNetwork(t, release, f.dir, "--members 2 --observers 1 --intents 0 "+windowFlags)
	first, second := f.newWallet(t, release, "first"), f.newWallet(t, release, "second")
	const confirm = " --yes --wait confirmed --key "
	confirmed := []windowStatus{
		status(release, "intent pay 40 TUSD "+second+confirm+"first.json"),
		status(release, "intent pay 80 TUSD "+first+confirm+"second.json"), // it spends the first
	}
	net.stop(t)
	for _, was := range confirmed {
		if was.State != "pending" || was.Confirmed.Body == "" {
			t.Fatalf("before the stop: got %+v, want a pending intent with a confirmation", was)
		}
	}

	net = startNetwork(t, current, f.dir, "--intents 0")
	for _, was := range confirmed {
		// On a slow machine the height may be due by now.
		is := status(current, "intent show --wait confirmed "+was.ID)
		if is.State == "pending" && is.Confirmed != was.Confirmed {
			t.Errorf("%s after the restart: got confirmation %+v, want %+v", was.ID, is.Confirmed, was.Confirmed)
		}
	}

	status(release, "intent pay 85 TUSD "+second+confirm+"first.json") // it spends the second
	for _, was := range confirmed {
		is := status(current, "intent show --wait settled "+was.ID)
		if is.State != "settled" || is.Height != was.Confirmed.Height {
			t.Errorf("%s: got %s in height %d, want it settled in height %d",
				was.ID, is.State, is.Height, was.Confirmed.Height)
		}
	}
	net.stop(t)
}
