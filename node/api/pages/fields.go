package pages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// field is one line of an intent; Link is the page of its value, or empty.
type field struct {
	Name, Value, Link string
}

// shownFields are the fields of an intent, by their names in its JSON, in the order of the spec.
func shownFields() []string {
	return []string{"kind", "from", "signer", "to", "amount", "shares", "fee", "mint", "item", "royalty", "quantity",
		"ask", "max_volume", "period", "payees", "ends", "replaces", "actions", "nonce", "created", "expires", "memo"}
}

// fields are an intent's own, as the page shows them. A list has a line for each of its elements.
func (l *leaf) fields(raw wire.IntentJSON) []field {
	var all map[string]any

	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()

	if dec.Decode(&all) != nil {
		return nil
	}

	var out []field

	for _, name := range shownFields() {
		values, isList := all[name].([]any)
		if !isList && all[name] != nil {
			values = []any{all[name]}
		}

		label := name

		for _, value := range values {
			text := fmt.Sprint(value)
			f := field{Name: label, Value: l.readable(all, name, text), Link: linkOf(name, text)}

			if share, isShare := value.(map[string]any); isShare {
				to := fmt.Sprint(share["to"])
				f.Value = l.readable(all, "amount", fmt.Sprint(share["amount"])) + " to " + to
			}

			out = append(out, f)
			label = ""
		}
	}

	return out
}

// readable returns a field's text with amounts in their units, mints by their symbols, and times as dates.
func (l *leaf) readable(all map[string]any, name, text string) string {
	unit := map[string]string{"amount": "mint", "fee": "mint", "max_volume": "mint", "quantity": "item"}[name]
	if mint, err := intent.ParseKey(fmt.Sprint(all[unit])); err == nil {
		return l.Amount(mint, text) + " " + l.Symbol(&mint)
	}

	switch name {
	case "mint", "item":
		if mint, err := intent.ParseKey(text); err == nil {
			return l.Symbol(&mint) + " (" + text + ")"
		}
	case "royalty":
		if rate, err := strconv.ParseUint(text, 10, 64); err == nil {
			return percentOf(rate) + " of each resale, for the issuer"
		}
	case "created", "expires", "ends":
		if seconds, err := strconv.ParseInt(text, 10, 64); err == nil {
			return when(seconds)
		}
	}

	return text
}
