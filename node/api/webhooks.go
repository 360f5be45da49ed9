package api

import (
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/wire"
)

// webhookMessage describes the body that package webhook sends.
type webhookMessage struct {
	Type      string           `json:"type" enum:"wallet.settled,wallet.confirmed,wallet.voided"`
	Timestamp time.Time        `json:"timestamp"`
	Data      wire.WalletEvent `json:"data"`
}

// describeWebhooks adds the calls that a node makes to the service at webhook.url.
func describeWebhooks(doc *huma.OpenAPI) {
	body := doc.Components.Schemas.Schema(reflect.TypeFor[webhookMessage](), true, "")
	doc.Webhooks = map[string]*huma.PathItem{}
	for name, id := range map[string]string{
		"wallet.settled": "walletSettled", "wallet.confirmed": "walletConfirmed", "wallet.voided": "walletVoided",
	} {
		op := &huma.Operation{
			Method: "POST", OperationID: id, Tags: []string{"webhook"},
			RequestBody: &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{typeJSON: {Schema: body}}},
			Responses: map[string]*huma.Response{
				"200":     {Description: "The service has taken the call, as with any status 2xx"},
				"default": {Description: "The call is repeated, not before Retry-After, and after 413 in halves"},
			},
		}

		for _, header := range []string{"webhook-id", "webhook-timestamp", "webhook-signature"} {
			op.Parameters = append(op.Parameters,
				&huma.Param{Name: header, In: "header", Required: true, Schema: &huma.Schema{Type: huma.TypeString}})
		}
		doc.Webhooks[name] = &huma.PathItem{Post: op}
	}
}

// withoutWebhooks returns the document for OpenAPI 3.0, which cannot describe webhooks.
func (s *Server) withoutWebhooks() *huma.OpenAPI {
	doc := *s.OpenAPI()
	doc.Webhooks = nil
	return &doc
}
