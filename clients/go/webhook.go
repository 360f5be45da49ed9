package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// ErrWebhook means that a request is not a call of the node's webhook.
var ErrWebhook = errors.New("not a valid webhook call")

// webhookTolerance is how far the time of a call may be from the clock, which bounds replays.
const webhookTolerance = 5 * time.Minute

// maxWebhookBody bounds a body in bytes. A node sends at most 64 kB.
const maxWebhookBody = 1 << 20

// The types of webhook calls.
const (
	WalletSettled   = "wallet.settled"
	WalletConfirmed = "wallet.confirmed"
	WalletVoided    = "wallet.voided"
)

// A WebhookEvent is a call of a node's webhook. It is that node's word, and has no receipts.
type WebhookEvent struct {
	// ID is the same in each repetition of the call.
	ID string
	// Type is WalletSettled, WalletConfirmed, WalletVoided, or one of a newer node, which has no payments.
	Type   string
	Height uint64
	// Payments are those to the wallet. What it has paid, sold or earned as fees is left out.
	Payments []WebhookPayment
	// Shares are what the wallet has received of other wallets' payments and sales. None of them pays a request.
	Shares []WebhookShare
	// Unreadable has further payments and shares, in mints that the network file lacks. `paradox network update` gets
	// those mints.
	Unreadable []intent.ID
}

// A WebhookPayment is a payment in a [WebhookEvent].
type WebhookPayment struct {
	ID             intent.ID
	From, To, Mint intent.Key
	// Amount is in base units.
	Amount uint64
	Memo   string
}

// A WebhookShare is a share of a payment or a sale in a [WebhookEvent], such as a commission or a royalty.
type WebhookShare struct {
	// ID and Kind are those of the payment or the buy, and From is the wallet that has paid.
	ID             intent.ID
	Kind           intent.Kind
	From, To, Mint intent.Key
	// Amount is the share, in base units.
	Amount uint64
	Memo   string
}

// Pays reports whether the payment has a request's payee, mint and reference, and at least its amount.
//
// A webhook shows only what one wallet has received, so it cannot tell whether a request with shares is paid. For such
// a request, Pays logs an error and returns false: use [Client.FindPayment].
func (p WebhookPayment) Pays(r *Request) bool {
	if len(r.shares()) > 0 {
		slog.Error("a webhook cannot show that a request with shares is paid, so call FindPayment", "reference", r.Reference)
		return false
	}

	return r.Reference != "" && p.Memo == r.Reference && p.To == r.To && p.Mint == r.Mint && p.Amount >= r.Amount
}

// ReadWebhook checks the signature and the time of a call with the node's webhook.secret, and reads it.
// It refuses a body of more than 16 MiB.
func ReadWebhook(n *intent.Network, secret string, r *http.Request) (*WebhookEvent, error) {
	body, err := readWebhookBody(r)
	if err == nil {
		err = verifyWebhook(secret, r.Header, body, time.Now())
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrWebhook, err)
	}

	e, err := parseWebhook(n, body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrWebhook, err)
	}
	e.ID = r.Header.Get(standardwebhooks.HeaderWebhookID)
	return e, nil
}

func readWebhookBody(r *http.Request) ([]byte, error) {
	if r.ContentLength <= maxWebhookBody {
		body, err := io.ReadAll(io.LimitReader(r.Body, maxWebhookBody+1))
		if len(body) <= maxWebhookBody {
			return body, err
		}
	}
	return nil, errors.New("its body has more than 16 MiB")
}

func verifyWebhook(secret string, h http.Header, body []byte, now time.Time) error {
	secret = strings.TrimSpace(secret)
	verifier, err := standardwebhooks.NewWebhook(secret)
	if err != nil || strings.TrimPrefix(secret, "whsec_") == "" {
		return errors.New("the secret is not whsec_ and base64") // the library's error has the secret in it
	}
	if err := verifier.VerifyIgnoringTimestamp(body, h); err != nil {
		return fmt.Errorf("checking the signature: %w", err)
	}

	seconds, err := strconv.ParseInt(h.Get(standardwebhooks.HeaderWebhookTimestamp), 10, 38)
	if err != nil || now.Sub(time.Unix(seconds, 0)).Abs() > webhookTolerance {
		return errors.New("its time is more than five minutes from this clock")
	}
	return nil
}

func parseWebhook(n *intent.Network, body []byte) (*WebhookEvent, error) {
	var m struct {
		Type string
		Data json.RawMessage
	}
	if err := json.Unmarshal(body, &m); err != nil {
		return nil, err
	}
	if m.Type != WalletSettled && m.Type != WalletConfirmed && m.Type != WalletVoided {
		return &WebhookEvent{Type: m.Type}, nil
	}

	var data wire.WalletEvent
	if err := json.Unmarshal(m.Data, &data); err != nil {
		return nil, err
	}
	e := &WebhookEvent{Type: m.Type, Height: data.Height}
	for _, i := range data.Intents {
		isShare := i.Leg == wire.ShareLeg
		if (i.Kind != intent.Pay && !isShare) || i.Direction != wire.Inward {
			continue
		}
		if i.Counterparty == nil || i.Mint == nil || i.Amount == nil {
			return nil, fmt.Errorf("the payment %s lacks its payer, mint or amount", i.ID)
		}
		if _, ok := n.MintOf(*i.Mint); !ok {
			e.Unreadable = append(e.Unreadable, i.ID)
			continue
		}

		if isShare {
			e.Shares = append(e.Shares, WebhookShare{
				ID: i.ID, Kind: i.Kind, From: *i.Counterparty, To: data.Wallet, Mint: *i.Mint, Amount: *i.Amount, Memo: i.Memo,
			})
			continue
		}

		e.Payments = append(e.Payments, WebhookPayment{
			ID: i.ID, From: *i.Counterparty, To: data.Wallet, Mint: *i.Mint, Amount: *i.Amount, Memo: i.Memo,
		})
	}
	return e, nil
}
