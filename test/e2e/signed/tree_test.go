package signed

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/internal/canonical"
)

// A codec is an encoding. Its value is the name of its struct tag.
type codec string

const (
	asCBOR  codec = "cbor"
	asJSON  codec = "json"
	asBytes codec = "bytes" // a layout without names, whose fields are its bytes
)

// The nodes of a decoded document, beside scalars and []any.
type (
	// An object is a map that can have a key twice.
	object []pair
	// A pair is a field of an object.
	pair struct {
		key   string
		value any
	}
	// An embedded document is CBOR within a byte string.
	embedded struct{ root any }
)

func (o object) has(key string) bool {
	return slices.ContainsFunc(o, func(p pair) bool { return p.key == key })
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// parse returns the tree of a valid document.
func (c codec) parse(data []byte) any {
	var v any
	if c == asCBOR {
		return treeOf(must(&v, cbor.Unmarshal(data, &v)))
	}

	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	return treeOf(must(&v, d.Decode(&v)))
}

func treeOf(decoded *any) any {
	switch v := (*decoded).(type) {
	case map[any]any:
		named := map[string]any{}
		for key, value := range v {
			named[key.(string)] = value
		}
		return treeOf(new(any(named)))
	case map[string]any:
		out := object{}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			out = append(out, pair{key, treeOf(new(v[key]))})
		}
		return out
	case []any:
		for i := range v {
			v[i] = treeOf(&v[i])
		}
	case []byte:
		var inner map[string]any
		if cbor.Unmarshal(v, &inner) == nil && len(inner) > 0 {
			return embedded{treeOf(new(any(inner)))}
		}
	}
	return *decoded
}

// encode writes a tree. CBOR is canonical but for repeated keys, so that a decoder gets as far as it can.
func (c codec) encode(tree any) []byte {
	if c == asCBOR {
		return must(canonical.Encode(tree))
	}
	return must(json.Marshal(tree))
}

// MarshalCBOR writes the pairs in the canonical order of their keys.
func (o object) MarshalCBOR() ([]byte, error) {
	const majorMap = 0xa0
	out := asCBOR.encode(len(o))
	out[0] |= majorMap

	byKey := func(a, b pair) int { return cmp.Or(len(a.key)-len(b.key), cmp.Compare(a.key, b.key)) }
	for _, p := range slices.SortedStableFunc(slices.Values(o), byKey) {
		out = slices.Concat(out, asCBOR.encode(p.key), asCBOR.encode(p.value))
	}
	return out, nil
}

// MarshalJSON writes the pairs in their order.
func (o object) MarshalJSON() ([]byte, error) {
	var pairs [][]byte
	for _, p := range o {
		pairs = append(pairs, slices.Concat(asJSON.encode(p.key), []byte(":"), asJSON.encode(p.value)))
	}
	return slices.Concat([]byte("{"), bytes.Join(pairs, []byte(",")), []byte("}")), nil
}

// MarshalCBOR writes the document as a byte string.
func (e embedded) MarshalCBOR() ([]byte, error) { return canonical.Encode(asCBOR.encode(e.root)) }

// eachObject calls visit for every object of a tree. All elements of a list have one path.
func eachObject(tree any, path string, visit func(path string, o object)) {
	switch v := tree.(type) {
	case embedded:
		eachObject(v.root, path, visit)
	case []any:
		for _, element := range v {
			eachObject(element, path, visit)
		}
	case object:
		visit(path, v)

		for _, p := range v {
			eachObject(p.value, path+"."+p.key, visit)
		}
	}
}
