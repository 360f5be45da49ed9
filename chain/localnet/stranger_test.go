package localnet

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
)

func startBounded(t *testing.T) *Server {
	t.Helper()

	s, err := Start(t.Context(), Config{SlotTime: -1, Bounds: Bounds{Accounts: 1 << 20, History: 1 << 20}})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { s.Close() })
	return s
}

func callFrom(h http.Handler, address, method, params string) *httptest.ResponseRecorder {
	body := fmt.Sprintf(`{"id":1,"method":%q,"params":[%s]}`, method, params)
	request := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body))
	request.RemoteAddr = address + ":1"

	answer := httptest.NewRecorder()
	h.ServeHTTP(answer, request)
	return answer
}

func TestAnAddressPaysForTheTimeOfItsCalls(t *testing.T) {
	t.Parallel()
	s := startBounded(t)

	// A second passes in each search, which reads the clock once while it holds the ledger.
	now := time.Unix(1_800_000_000, 0)
	h := s.PublicHandler(nil, func() time.Time {
		if s.ledger.mu.TryLock() {
			s.ledger.mu.Unlock()
		} else {
			now = now.Add(time.Second)
		}
		return now
	})

	served := 0
	for range 10 {
		if callFrom(h, "192.0.2.1", "getProgramAccounts", `"`+solana.TokenProgramID.String()+`"`).Code == http.StatusOK {
			served++
		}
	}
	if served != 2 {
		t.Errorf("got %d slow calls served in a row, want 2", served)
	}

	if got := callFrom(h, "192.0.2.2", "getSlot", "").Code; got != http.StatusOK {
		t.Errorf("another address: got status %d, want 200", got)
	}
}

func TestLongBase58IsRefusedBeforeItIsDecoded(t *testing.T) {
	t.Parallel()
	h := startBounded(t).PublicHandler(nil, time.Now)

	// The decoder would name the character 0, which base58 lacks.
	long := `"` + strings.Repeat("z", 9000) + `0"`
	if got := callFrom(h, "192.0.2.1", "sendTransaction", long).Body.String(); !strings.Contains(got, "too large") {
		t.Errorf("got %.200s, want a refusal of its size", got)
	}
}
