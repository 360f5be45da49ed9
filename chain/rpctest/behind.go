package rpctest

import (
	"regexp"
	"sync/atomic"
	"time"
)

// Behind returns the faults of an endpoint whose accounts stay as they are, and whose getSlot lags too. It calls
// giveUp at every eighth read of accounts, so that a test can end a call that waits in vain.
func Behind(giveUp func()) Faults {
	const patience = 8 // An opening that does not wait needs fewer reads.

	var reads atomic.Int64

	slot := regexp.MustCompile(`"result":\d+`)

	return Faults{AccountLag: time.Hour, Rewrite: func(method string, answer []byte) []byte {
		if method == "getSlot" {
			return slot.ReplaceAll(answer, []byte(`"result":1`))
		}

		if method == "getMultipleAccounts" && reads.Add(1)%patience == 0 {
			giveUp()
		}

		return answer
	}}
}
