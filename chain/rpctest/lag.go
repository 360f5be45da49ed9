package rpctest

import (
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// A laggingAnswer is a result that is repeated until a time.
type laggingAnswer struct {
	result json.RawMessage
	until  time.Time
}

// lag returns what a request for accounts was answered less than d ago, or else result.
func (p *Proxy) lag(c *call, result json.RawMessage, d time.Duration) json.RawMessage {
	reads := []string{
		"getAccountInfo", "getMultipleAccounts", "getBalance", "getProgramAccounts", "getTokenAccountBalance",
		"getTokenAccountsByOwner",
	}
	if d == 0 || !slices.Contains(reads, c.Method) {
		return result
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	now := time.Now()
	maps.DeleteFunc(p.lagging, func(_ string, a laggingAnswer) bool { return now.After(a.until) })

	request := c.Method + string(encode(c.Params))
	if old, ok := p.lagging[request]; ok {
		return old.result
	}

	p.lagging[request] = laggingAnswer{result: result, until: now.Add(d)}

	return result
}
