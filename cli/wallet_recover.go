package cli

import (
	"context"
	"crypto/ed25519"

	"github.com/phantom-paradox/paradox/cli/internal/phrase"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/bounded"
)

// recoverKey reads a recovery phrase from the terminal or from standard input, and returns the key of an address.
func (a *app) recoverKey(ctx context.Context, address intent.Key) (ed25519.PrivateKey, error) {
	if a.readSecret == nil {
		text, err := bounded.ReadAll(a.in, phrase.MaxInput)
		if err != nil {
			return nil, badInput("reading the phrase from standard input: %w", err)
		}

		return phrase.Find(string(text), address)
	}

	return phrase.Ask(phrase.Prompter{
		ReadLine: func(prompt string) (string, error) { return a.askSecret(ctx, prompt) },
		HasMore:  func() bool { return a.console != nil && a.console.HasMore() },
	}, address)
}
