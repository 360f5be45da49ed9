package rpc_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpc"
)

// twoUnchecked is a seed whose pool is lazy and has two endpoints.
const twoUnchecked = 329

func TestAStorageErrorHidesNoSendThatHasArrived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStory(t, twoUnchecked)
		s.read(t.Context(), s.pool.Client)

		s.providers[0].set(conduct{hangsUp: true}, 1)
		s.providers[1].set(conduct{body: errorBody(-32019, "Try again")}, 1)

		beforeRetry := time.AfterFunc(time.Millisecond, func() {
			s.providers[0].set(conduct{body: errorBody(-32002, "This transaction has already been processed")}, 1)
		})
		defer beforeRetry.Stop()

		_, err := s.pool.SendEncodedTransaction(t.Context(), "transfer")
		if err == nil || rpc.IsRejection(err) || rpc.IsUndelivered(err) {
			t.Fatalf("got %v, want an error that leaves the transaction's fate open", err)
		}

		if want := "genesis hash: answer -32019: Try again"; !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	})
}
