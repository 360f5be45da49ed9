package rpc_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/gagliardetto/solana-go"
	sol "github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txform/future"
	"github.com/phantom-paradox/paradox/internal/memnet"
)

// A picky endpoint refuses some commitments, and notes those at which it is asked.
type picky struct {
	lacks string
	with  *jsonrpc.RPCError

	mu    sync.Mutex
	asked []string
}

func (e *picky) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var call struct{ Method string }

	body, _ := io.ReadAll(r.Body)
	json.Unmarshal(body, &call)

	e.mu.Lock()
	defer e.mu.Unlock()

	if level := regexp.MustCompile("processed|confirmed|finalized").Find(body); level != nil {
		e.asked = append(e.asked, string(level))

		if strings.Contains(e.lacks, string(level)) {
			json.NewEncoder(w).Encode(map[string]any{"error": e.with})

			return
		}
	}

	fmt.Fprintf(w, `{"result":%s}`, map[string]string{
		"getGenesisHash":       `"` + solana.Hash{1}.String() + `"`,
		"getSlot":              `7`,
		"getBalance":           `{"value":7}`,
		"isBlockhashValid":     `{"value":false}`,
		"sendTransaction":      `"` + solana.Signature{1}.String() + `"`,
		"getSignatureStatuses": `{"value":[{"confirmationStatus":"confirmed"},null]}`,
	}[call.Method])
}

// wantAsked checks the commitments of the requests since its last call.
func (e *picky) wantAsked(t *testing.T, err error, want ...string) {
	t.Helper()

	e.mu.Lock()
	defer e.mu.Unlock()

	if err != nil || !slices.Equal(e.asked, want) {
		t.Errorf("%s: got %v after requests at %v, want no error after %v", e.with.Message, err, e.asked, want)
	}

	e.asked = nil
}

func (e *picky) serve(t *testing.T) string {
	server := httptest.NewServer(e)
	t.Cleanup(server.Close)

	return server.URL
}

// clients returns a pool and a direct client.
func (e *picky) clients(t *testing.T) []*sol.Client {
	address := e.serve(t)

	pool, err := rpc.New(t.Context(), rpc.Config{Endpoints: []string{address}, Genesis: solana.Hash{1}, Lazy: true})
	if err != nil {
		t.Fatal(err)
	}

	direct := rpc.Direct(address)

	t.Cleanup(func() {
		pool.Close()
		direct.Close()
	})

	return []*sol.Client{pool.Client, direct}
}

func TestAnEndpointWithoutConfirmedIsAskedAtFinalized(t *testing.T) {
	for _, refusal := range []*jsonrpc.RPCError{future.UnknownCommitment("confirmed"), future.InvalidParams()} {
		e := &picky{lacks: "confirmed", with: refusal}

		for _, c := range e.clients(t) {
			for _, want := range [][]string{{"confirmed", "finalized"}, {"finalized"}} {
				_, err := c.GetBalance(t.Context(), solana.PublicKey{}, sol.CommitmentConfirmed)
				e.wantAsked(t, err, want...)
			}

			_, err := c.GetBalance(t.Context(), solana.PublicKey{}, sol.CommitmentProcessed)
			e.wantAsked(t, err, "processed")

			params := []any{sol.M{"commitment": sol.CommitmentConfirmed}}
			err = c.RPCCallWithCallback(t.Context(), "getBalance", params,
				func(*http.Request, *http.Response) error { return nil })
			e.wantAsked(t, err, "finalized")
		}
	}
}

func TestASendFallsBackTwiceIfTheRefusalsNameTheCommitment(t *testing.T) {
	e := &picky{lacks: "processed confirmed", with: future.UnknownCommitment("processed")}
	options := sol.TransactionOpts{PreflightCommitment: sol.CommitmentProcessed}

	for _, c := range e.clients(t) {
		for _, want := range [][]string{{"processed", "confirmed", "finalized"}, {"finalized"}} {
			_, err := c.SendRawTransactionWithOpts(t.Context(), []byte{1}, options)
			e.wantAsked(t, err, want...)
		}
	}
}

func TestABlockhashIsNotJudgedAtFinalizedInSilence(t *testing.T) {
	e := &picky{lacks: "confirmed", with: future.UnknownCommitment("confirmed")}

	for _, c := range e.clients(t) {
		if got, err := c.IsBlockhashValid(t.Context(), solana.Hash{}, sol.CommitmentConfirmed); !rpc.IsRefusal(err) {
			t.Errorf("got %+v and %v, want a refusal", got, err)
		}
	}
}

func TestNothingIsConfirmedBeforeAReadCanShowIt(t *testing.T) {
	for lacks, want := range map[string]sol.ConfirmationStatusType{"processed": "confirmed", "confirmed": "processed"} {
		e := &picky{lacks: lacks, with: future.UnknownCommitment(lacks)}

		for _, c := range e.clients(t) {
			c.GetSlot(t.Context(), sol.CommitmentType(lacks))

			got, err := c.GetSignatureStatuses(t.Context(), false, solana.Signature{1}, solana.Signature{2})
			if err != nil || got.Value[0].ConfirmationStatus != want {
				t.Errorf("without %s: got %+v and %v, want the status %s", lacks, got, err, want)
			}
		}
	}
}

func TestAnEndpointWithoutConfirmedIsMeasured(t *testing.T) {
	e := &picky{lacks: "confirmed", with: future.UnknownCommitment("confirmed")}

	synctest.Test(t, func(t *testing.T) {
		network := &memnet.Network{}

		listener, err := network.Listen(t.Context(), "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}

		server := &http.Server{Handler: e}

		go server.Serve(listener)
		defer server.Close()

		cfg := rpc.Config{Endpoints: []string{"http://" + listener.Addr().String()}}

		pool, err := rpc.New(memnet.With(t.Context(), network), cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer pool.Close()

		go pool.Run(t.Context())

		synctest.Wait()

		if got := pool.Health()[0]; got.Slot != 7 {
			t.Errorf("got %+v, want slot 7", got)
		}
	})
}
