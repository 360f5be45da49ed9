package phrase

import (
	"crypto/ed25519"
	"errors"
	"slices"
	"strings"

	"github.com/gagliardetto/solana-go/bip39"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// maxRows bounds the rows of one dialogue. It allows 24 words with empty rows between them, and some notes.
const maxRows = 100

// A Prompter asks a person at a terminal.
type Prompter struct {
	// ReadLine shows a prompt, unless that is empty, and reads a line without echo.
	ReadLine func(prompt string) (string, error)
	// HasMore reports whether further lines were pasted with the last one.
	HasMore func() bool
}

// Ask reads rows until they lead to the key of an address, or until the person has no more. It reads no row after the
// one that completes the key, because that may be a script's answer to the next prompt.
func Ask(p Prompter, address intent.Key) (ed25519.PrivateKey, error) {
	var (
		text, answer string // answer is the part of text that has followed the last prompt.
		wasComplete  bool   // wasComplete is set if the last prompt has asked for an English phrase's passphrase.
	)

	prompt := "recovery phrase: "

	for rows := 0; rows < maxRows && len(text) <= MaxInput; rows++ {
		row, err := p.ReadLine(prompt)
		if err != nil {
			return nil, err
		}

		text += row + "\n"
		answer += row + "\n"

		key, err := Find(text, address)
		isComplete := errors.Is(err, ErrOtherWallet)

		switch {
		case err == nil:
			return key, nil
		case p.HasMore():
			prompt = ""
			continue
		case strings.TrimSpace(answer) == "", wasComplete && !areListed(words(answer)):
			return nil, err
		case isComplete:
			prompt = "more words, or the phrase's passphrase, or Enter if it has none: "
		default:
			prompt = "more words, or Enter to stop: "
		}

		answer = ""
		wasComplete = isComplete && areListed(words(text)[:minWords]) // Other languages have no list to go by.
	}

	return nil, usererr.Input.Errorf("a recovery phrase has at most %d rows and %d bytes", maxRows, MaxInput)
}

// areListed reports whether there are words, and all are in BIP-39's English list. The phrase then probably goes on.
func areListed(list []string) bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(word string) bool {
		_, isListed := bip39.GetWordIndex(word)
		return !isListed
	})
}
