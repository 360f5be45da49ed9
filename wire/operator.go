package wire

import (
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// SignInText is a text to sign.
type SignInText struct {
	Text    string       `json:"text"`
	Input   *SignInInput `json:"input"`
	Expires int64        `json:"expires"`
}

// SignIn is a signed text.
type SignIn struct {
	Key  intent.Key       `json:"key"`
	Text string           `json:"text"`
	Sig  intent.Signature `json:"sig"`
}

// SignedIn is the answer to a sign-in.
type SignedIn struct {
	Token   string `json:"token"`
	Expires int64  `json:"expires"`

	LogLevel string `json:"log_level,omitempty"`
}

// LogLevel is the level from which messages are logged.
type LogLevel struct {
	Level string `json:"level" enum:"debug,info,warn,error"`
}

// HistoryLimits are the bounds of the settled heights that the node keeps, as in the configuration.
type HistoryLimits struct {
	Size    string `json:"size,omitempty" maxLength:"32"`
	Heights int    `json:"heights,omitempty" minimum:"0"`
	Days    int    `json:"days,omitempty" minimum:"0"`
}

// PeerAddress is the address of a peer to connect to.
type PeerAddress struct {
	Address string `json:"address" maxLength:"512"`
}

// Collected is the result of a garbage collection.
type Collected struct {
	Kept    int `json:"kept"`
	Removed int `json:"removed"`
}

// Done is the answer to a call that has succeeded.
type Done struct {
	Status string `json:"status" enum:"ok"`
}

// A SignInInput is the input of solana:signIn in the Wallet Standard, whose names it has. A wallet
// makes the text of it, and compares the domain with that of the page which asks.
type SignInInput struct {
	Domain     string     `json:"domain"`
	Address    intent.Key `json:"address"`
	Statement  string     `json:"statement"`
	URI        string     `json:"uri"`
	Version    string     `json:"version" enum:"1"`
	Nonce      string     `json:"nonce"`
	IssuedAt   string     `json:"issuedAt" format:"date-time"`
	Expiration string     `json:"expirationTime" format:"date-time"`
}

// Text returns the text that wallets make of the input.
func (i *SignInInput) Text() string {
	return fmt.Sprintf("%s wants you to sign in with your Solana account:\n%s\n\n%s\n\nURI: %s\nVersion: %s\nNonce: "+
		"%s\nIssued At: %s\nExpiration Time: %s",
		i.Domain, i.Address, i.Statement, i.URI, i.Version, i.Nonce, i.IssuedAt, i.Expiration)
}
