package payout

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// nodeAt starts a node that lists no payments, and claims a height.
func nodeAt(t *testing.T, height int) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"synced": true, "height": %d}`, height)
	}))
	t.Cleanup(server.Close)

	return server.URL
}

func TestAPlanStoresTheLowerHeightOfTwoNodes(t *testing.T) {
	for _, heights := range [][2]int{{7, 1000}, {1000, 7}} {
		node, err := client.New(nodeAt(t, heights[0]), nodeAt(t, heights[1]))
		if err != nil {
			t.Fatal(err)
		}

		t.Cleanup(node.Close)

		dir := t.TempDir()
		network := new(intent.Network)
		p := &Payout{
			Node: node, Network: network, Dir: dir, Rounds: paymenthistory.NewRounds(dir, network), Now: time.Now,
			Key:   solana.PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))),
			Sheet: &Sheet{Reading: new(openitems.Reading)},
		}

		if _, err := p.Plan(t.Context()); err != nil {
			t.Fatal(err)
		}

		var stored struct{ Height int }

		text, err := os.ReadFile(filepath.Join(dir, "accounted.json"))
		if err != nil || json.Unmarshal(text, &stored) != nil || stored.Height != 7 {
			t.Errorf("nodes at %v: got %s, %v, want the height 7", heights, text, err)
		}
	}
}

// slowSecond has a node that lists no payments, and a node "slow" that answers at most a request for its status.
type slowSecond struct {
	isUp bool
	// code is the HTTP status with which its proxy ends the other requests. Without one, they hang.
	code int
}

func (s slowSecond) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "slow" && (!s.isUp || r.URL.Path != "/api/status") {
		if s.code != 0 {
			return &http.Response{StatusCode: s.code, Body: http.NoBody}, nil
		}

		<-r.Context().Done()

		return nil, r.Context().Err()
	}

	w := httptest.NewRecorder()
	fmt.Fprint(w, `{"synced": true}`)

	return w.Result(), nil
}

func TestANodeDoesNotSecondItselfInThePlaceOfASlowOne(t *testing.T) {
	for _, code := range []int{0, http.StatusTooManyRequests, http.StatusGatewayTimeout} {
		readBeside(t, slowSecond{isUp: true, code: code}, client.ErrUnreachable)
	}
}

func TestAFrozenSecondNodeStopsNoPayment(t *testing.T) {
	readBeside(t, slowSecond{}, nil)
	readBeside(t, slowSecond{code: http.StatusGatewayTimeout}, nil)
}

func readBeside(t *testing.T, nodes slowSecond, want error) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		node, _ := client.New("first", "slow")
		dir := t.TempDir()
		network := new(intent.Network)
		p := &Payout{
			Node: node.WithTransport(nodes), Network: network, Dir: dir, Rounds: paymenthistory.NewRounds(dir, network),
			Key:   solana.PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))),
			Sheet: &Sheet{Reading: new(openitems.Reading)}, Now: time.Now,
		}

		if _, err := p.Plan(t.Context()); !errors.Is(err, want) {
			t.Errorf("a plan: got %v, want %v", err, want)
		}

		sources := paymenthistory.Sources{Node: p.Node, Network: network, Dir: dir, Now: time.Now}

		for range 2 {
			if f, _ := sources.ReadPayee(t.Context(), intent.Key{}); !errors.Is(f.Unwitnessed, want) {
				t.Errorf("a single payment at %s: got %v, want %v", p.Node.Address(), f.Unwitnessed, want)
			}

			p.Node.PreferNext()
		}
	})
}
