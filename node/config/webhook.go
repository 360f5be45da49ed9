package config

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// Webhook has the service that the node calls when a settled height concerns one of the operator's wallets.
type Webhook struct {
	URL     string   `koanf:"url" redact:"url" help:"Address that is called when a settled height moved something of webhook.wallets; empty: none. See docs/webhooks.md." placeholder:"URL"` //nolint:lll // A tag cannot be wrapped.
	Wallets []string `koanf:"wallets" help:"Wallets whose movements are told to webhook.url." placeholder:"KEY"`
	Secret  string   `koanf:"secret" kong:"-" redact:"secret" help:"Secret that signs the calls, as Standard Webhooks writes it: whsec_ and base64; file:PATH reads it from a file."`

	Confirmed bool `koanf:"confirmed" help:"With a window, also tell webhook.url which intents are confirmed, and which of those become void."` //nolint:lll // A tag cannot be wrapped.
}

// WalletKeys returns the keys of Wallets.
func (w *Webhook) WalletKeys() ([]intent.Key, error) {
	var keys []intent.Key
	for _, text := range w.Wallets {
		k, err := intent.ParseKey(text)
		if err != nil {
			return nil, &Error{"webhook.wallets", text, "is not a valid key: " + err.Error(), "Give the wallet's address."}
		}
		keys = append(keys, k)
	}
	return keys, nil
}

// SigningSecret returns the secret, read from its file if Secret names one.
func (w *Webhook) SigningSecret() (string, error) { return secret("webhook.secret", w.Secret) }

// check returns the faults of the settings.
func (w *Webhook) check() []error {
	if w.URL == "" {
		return nil
	}
	var errs []error
	if u, err := url.Parse(w.URL); err != nil || u.Host == "" || !oneOf(u.Scheme, "http", "https") {
		errs = append(errs, &Error{"webhook.url", RedactURL(w.URL), "is not an http or https address",
			"Give the whole URL, for instance https://shop.example/paradox."})
	}
	if len(w.Wallets) == 0 {
		errs = append(errs, &Error{"webhook.wallets", "", "is empty", "Name the wallets whose movements are told."})
	}

	if _, err := w.WalletKeys(); err != nil {
		errs = append(errs, err)
	}
	if !strings.HasPrefix(w.Secret, secretFile) && len(w.Secret) < minWebhookSecret {
		errs = append(errs, &Error{"webhook.secret", "", fmt.Sprintf("has %d characters, at least %d are needed", len(w.Secret), minWebhookSecret),
			"Make one with: echo whsec_$(openssl rand -base64 24)"})
	}
	return errs
}

// minWebhookSecret is the length of whsec_ and 24 bytes in base64, the least that Standard Webhooks allows.
const minWebhookSecret = len("whsec_") + 32
