package api

import (
	"regexp"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

// A client reads a string without a unit as whole tokens, and then pays a million times too much.
func TestEveryAmountSaysItsUnit(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	unit := regexp.MustCompile(`base units|lamports|bytes`)
	count := regexp.MustCompile(`^(Nonce\..*|Traffic\..*|.*\.(number|cut_number|events|nonce|replaces))$`)

	for name, schema := range s.OpenAPI().Components.Schemas.Map() {
		for field, p := range schema.Properties {
			if holdsDecimals(p) && !count.MatchString(name+"."+field) && !unit.MatchString(p.Description) {
				t.Errorf("%s.%s: got the description %q, want one that names the unit", name, field, p.Description)
			}
		}
	}
}

// holdsDecimals reports whether a field is a decimal string, or a map of strings, as amounts by mint are.
func holdsDecimals(p *huma.Schema) bool {
	if values, ok := p.AdditionalProperties.(*huma.Schema); ok {
		return values.Type == huma.TypeString
	}

	pattern := regexp.MustCompile(p.Pattern)
	return pattern.MatchString("1500000") && !pattern.MatchString("abcdef0")
}
