package meeting

import (
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
)

const (
	secretDomain = "paradox/meeting/secret/1"
	// secretBytes is too long to guess over a network, and all that it buys is the right to ask.
	secretBytes = 12
)

// An Invitation lets its holder reach the first founder, and ask to be a founder too.
type Invitation struct {
	secret string
	host   peer.AddrInfo
	key    intent.Key // key is the first founder's voting key, which the peer ID contains.
}

// secretOf returns the secret of a founder's invitation. It is the same when a founding is repeated.
func secretOf(key ed25519.PrivateKey, name string) string {
	mac := hmac.New(sha256.New, key.Seed())
	mac.Write([]byte(secretDomain + name))
	return hex.EncodeToString(mac.Sum(nil)[:secretBytes])
}

// ParseInvitation reads an invitation: the secret, "@", and the first founder's multiaddr.
func ParseInvitation(text string) (*Invitation, error) {
	invalid := usererr.Remedy(usererr.Input.Errorf("this is not an invitation"),
		"copy the whole word that `paradox network found` prints")

	secret, address, _ := strings.Cut(strings.TrimSpace(text), "@")
	if raw, err := hex.DecodeString(secret); err != nil || len(raw) != secretBytes {
		return nil, invalid
	}

	host, err := peer.AddrInfoFromString(address)
	if err != nil || len(host.Addrs) == 0 {
		return nil, invalid
	}

	key, err := p2p.PublicKey(host.ID)
	if err != nil {
		return nil, invalid
	}
	return &Invitation{secret: secret, host: *host, key: intent.Key(key)}, nil
}

// IsFor reports whether the invitation comes from the first founder of a network.
func (i *Invitation) IsFor(f *network.File) bool { return network.IndexOf(f.Members, i.key) == 0 }
