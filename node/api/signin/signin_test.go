package signin

import (
	"crypto/ed25519"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

func wallet(seed byte) (ed25519.PrivateKey, intent.Key) {
	priv := ed25519.NewKeyFromSeed(append(make([]byte, 31), seed))
	return priv, intent.Key(priv.Public().(ed25519.PublicKey))
}

func TestAHardwareKeySignsInByTheOffchainMessage(t *testing.T) {
	s := NewTexts(func() time.Time { return time.Unix(1_800_000_000, 0) })
	priv, key := wallet(1)
	text := s.Input(Origin{SchemeHTTPS, "node.example"}, "net", key).Text()
	redeem := func(message string) error {
		return s.Redeem("node.example", "net", key, text, intent.Signature(ed25519.Sign(priv, []byte(message))))
	}

	if err := redeem("\xffsolana offchain\x01\x01" + string(key[:]) + text); err != nil {
		t.Errorf("the off-chain message: got %v, want no error", err)
	}
	if err := redeem(text); !errors.Is(err, ErrUsed) {
		t.Errorf("the same text in the other form: got %v, want %v", err, ErrUsed)
	}
}

func TestASignedTextIsAcceptedOnce(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	s := NewTexts(func() time.Time { return now })
	priv, key := wallet(1)
	_, other := wallet(2)
	sign := func(text string) intent.Signature { return intent.Signature(ed25519.Sign(priv, []byte(text))) }
	page := Origin{SchemeHTTPS, "node.example:8080"}
	text := s.Input(page, "net", key).Text()
	if s.Input(page, "net", key).Text() == text {
		t.Error("a second text: got the same as the first, want another")
	}

	foreign := NewTexts(s.clock).Input(page, "net", key).Text()
	for name, c := range map[string]struct {
		domain string
		key    intent.Key
		text   string
		want   error
	}{
		"another domain": {"evil.example", key, text, ErrForeign},
		"another key":    {"node.example:8080", other, text, ErrForeign},
		"another node's": {"node.example:8080", key, foreign, ErrForeign},
		"changed":        {"node.example:8080", key, text + "\nResources:", ErrForeign},
		"junk":           {"node.example:8080", key, "\nNonce: zz\nIssued At: x\n", ErrForeign},
		"long":           {"node.example:8080", key, text + strings.Repeat("x", 2000), ErrForeign},
	} {
		if err := s.Redeem(c.domain, "net", c.key, c.text, sign(c.text)); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}

	for old, now := range map[string]string{
		"node.example": "evil.example", "URI: https": "URI: http", "It moves no funds.": "", "Version: 1": "Version: 2",
		"\nNonce":      "\nChain ID: mainnet\nNonce",
		"Issued At: 2": "Issued At: 3", "Expiration Time: 2": "Expiration Time: 3",
	} {
		changed := strings.Replace(text, old, now, 1)
		if err := s.Redeem("node.example:8080", "net", key, changed, sign(changed)); changed == text ||
			!errors.Is(err, ErrForeign) {
			t.Errorf("%q instead of %q: got %v, want %v", now, old, err, ErrForeign)
		}
	}

	redeem := func(name string, sig intent.Signature, want error) {
		t.Helper()
		if err := s.Redeem("node.example:8080", "net", key, text, sig); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", name, err, want)
		}
	}
	redeem("a signature of another text", sign("else"), ErrInvalid)
	redeem("a good one", sign(text), nil)
	redeem("the same again", sign(text), ErrUsed)
	issued := now
	now = issued.Add(Life)
	redeem("an old one", sign(text), ErrExpired)
	now = issued.Add(-Life)
	redeem("one from the future", sign(text), ErrExpired)

	for host, want := range map[string]string{"evil\nNonce: x": "localhost", "[::1]:80": "[::1]:80"} {
		if got := Domain(host); got != want {
			t.Errorf("Domain(%q) = %q, want %q", host, got, want)
		}
	}
}

func TestTokensAreBounded(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	k := NewTokens(func() time.Time { return now })
	first, _ := k.Grant()
	for range maxTokens {
		now = now.Add(time.Second)
		k.Grant()
	}
	if k.Valid(first) {
		t.Error("the oldest token is good, want it displaced by newer ones")
	}
	if len(k.until) != maxTokens {
		t.Errorf("%d tokens are kept, want %d", len(k.until), maxTokens)
	}
}
