package cli

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"sync"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
)

const upkeepQuestion = `The key is running out of nonces, because an unsold ask or another resting intent holds
its oldest one. This command also cancels those intents, waits for that, and offers this
home's asks again on the same terms. Its own intent may already be submitted.`

// upkeep returns the upkeep of a key's outbox. It asks the user once, unless yes is set.
func (a *app) upkeep(ctx context.Context, f *network.File, key ed25519.PrivateKey, yes bool) client.Upkeep {
	confirm := sync.OnceValue(func() error {
		return a.confirm(ctx, yes, func(w io.Writer) { fmt.Fprintln(w, upkeepQuestion) })
	})

	sign := func(i *intent.Intent) (*intent.Signed, error) {
		if err := confirm(); err != nil {
			return nil, err
		}

		return intent.Sign(key, f.Intents(), *i)
	}

	report := func(d client.Displaced) { a.note("Note: %s.\n", sanitize.Line(d.String())) }

	return client.Upkeep{File: f, Sign: sign, Report: report}
}

// endOffer is [client.EndOffer] for the home's outbox. A home that cannot be written offers nothing again.
func (k *intentSubmitter) endOffer(wallet intent.Key, nonce uint64) (*intent.Signed, error) {
	successor, err := client.EndOffer(outboxDir(k.config.Home, k.net, wallet), wallet, nonce)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, platform.ErrReadOnlyVolume) {
		return nil, nil
	}

	if successor != nil {
		k.a.note("The ask was offered again with the nonce %d, so that one is cancelled.\n\n", successor.Nonce)
	}

	return successor, err
}

// nonceToCancel ends the offer that the signing key has made with a nonce, if any, and returns its present nonce.
func (k *intentSubmitter) nonceToCancel(nonce uint64) (uint64, error) {
	if k.frame.Signer != k.frame.From {
		return nonce, nil
	}

	successor, err := k.endOffer(k.frame.From, nonce)
	if successor != nil {
		nonce = successor.Nonce
	}

	return nonce, err
}
