package reference

import (
	"cmp"
	"maps"

	"github.com/danielgtaylor/huma/v2"
)

// Descriptions are the words of the OpenAPI document.
type Descriptions struct {
	// Parameters describes a parameter by its name, unless its operation does.
	Parameters map[string]string
	// Operations describes each operation by its id.
	Operations map[string]struct {
		Summary, Description string
		Parameters           map[string]string
	}
	// Schemas describes the properties of each schema.
	Schemas map[string]map[string]string
}

// PathItems returns the paths of a document and its webhooks, which have their types as names.
func PathItems(doc *huma.OpenAPI) map[string]*huma.PathItem {
	all := maps.Clone(doc.Paths)
	maps.Copy(all, doc.Webhooks)
	return all
}

// Apply writes the descriptions into a document.
func (d *Descriptions) Apply(doc *huma.OpenAPI) {
	for _, item := range PathItems(doc) {
		for _, op := range []*huma.Operation{item.Get, item.Post} {
			if op == nil {
				continue
			}
			words := d.Operations[op.OperationID]
			op.Summary, op.Description = words.Summary, words.Description
			for _, p := range op.Parameters {
				p.Description = cmp.Or(words.Parameters[p.Name], d.Parameters[p.Name])
				p.Schema.Description = p.Description
			}
		}
	}

	for name, s := range doc.Components.Schemas.Map() {
		for field, p := range s.Properties {
			p.Description = d.Schemas[name][field]
		}
	}
}

// A CodeList lists stable codes of one kind, each with its HTTP status if it has one.
type CodeList struct {
	About string
	Codes []struct{ Code, Status, Meaning string }
}
