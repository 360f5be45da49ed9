// Package signin lets an operator sign in with a Solana wallet: [Texts] makes and checks the texts
// to sign, and [Tokens] holds the sessions that result.
package signin

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// Life is how long a person has to sign a sign-in text.
	Life = 5 * time.Minute
	// maxSignedIn bounds the texts that are remembered as used until they expire: operators sign in by hand.
	maxSignedIn = 1024
	// maxSignInText is longer than any text that is handed out.
	maxSignInText = 1024
	// maxDomain is the longest host name, and a port.
	maxDomain = 253 + 6

	// SchemeHTTP and SchemeHTTPS are the schemes of an Origin.
	SchemeHTTP  = "http"
	SchemeHTTPS = "https"
)

// The reasons for refusing a sign-in.
var (
	ErrForeign = errors.New("the text was not issued by this node for this domain and key")
	ErrExpired = errors.New("the text has expired; ask for another one")
	ErrUsed    = errors.New("the text was used before; ask for another one")
	ErrBusy    = errors.New("too many sign-ins; try again in a few minutes")
	ErrInvalid = errors.New("the signature is not valid for this text and key")
)

// Texts makes Sign-In-With-Solana texts (docs/decisions/0021-sign-in-with-solana.md) and accepts
// each signed text once. A text contains a code that only this node can make, so the node remembers
// only used texts: requests for texts cost no memory and cannot displace the texts of others.
type Texts struct {
	secret [32]byte
	clock  func() time.Time

	mu   sync.Mutex
	used map[string]time.Time // by nonce, until it expires
}

// NewTexts returns Texts with a new secret.
func NewTexts(clock func() time.Time) *Texts {
	s := &Texts{clock: clock, used: map[string]time.Time{}}
	_, _ = rand.Read(s.secret[:]) // crypto/rand.Read never fails
	return s
}

// Domain returns the host of a request if it is well formed. The person who signs sees it in the text.
func Domain(host string) string {
	ok := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune(".-:[]", r)
	}
	if host == "" || len(host) > maxDomain || strings.ContainsFunc(host, func(r rune) bool { return !ok(r) }) {
		return "localhost"
	}
	return strings.ToLower(host) // host names are case-insensitive
}

// An Origin is where a person signs in: the scheme and the host of its address.
type Origin struct{ Scheme, Host string }

// Input returns what a key may sign, once.
func (s *Texts) Input(at Origin, network string, key intent.Key) *wire.SignInInput {
	var random [8]byte
	_, _ = rand.Read(random[:])
	return s.inputOf(at, network, key, random[:], s.clock().UTC().Truncate(time.Second))
}

// inputOf returns the input with a random number and a time of issue. The nonce also has a code over all other fields.
func (s *Texts) inputOf(at Origin, network string, key intent.Key, random []byte, issued time.Time) *wire.SignInInput {
	domain := Domain(at.Host)
	i := &wire.SignInInput{
		Domain: domain, Address: key, Statement: "Operate this node of the Paradox network " + network +
			". It moves no funds.", URI: at.Scheme + "://" + domain, Version: "1",
		Nonce: hex.EncodeToString(random), IssuedAt: issued.Format(time.RFC3339),
		Expiration: issued.Add(Life).Format(time.RFC3339),
	}
	mac := hmac.New(sha256.New, s.secret[:])
	_, _ = mac.Write([]byte(i.Text())) // a hash's Write never fails
	i.Nonce = hex.EncodeToString(append(random, mac.Sum(nil)[:16]...))
	return i
}

// Redeem checks a signed text and marks it as used. Every byte must be as it was handed out for
// this host and key: another domain, URI, statement or time is refused, and so is a further field.
// It does not check whether the key is an operator's.
func (s *Texts) Redeem(domain, network string, key intent.Key, text string, sig intent.Signature) error {
	nonce, issued, ok := signInParts(text)
	if !ok {
		return ErrForeign
	}
	at := Origin{SchemeHTTP, domain}
	if strings.Contains(text, "\nURI: "+SchemeHTTPS+"://") {
		at.Scheme = SchemeHTTPS
	}
	want := s.inputOf(at, network, key, nonce[:8:8], issued).Text()
	if line := firstDifference(text, want); line > 0 {
		return fmt.Errorf("%w: line %d of it differs", ErrForeign, line)
	}

	now := s.clock()
	if now.Sub(issued).Abs() >= Life { // or the clock was set back since
		return ErrExpired
	}
	if !intent.HasSigned(key, []byte(text), sig) {
		return ErrInvalid
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for n, until := range s.used {
		if !now.Before(until) {
			delete(s.used, n)
		}
	}

	if _, used := s.used[string(nonce)]; used {
		return ErrUsed
	}
	if len(s.used) >= maxSignedIn {
		return ErrBusy
	}

	s.used[string(nonce)] = issued.Add(Life)
	return nil
}

// signInParts finds nonce and time of issue.
func signInParts(text string) (nonce []byte, issued time.Time, ok bool) {
	if len(text) > maxSignInText {
		return nil, time.Time{}, false
	}
	_, rest, found := strings.Cut(text, "\nNonce: ")
	code, rest, found2 := strings.Cut(rest, "\nIssued At: ")
	at, _, found3 := strings.Cut(rest, "\n")
	nonce, err := hex.DecodeString(code)
	if err != nil || !found || !found2 || !found3 || len(nonce) != 24 {
		return nil, time.Time{}, false
	}
	issued, err = time.Parse(time.RFC3339, at)
	return nonce, issued.UTC(), err == nil
}

// firstDifference returns the number of the first line in which two texts differ, 0 if they are the same.
func firstDifference(a, b string) int {
	if a == b {
		return 0
	}
	other := strings.Split(b, "\n")
	lines := strings.Split(a, "\n")
	for i, line := range lines {
		if i >= len(other) || line != other[i] {
			return i + 1
		}
	}
	return len(lines) + 1
}
