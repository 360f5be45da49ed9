package cli

import (
	"context"
	"crypto/ed25519"
	"errors"

	"github.com/phantom-paradox/paradox/cli/internal/phrase"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/bounded"
)

// maxPhraseInput bounds a recovery phrase with its passphrase, in bytes.
const maxPhraseInput = 4 << 10

// recoverKey reads a recovery phrase from the terminal or from standard input, and returns the key of an address.
func (a *app) recoverKey(ctx context.Context, address intent.Key) (ed25519.PrivateKey, error) {
	if a.readSecret == nil {
		text, err := bounded.ReadAll(a.in, maxPhraseInput)
		if err != nil {
			return nil, badInput("reading the phrase from standard input: %w", err)
		}

		words, passphrase := phrase.Split(string(text))

		return phrase.Find(words, passphrase, address)
	}

	words, err := a.askSecret(ctx, "recovery phrase, on one line: ")
	if err != nil {
		return nil, err
	}

	if key, err := phrase.Find(words, "", address); !errors.Is(err, phrase.ErrOtherWallet) {
		return key, err
	}

	passphrase, err := a.askSecret(ctx, "the phrase's passphrase, or Enter if it has none: ")
	if err != nil {
		return nil, err
	}

	return phrase.Find(words, passphrase, address)
}
