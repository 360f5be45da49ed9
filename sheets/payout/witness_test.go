package payout

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// sharedPages has nodes with a history of two empty pages. The node "slow" hangs at the first. The node "quitter"
// breaks off its first request for the second, so that another node ends its list.
type sharedPages struct{ hasQuit bool }

func (s *sharedPages) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	query := r.URL.Query()

	switch {
	case query.Get("after") != "" && r.URL.Host == "quitter" && !s.hasQuit:
		s.hasQuit = true
		return nil, io.ErrUnexpectedEOF
	case !strings.Contains(r.URL.Path, "history") || query.Get("after") != "" || query.Get("limit") == "1":
		fmt.Fprint(w, `{"synced": true}`)
	case r.URL.Host == "slow":
		<-r.Context().Done()
		return nil, r.Context().Err()
	default:
		fmt.Fprint(w, `{"next": "end"}`)
	}

	return w.Result(), nil
}

func TestAListThatTwoNodesShareIsNotSecondedByEither(t *testing.T) {
	for names, want := range map[string]error{
		"quitter slow": client.ErrUnreachable, "slow quitter": client.ErrUnreachable,
		"quitter a": nil, "slow a b": nil, "a slow b": nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			connect := func() *client.Client {
				node, _ := client.New(strings.Fields(names)[0], strings.Fields(names)[1:]...)
				return node.WithTransport(new(sharedPages))
			}

			dir := t.TempDir()
			network := new(intent.Network)
			p := &Payout{
				Node: connect(), Network: network, Dir: dir, Rounds: paymenthistory.NewRounds(dir, network),
				Key:   solana.PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))),
				Sheet: &Sheet{Reading: new(openitems.Reading)}, Now: time.Now,
			}

			if _, err := p.Plan(t.Context()); !errors.Is(err, want) {
				t.Errorf("a plan at %s: got %v, want %v", names, err, want)
			}

			sources := paymenthistory.Sources{Node: connect(), Network: network, Dir: dir, Now: time.Now}
			if f, _ := sources.ReadPayee(t.Context(), intent.Key{}); !errors.Is(f.Unwitnessed, want) {
				t.Errorf("a single payment at %s: got %v, want %v", names, f.Unwitnessed, want)
			}
		})
	}
}
