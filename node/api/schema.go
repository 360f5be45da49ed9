package api

import (
	_ "embed"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/reference"
	"github.com/phantom-paradox/paradox/wire"
)

func newSchemas() huma.Registry {
	return huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)
}

// undescribed is the registry of operations that do not check requests against schemas: it has one for all types. Describing each type would take
// three quarters of the time in which a server is made.
type undescribed struct{ huma.Registry }

// Schema implements huma.Registry. Any tag of a field is valid for a text.
func (undescribed) Schema(reflect.Type, bool, string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString}
}

// descriptions has the words of the OpenAPI document.
//
//go:embed descriptions.yaml
var descriptions []byte

// describe makes the OpenAPI description, by registering all operations again where no request reaches them.
func (s *Server) describe() *huma.OpenAPI {
	api := humago.New(http.NewServeMux(), s.framework(newSchemas()))
	s.register(operations{s, api, api})
	describeGateway(operations{s, api, api})
	describeFaucet(operations{s, api, api})
	doc := api.OpenAPI()
	describeWebhooks(doc)
	finish(doc)

	var words reference.Descriptions
	if err := yaml.Unmarshal(descriptions, &words); err != nil {
		s.log.Error("the descriptions of the API could not be read", "err", err)
	}
	words.Apply(doc)
	return doc
}

// The parts of the OpenAPI description that do not follow from the Go types.

// A limitText is the number of entries of a page, and a heightText a height, as texts: a handler reads them itself, so that what is
// wrong with them is told in the API's words. To a client they are numbers.
type (
	limitText  string
	heightText string
	// A timeText is a time in unix seconds.
	timeText string
)

// Schema implements huma.SchemaProvider.
func (timeText) Schema(huma.Registry) *huma.Schema {
	least := 1.0
	return &huma.Schema{Type: huma.TypeInteger, Format: "int64", Minimum: &least, Examples: []any{1800000000}}
}

// Schema implements huma.SchemaProvider.
func (limitText) Schema(huma.Registry) *huma.Schema {
	least := 1.0
	return &huma.Schema{Type: huma.TypeInteger, Format: "int32", Minimum: &least, Default: defaultPage, Examples: []any{20}}
}

// Schema implements huma.SchemaProvider.
func (heightText) Schema(huma.Registry) *huma.Schema {
	least := 1.0
	return &huma.Schema{Type: huma.TypeInteger, Format: "int64", Minimum: &least, Examples: []any{7}}
}

// cborBody describes the body of what an operator has signed.
func cborBody(what string) *huma.RequestBody {
	most := maxApproval
	return &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{
		typeCBOR: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary", MaxLength: &most, Description: what}},
	}}
}

// submitBody describes the body of submitted intents.
func submitBody() *huma.RequestBody {
	one := &huma.Schema{Ref: "#/components/schemas/Intent"}
	least, most := 1, intent.MaxListLen
	many := &huma.Schema{Type: huma.TypeObject, AdditionalProperties: false, Required: []string{"intents"}, Properties: map[string]*huma.Schema{
		"intents": {Type: huma.TypeArray, Items: one, MinItems: &least, MaxItems: &most,
			Description: "The signed intents."}}}
	return &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{
		typeJSON: {Schema: &huma.Schema{OneOf: []*huma.Schema{one, many}}},
		typeCBOR: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary", Description: "a canonical dag-cbor list of signed intents"}},
	}}
}

// finish corrects the framework's defaults: lists are never null here, its error type is not used, and operations need no credentials
// unless they name them.
func finish(doc *huma.OpenAPI) {
	doc.Servers = []*huma.Server{{URL: ".", Description: "The node that serves this document, at its api.listen address"}}
	doc.Security = []map[string][]string{{}}
	doc.Tags = topics()
	schemas := doc.Components.Schemas.Map()
	delete(schemas, "ErrorModel")
	delete(schemas, "ErrorDetail")
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		for _, p := range schemas[name].Properties {
			if p.Type == huma.TypeArray {
				p.Nullable = false
			}
		}

		describeDecimals(doc.Components.Schemas, name)
	}
}

// describeDecimals corrects the fields of a schema that have the JSON option "string". The framework ignores that
// option, and takes them for numbers.
func describeDecimals(schemas huma.Registry, name string) {
	typ := schemas.TypeFromRef("#/components/schemas/" + name)
	if typ == nil {
		return // The schema is written by hand.
	}

	for _, field := range reflect.VisibleFields(typ) {
		if tag := strings.Split(field.Tag.Get("json"), ","); slices.Contains(tag[1:], "string") {
			schemas.Map()[name].Properties[tag[0]] = wire.Decimal(0).Schema(schemas)
		}
	}
}

// topics are the tags of the operations, in the order in which a newcomer needs them.
func topics() []*huma.Tag {
	return []*huma.Tag{
		{Name: "intents", Description: "Submit what a wallet signed, and follow it until it is settled"},
		{Name: "wallets", Description: "Balances, items, sessions and history of a wallet"},
		{Name: "vault", Description: "Deposits and withdrawals: transactions with the vault, for a wallet to sign"},
		{Name: "items", Description: "Items, their owners, and what is for sale"},
		{Name: "rounds", Description: "Decided heights, their batches, and proofs"},
		{Name: "node", Description: "The network, the committee, and this node"},
		{Name: "probes", Description: "Checks for supervisors and load balancers"},
		{Name: "operator", Description: "Calls for the node's operator, after signing in"},
		{Name: "webhook", Description: "Calls that the node makes to the service at `webhook.url`"},
	}
}
