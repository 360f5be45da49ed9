package client

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// approval returns the draft of a session that lasts for an hour.
func (p *payer) approval(key intent.Key) intent.Intent {
	return intent.Intent{
		Network: p.net.Hash, Kind: intent.Session, From: intent.Key(p.key[32:]), To: &key, Mint: &p.net.Mints[0].Mint,
		MaxVolume: 10, Actions: []intent.Action{"pay"}, Created: p.now.Unix(), Expires: p.now.Add(time.Hour).Unix(),
	}
}

// settleDuringWait makes the node show a gap in the nonces, so that an opening waits. Once time has passed, the node
// lists the session of an approval.
func (p *payer) settleDuringWait(i intent.Intent) {
	p.box.node = clientOf(p.t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/api/user/nonce":
			json.NewEncoder(w).Encode(Nonce{Next: 1, Taken: "01"})
		case "/api/wallets/" + i.From.String():
			var wallet Wallet
			if time.Now().After(p.now) {
				wallet.Sessions = []Session{{Key: *i.To, Mint: *i.Mint, MaxVolume: i.MaxVolume, Expires: i.Expires}}
			}

			json.NewEncoder(w).Encode(wallet)
		default:
			p.serve(w, r)
		}
	})
}

func TestAnApprovalIsWithheldIfItsKeyGetsASessionDuringTheWait(t *testing.T) {
	key := intent.Key{7}

	for name, c := range map[string]struct {
		opened   intent.Key
		wantCode intent.Code
		wantSent int
	}{
		"the same key": {opened: key, wantCode: intent.SessionExists},
		"another key":  {opened: intent.Key{8}, wantSent: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			p.settleDuringWait(p.approval(c.opened))

			got := p.box.Owner(p.file, p.wish("", "").Sign).Send(t.Context(), p.approval(key))
			if got.Err != nil || got.Code != c.wantCode || len(p.known) != c.wantSent {
				t.Errorf("%s: got the code %q and %d approvals at the node, %v, want %q and %d",
					name, got.Code, len(p.known), got.Err, c.wantCode, c.wantSent)
			}
		})
	}
}

func TestAnApprovalIsWithheldIfItsKeyGetsASessionWhileRoomIsMade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		draft := p.approval(intent.Key{7})

		sessions := make([]Session, ledger.MaxSessions)
		for k := range sessions {
			sessions[k] = Session{Key: intent.Key{9, byte(k)}, Mint: *draft.Mint, Expires: draft.Expires}
		}

		p.box.node = clientOf(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/wallets/"+draft.From.String() {
				json.NewEncoder(w).Encode(Wallet{Sessions: sessions})
				return
			}

			p.serve(w, r)

			for _, s := range p.known {
				p.set(s, Settled)

				sessions[0].Key = *draft.To
				sessions[0].MaxVolume = 1
			}
		})

		got := p.box.Owner(p.file, p.wish("", "").Sign).Send(t.Context(), draft)
		if got.Code != intent.SessionExists || len(p.known) != 1 {
			t.Errorf("got %+v and %d intents at the node, want a refusal and only the revoke", got, len(p.known))
		}
	})
}

// A node can list an expired opening as pending until it next sweeps its pool.
func TestAnExpiredOpeningIsNotContinued(t *testing.T) {
	p := newPayer(t)
	first := shown{IntentStatus: &IntentStatus{State: Pending}, signed: &intent.Signed{Intent: p.approval(intent.Key{7})}}

	for later, want := range map[int64]bool{3599: true, 3600: false} {
		draft := first.signed.Intent
		draft.Created += later
		draft.Expires += later

		if got := new(keyState).isRepeated(first, &draft); got != want {
			t.Errorf("after %d s: got continued %t, want %t", later, got, want)
		}
	}
}

// stall makes the node report an opening as stalled until it gets a cancel. Then the winner settles.
func (p *payer) stall(opening Sent, winner intent.Kind) {
	p.box.node = p.box.node.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
		isPending := p.states[*opening.ID] == Pending

		switch {
		case r.URL.Path == "/api/wallets/"+opening.Signed.From.String():
			var wallet Wallet
			if isPending {
				wallet.PendingSessions = []PendingSession{{ID: *opening.ID, Key: *opening.Signed.To}}
			}

			json.NewEncoder(w).Encode(wallet)
		case isPending && r.URL.Path == "/api/intents/"+opening.ID.String():
			status := p.status(*opening.ID)
			status.Pending = &Reason{Code: intent.SessionExists, Stalled: true}
			json.NewEncoder(w).Encode(status)
		case isPending && r.Method == http.MethodPost:
			body, _ := io.ReadAll(r.Body)
			list, _ := intent.DecodeList(body)

			if list[0].Kind == intent.Cancel {
				first, second := opening.Signed, list[0]
				if winner == intent.Session {
					first, second = second, first
				}

				p.set(first, Dropped)
				p.set(second, Settled)
			}

			json.NewEncoder(w).Encode(map[string]any{"results": slices.Repeat([]Result{{State: Pending}}, len(list))})
		default:
			p.serve(w, r)
		}
	}))
}

func TestTheRepeatOfAStalledOpeningCancelsIt(t *testing.T) {
	for winner, wantNonce := range map[intent.Kind]uint64{intent.Cancel: 2, intent.Session: 1} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			draft := p.approval(intent.Key{7})
			first := p.list(new(Wallet)).Send(t.Context(), draft)
			p.stall(first, winner)

			if _, err := p.box.node.AwaitSession(t.Context(), p.file, *first.ID, nil); !errors.Is(err, ErrStalled) {
				t.Fatalf("got %v, want %v", err, ErrStalled)
			}

			got := p.box.Owner(p.file, p.wish("", "").Sign).Send(t.Context(), draft)
			if got.Err != nil || !isLive(got.Result) || got.Signed.Nonce != wantNonce {
				t.Errorf("if the %s settles: got %+v, want an opening with the nonce %d", winner, got, wantNonce)
			}
		})
	}
}
