package practice

import (
	"encoding/json"
	"fmt"
	"net/http"
)

// OtherKey is a valid API key of another project, which sees only the deployments that it has made.
const OtherKey = "practice-other-key"

// height is the height of the chain, which stands still.
const height = 1_000_000

// withKey refuses requests without a valid API key (console: auth/services/auth.interceptor.ts).
func (c *Console) withKey(answer http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("x-api-key") != c.CurrentKey() && !ofOtherProject(r) {
			no(w, http.StatusUnauthorized, "Unauthorized", "Invalid API key")
			return
		}

		answer(w, r)
	}
}

func ofOtherProject(r *http.Request) bool { return r.Header.Get("x-api-key") == OtherKey }

// CurrentKey returns the account's API key. It is Key, unless a seed or RenewKey has replaced that.
func (c *Console) CurrentKey() string {
	c.mu.Lock()
	defer c.mu.Unlock()

	return keyAfter(c.expiredKeys)
}

// RenewKey lets the account's API key expire, and returns the new one.
func (c *Console) RenewKey() string {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.expiredKeys++

	return keyAfter(c.expiredKeys)
}

// keyAfter returns the key that is valid after a number of keys have expired.
func keyAfter(expired int) string {
	if expired == 0 {
		return Key
	}

	return fmt.Sprintf("%s-%d", Key, expired+1)
}

// SetTrial sets whether the account is on trial.
func (c *Console) SetTrial(trial bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.trial = trial
}

// LimitKey sets whether the account's API key is limited to a project, as OtherKey always is.
func (c *Console) LimitKey(limited bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.limitedKey = limited
}

// isLimited reports whether a request's key is limited to a project.
func (c *Console) isLimited(r *http.Request) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return c.limitedKey || ofOtherProject(r)
}

// user follows console: user/schemas/user.schema.ts.
func user(w http.ResponseWriter, _ *http.Request) {
	yes(w, http.StatusOK, map[string]any{"id": "practice"})
}

// wallets follows console: billing/http-schemas/wallet.schema.ts.
func (c *Console) wallets(w http.ResponseWriter, _ *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()

	yes(w, http.StatusOK, []any{map[string]any{"userId": "practice", "address": Owner, "isTrialing": c.trial}})
}

// blocks has no envelope (console: block/http-schemas/block.schema.ts).
func blocks(w http.ResponseWriter, _ *http.Request) {
	_ = json.NewEncoder(w).Encode([]any{map[string]any{"height": height}})
}
