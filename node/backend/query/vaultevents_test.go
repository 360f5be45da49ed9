package query

import (
	"reflect"
	"slices"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// The API's description lists the kinds of all events that the vault has, and no others.
func TestTheAPIDescribesEachKindOfEvent(t *testing.T) {
	schemas := huma.NewMapRegistry("", huma.DefaultSchemaNamer)
	described := huma.SchemaFromType(schemas, reflect.TypeFor[wire.VaultEvent]()).Properties["kind"].Enum

	var kinds []any
	for tag := ledger.EventOpen; tag <= ledger.EventClosed; tag++ {
		kinds = append(kinds, eventKind(tag))
	}
	if !slices.Equal(kinds, described) {
		t.Errorf("the API describes the kinds %v, want %v", described, kinds)
	}
	if next := eventKind(ledger.EventClosed + 1); next != "" {
		t.Errorf("the kind %s has no place in this test", next)
	}
}
