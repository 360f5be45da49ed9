package execkey

import (
	"crypto/ed25519"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/needs"
)

var secret = solana.PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))

// open returns a key whose program answers with a line of shell, and its standard error, which has each request.
func open(t *testing.T, answer string) (*Key, *strings.Builder) {
	needs.Unix(t)

	path := filepath.Join(t.TempDir(), "sign")
	script := fmt.Sprintf("#!/bin/sh\n[ $1 = address ] && exec echo %s\necho $1 >&2\n%s", secret.PublicKey(), answer)

	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}

	said := new(strings.Builder)

	k, err := Open(t.Context(), Config{Program: path, Stderr: said, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}

	return k, said
}

func TestAFaultIsNamedAndEndsTheRequestsOfItsKind(t *testing.T) {
	for answer, want := range map[string]string{
		"exit 3":          "declined or failed (exit status 3)",
		"true":            "printed nothing",
		"echo Signed: 00": "not one line of base58",
		"echo abcd":       "of 3 bytes, want 64",
		"exec yes 2>&-":   "more than 1024 bytes",

		"echo " + secret.String(): "does not verify",
	} {
		k, said := open(t, answer)

		for _, message := range []string{"first", "second"} {
			_, ofText := k.SignText(message)
			_, ofTransaction := k.Sign([]byte(message))

			got := fmt.Sprint(ofText, ofTransaction)
			if strings.Count(got, want) != 2 || strings.Contains(got, secret.String()) {
				t.Errorf("%s: got %s, want %q twice, and none of the output", answer, got, want)
			}
		}

		if got := said.String(); got != "text\ntransaction\n" {
			t.Errorf("%s: got the requests %q, want one of each kind", answer, got)
		}
	}
}

func TestAProgramThatHangsIsStopped(t *testing.T) {
	k, _ := open(t, "exec tail -f /dev/null")
	k.cfg.Timeout = 20 * time.Millisecond

	if _, err := k.SignText("text"); !strings.Contains(fmt.Sprint(err), "timeout") || client.IsTemporary(err) {
		t.Errorf("got %v, want a timeout that is not retried", err)
	}
}

func TestAProgramsOptionsAreNotRepeated(t *testing.T) {
	_, err := Open(t.Context(), Config{Program: "./sign --pin 123456"})
	if got := fmt.Sprint(err); !strings.Contains(got, "with arguments") || strings.Contains(got, "123456") {
		t.Errorf("got %s, want an error about arguments, without the PIN", got)
	}
}

func TestTheSameBytesAreSignedOnce(t *testing.T) {
	want, _ := secret.Sign([]byte("message"))
	k, said := open(t, "echo "+want.String())

	for range 3 {
		if got, err := k.Sign([]byte("message")); got != want || said.String() != "transaction\n" {
			t.Errorf("got %s, %v after the requests %q, want %s after one", got, err, said, want)
		}
	}
}

func FuzzParseAnswer(f *testing.F) {
	f.Add(secret.String() + "\r\n")
	f.Fuzz(func(t *testing.T, text string) {
		text = text[:min(len(text), maxOutput)]

		answer, err := parseAnswer(text, solana.SignatureLength)
		if err == nil && solana.Signature(answer).String() != strings.TrimSpace(text) {
			t.Errorf("got %x, want the bytes of %q", answer, text)
		}
	})
}
