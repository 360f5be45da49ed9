package signin

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"sync"
	"time"
)

const (
	// tokenLife is how long a sign-in is valid: one work session.
	tokenLife = time.Hour
	// maxTokens bounds the valid sign-ins. A new one replaces the one that expires first.
	maxTokens = 64
)

// Tokens holds the valid sign-ins. It keeps only the digests of their tokens.
type Tokens struct {
	clock func() time.Time
	mu    sync.Mutex
	until map[[32]byte]time.Time
}

// NewTokens returns an empty set of tokens.
func NewTokens(clock func() time.Time) *Tokens {
	return &Tokens{clock: clock, until: map[[32]byte]time.Time{}}
}

// Grant returns a new token and the time when it expires.
func (t *Tokens) Grant() (string, time.Time) {
	var raw [32]byte
	_, _ = rand.Read(raw[:]) // crypto/rand.Read never fails
	text := base64.RawURLEncoding.EncodeToString(raw[:])
	now := t.clock()
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.until) >= maxTokens {
		var first [32]byte
		for d, until := range t.until {
			if at, ok := t.until[first]; !ok || until.Before(at) {
				first = d
			}
		}
		delete(t.until, first)
	}

	t.until[sha256.Sum256([]byte(text))] = now.Add(tokenLife)
	return text, now.Add(tokenLife)
}

// Valid reports whether a token was granted and has not expired or ended.
func (t *Tokens) Valid(text string) bool {
	d := sha256.Sum256([]byte(text))
	t.mu.Lock()
	defer t.mu.Unlock()
	until, ok := t.until[d]
	if ok && !t.clock().Before(until) {
		delete(t.until, d)
		ok = false
	}
	return ok
}

// End revokes a token.
func (t *Tokens) End(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.until, sha256.Sum256([]byte(text)))
}
