package api

import (
	"regexp"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

// A client reads a string without a unit as whole tokens, and then pays a million times too much.
func TestEveryAmountSaysItsUnit(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	unit := regexp.MustCompile(`base units|lamports|bytes`)
	count := regexp.MustCompile(`^(Nonce\..*|Traffic\..*|.*\.(number|cut_number|events))$`)
	decimal, sum := wire.Decimal(0).Schema(nil).Pattern, wire.Sum{}.Schema(nil).Pattern

	for name, schema := range s.OpenAPI().Components.Schemas.Map() {
		for field, p := range schema.Properties {
			amount := (p.Pattern == decimal || p.Pattern == sum) && !count.MatchString(name+"."+field)
			if amount && !unit.MatchString(p.Description) {
				t.Errorf("%s.%s: got the description %q, want one that names the unit", name, field, p.Description)
			}
		}
	}
}
