package wire

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
)

// A Decimal is an integer that is sent as a decimal string, because JSON numbers are exact only up to 2^53.
type Decimal uint64

// MarshalText implements encoding.TextMarshaler.
func (d Decimal) MarshalText() ([]byte, error) { return strconv.AppendUint(nil, uint64(d), 10), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Decimal) UnmarshalText(b []byte) error {
	n, err := strconv.ParseUint(string(b), 10, 64)
	if err != nil {
		return errors.New("not a decimal integer of 64 bits")
	}
	*d = Decimal(n)
	return nil
}

// Schema implements huma.SchemaProvider.
func (Decimal) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: "^(0|[1-9][0-9]{0,19})$", Examples: []any{"1500000"}}
}

// A Sum is an integer of up to 128 bits with a sign, which travels as a decimal string.
type Sum netting.Int128

// MarshalText implements encoding.TextMarshaler.
func (n Sum) MarshalText() ([]byte, error) { return netting.Int128(n).Append(nil), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (n *Sum) UnmarshalText(b []byte) error { return (*netting.Int128)(n).UnmarshalText(b) }

// String returns the sum in decimal.
func (n Sum) String() string { return netting.Int128(n).String() }

// Zero reports whether the sum is 0.
func (n Sum) Zero() bool { return n == Sum{} }

// Schema implements huma.SchemaProvider.
func (Sum) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: "^(0|-?[1-9][0-9]{0,38})$", Examples: []any{"-1500000"}}
}

// A Digest is 32 bytes in lower-case hex.
type Digest [32]byte

// MarshalText implements encoding.TextMarshaler.
func (d Digest) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, d[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Digest) UnmarshalText(b []byte) error {
	h, err := intent.ParseHex(string(b))
	*d = Digest(h)
	return err
}

// Schema implements huma.SchemaProvider.
func (Digest) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: "^[0-9a-f]{64}$"}
}

// Hex is bytes in lower-case hex.
type Hex []byte

// MarshalText implements encoding.TextMarshaler.
func (h Hex) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *Hex) UnmarshalText(b []byte) (err error) {
	*h, err = hex.DecodeString(string(b))
	return err
}

// Schema implements huma.SchemaProvider.
func (Hex) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: "^([0-9a-f]{2})*$"}
}

// An IntentJSON is an intent as intent.Signed.JSON writes it.
type IntentJSON json.RawMessage

// MarshalJSON implements json.Marshaler.
func (j IntentJSON) MarshalJSON() ([]byte, error) { return json.RawMessage(j).MarshalJSON() }

// UnmarshalJSON implements json.Unmarshaler.
func (j *IntentJSON) UnmarshalJSON(b []byte) error {
	return (*json.RawMessage)(j).UnmarshalJSON(b)
}

// Schema implements huma.SchemaProvider.
func (IntentJSON) Schema(r huma.Registry) *huma.Schema {
	const name = "Intent"
	if _, ok := r.Map()[name]; !ok {
		r.Map()[name] = intentSchema()
	}
	return &huma.Schema{Ref: "#/components/schemas/" + name}
}

func text(pattern string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Pattern: pattern}
}

// intentSchema describes the JSON of an intent as in docs/spec/intent.md, without the rules that depend on the kind.
func intentSchema() *huma.Schema {
	key := func() *huma.Schema { return text("^[1-9A-HJ-NP-Za-km-z]{32,44}$") }
	number := func() *huma.Schema { return text("^[1-9][0-9]{0,18}$") }
	seconds := func() *huma.Schema {
		one := 1.0
		return &huma.Schema{Type: huma.TypeInteger, Format: "int64", Minimum: &one}
	}

	kinds := []any{}
	for _, k := range []intent.Kind{intent.Pay, intent.Ask, intent.Buy, intent.Cancel, intent.Session, intent.Revoke,
		intent.Issue} {
		kinds = append(kinds, string(k))
	}

	share := &huma.Schema{
		Type: huma.TypeObject, AdditionalProperties: false, Required: []string{"to", "amount"},
		Properties: map[string]*huma.Schema{"to": key(), "amount": number()},
	}

	return &huma.Schema{Type: huma.TypeObject, Description: "A signed intent", AdditionalProperties: false,
		Required: []string{"network", "kind", "from", "nonce", "created", "expires", "sig"},
		Properties: map[string]*huma.Schema{
			"v":          {Type: huma.TypeInteger, Enum: []any{1, 3, 4, 5, 6, 7}},
			"network":    text("^[a-z0-9-]{3,32} [1-9A-HJ-NP-Za-km-z]{32,44}$"),
			"kind":       {Type: huma.TypeString, Enum: kinds},
			"from":       key(),
			"signer":     key(),
			"to":         key(),
			"mint":       key(),
			"amount":     number(),
			"fee":        number(),
			"item":       text(""),
			"quantity":   number(),
			"ask":        text("^bafkrei[a-z2-7]{52}$"),
			"max_volume": number(),
			"actions": {Type: huma.TypeArray,
				Items: &huma.Schema{Type: huma.TypeString, Enum: []any{"buy", "cancel", "pay"}}},
			"nonce":   number(),
			"created": seconds(),
			"expires": seconds(),
			"memo":    {Type: huma.TypeString},
			"sig":     text(""),

			"period":   {Type: huma.TypeString, Enum: []any{"minute", "hour", "day", "week", "month"}},
			"payees":   {Type: huma.TypeArray, Items: key(), MinItems: new(1), MaxItems: new(intent.MaxPayees)},
			"ends":     seconds(),
			"replaces": number(),

			"shares":  {Type: huma.TypeArray, Items: share, MinItems: new(1), MaxItems: new(intent.MaxShares)},
			"royalty": text("^[1-9][0-9]{0,3}$"),
		}}
}
