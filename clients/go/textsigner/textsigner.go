// Package textsigner lets a key that signs Solana transactions sign intents too.
package textsigner

import (
	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// Of returns the signer of texts that has the key of a signer of transactions.
func Of(s wallet.Signer) client.Signer {
	switch s := s.(type) {
	case client.Signer:
		return s
	case solana.PrivateKey:
		return client.KeySigner(s)
	}

	return plainTexts{signer: s}
}

// plainTexts signs texts as any other bytes.
type plainTexts struct{ signer wallet.Signer }

func (p plainTexts) Address() intent.Key { return intent.Key(p.signer.PublicKey()) }

func (p plainTexts) SignText(text string) (intent.Signature, error) {
	sig, err := p.signer.Sign([]byte(text))
	return intent.Signature(sig), err
}
