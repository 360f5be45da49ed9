package rpc_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"
	sol "github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txform/future"
	"github.com/phantom-paradox/paradox/internal/memnet"
)

// A refuser is an endpoint that refuses the requests with a word, and answers 7 to the others.
type refuser struct {
	word    string
	with    *jsonrpc.RPCError
	refused atomic.Int32
	relents atomic.Bool
	foreign bool
	status  int // status is that of a refusal, or 0 for 200.
}

func (e *refuser) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	answer := map[string]any{"result": 7}

	switch request := string(body); {
	case e.foreign:
		answer["result"] = solana.Hash{2}
	case strings.Contains(request, "getGenesisHash"):
		answer["result"] = solana.Hash{1}
	case strings.Contains(request, e.word) && !e.relents.Load():
		e.refused.Add(1)
		w.WriteHeader(max(e.status, http.StatusOK))

		answer = map[string]any{"error": e.with}
	}

	json.NewEncoder(w).Encode(answer)
}

// amongRefusers runs a test with their pool, in virtual time.
func amongRefusers(t *testing.T, test func(*testing.T, *rpc.Pool), list ...*refuser) {
	synctest.Test(t, func(t *testing.T) {
		network := &memnet.Network{}
		cfg := rpc.Config{Genesis: solana.Hash{1}}

		for _, e := range list {
			listener, err := network.Listen(t.Context(), "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}

			cfg.Endpoints = append(cfg.Endpoints, "http://"+listener.Addr().String())
			server := &http.Server{Handler: e}

			go server.Serve(listener)
			defer server.Close()
		}

		pool, err := rpc.New(memnet.With(t.Context(), network), cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer pool.Close()

		test(t, pool)
	})
}

// keepAsking calls a method for half a minute of synctest's clock, and returns the last error.
func keepAsking(ctx context.Context, p *rpc.Pool, method string) (err error) {
	for range 10 {
		time.Sleep(3 * time.Second)

		err = p.RPCCallForInto(ctx, new(int), method, []any{sol.M{"commitment": sol.CommitmentProcessed}})
	}

	return err
}

func TestAnEndpointWithoutProcessedIsAskedAtConfirmed(t *testing.T) {
	for _, refusal := range append(future.ProcessedRefusals(), future.InvalidParams()) {
		e := &refuser{word: "processed", with: refusal}

		amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
			for want := range int32(2) {
				if err := keepAsking(t.Context(), p, "getSlot"); err != nil || e.refused.Load() != want+1 {
					t.Errorf("%s: got %v after %d refusals, want an answer after %d",
						refusal.Message, err, e.refused.Load(), want+1)
				}

				time.Sleep(time.Hour) // The clock is synctest's.
			}
		}, e)
	}
}

func TestABlockhashIsNotJudgedAtConfirmedInSilence(t *testing.T) {
	for _, refusal := range future.ProcessedRefusals() {
		amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
			err := keepAsking(t.Context(), p, "isBlockhashValid")
			if !rpc.IsRefusal(err) || p.Health()[0].Paused || len(p.RefusedMethods()) > 0 {
				t.Errorf("got %v, %+v and %v, want a refusal by a healthy endpoint", err, p.Health(), p.RefusedMethods())
			}
		}, &refuser{word: "processed", with: refusal})
	}
}

func TestAMethodIsNamedWhileAllEndpointsKeepRefusingIt(t *testing.T) {
	first := &refuser{word: "getBlockHeight", with: future.InvalidParams()}
	second := &refuser{word: "getBlockHeight", with: &jsonrpc.RPCError{Code: -32601, Message: "Method not found"}}

	amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
		keepAsking(t.Context(), p, "getBlockHeight")

		want := rpc.RefusedMethod{Method: "getBlockHeight", Reason: "answer -32602: Invalid params"}
		if got := p.RefusedMethods(); len(got) != 1 || got[0] != want {
			t.Errorf("got %v, want %v", got, want)
		}

		second.relents.Store(true)

		if err := keepAsking(t.Context(), p, "getBlockHeight"); err != nil || len(p.RefusedMethods()) > 0 {
			t.Errorf("after one has relented: got %v and %v, want an answer and no method", err, p.RefusedMethods())
		}
	}, first, second, &refuser{foreign: true})
}

func TestOnlyASettlersRejectedTransactionsNameTheirMethod(t *testing.T) {
	amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
		for want, ctx := range []context.Context{t.Context(), rpc.Settling(t.Context())} {
			keepAsking(ctx, p, "sendTransaction")

			if got := p.RefusedMethods(); len(got) != want {
				t.Errorf("got %v, want %d methods", got, want)
			}
		}
	}, &refuser{word: "sendTransaction", with: future.InvalidParams()})
}

func TestASendThatMayHaveGoneOutIsNotRepeatedAtConfirmed(t *testing.T) {
	for status, code := range map[int]int{http.StatusOK: -32603, http.StatusGatewayTimeout: -32602} {
		failure := &jsonrpc.RPCError{Code: code, Message: "upstream timed out (preflightCommitment=processed)"}
		e := &refuser{word: "sendTransaction", with: failure, status: status}

		amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
			options := sol.TransactionOpts{PreflightCommitment: sol.CommitmentProcessed}

			_, err := p.SendRawTransactionWithOpts(t.Context(), []byte{1}, options)
			if e.refused.Load() != 1 || rpc.IsUndelivered(err) || rpc.IsRejection(err) {
				t.Errorf("status %d: got %v after %d sends, want one that stays open", status, err, e.refused.Load())
			}
		}, e)
	}
}

func TestATransactionThatEndpointsFailOnIsNoRefusedMethod(t *testing.T) {
	for status, want := range map[int]int{http.StatusOK: 0, http.StatusForbidden: 1} {
		amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
			keepAsking(t.Context(), p, "getTransaction")

			if got := p.RefusedMethods(); len(got) != want {
				t.Errorf("status %d: got %v, want %d methods", status, got, want)
			}
		}, &refuser{word: "getTransaction", with: &jsonrpc.RPCError{Code: -32603, Message: "no"}, status: status})
	}
}

func TestACallerThatReadsItsAnswerAlsoFallsBack(t *testing.T) {
	amongRefusers(t, func(t *testing.T, p *rpc.Pool) {
		params := []any{sol.M{"commitment": sol.CommitmentProcessed}}

		err := p.RPCCallWithCallback(t.Context(), "simulateTransaction", params,
			func(_ *http.Request, r *http.Response) error {
				if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), "result") {
					return errors.New(string(body))
				}

				return nil
			})
		if err != nil {
			t.Errorf("got %v, want a result", err)
		}
	}, &refuser{word: "processed", with: future.ProcessedRefusals()[0]})
}

func TestOnlyJSONRPCIsAnAnswer(t *testing.T) {
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{200, `{"result":"` + solana.Hash{1}.String() + `","cost":1}`, "<nil>"},
		{200, `{"jsonrpc":"2.0","result":null}`, "its answer is empty"},
		{200, `{"status":"ok"}`, "does not answer as a Solana endpoint"},
		{400, `Bad Request`, "status 400"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			io.WriteString(w, c.body)
		}))

		p, err := rpc.New(t.Context(), rpc.Config{Endpoints: []string{server.URL}})
		if err == nil {
			err = errors.Join(p.RPCCallForInto(t.Context(), new(string), "getIdentity", []any{1}), p.Close())
		}

		if got := fmt.Sprint(err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.body, got, c.want)
		}

		server.Close()
	}
}
