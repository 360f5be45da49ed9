package signed

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"
)

// A variant is a sample with one alteration.
type variant struct {
	what string
	data []byte
}

// byteVariants changes, omits and repeats each byte, and adds one.
func byteVariants(sample []byte) []variant {
	out := []variant{{"a byte added", append(bytes.Clone(sample), 0)}}
	for i, b := range sample {
		with := func(what string, replacement ...byte) variant {
			return variant{fmt.Sprintf("byte %d %s", i, what), slices.Concat(sample[:i], replacement, sample[i+1:])}
		}
		out = append(out, with("changed", b^1), with("changed", b^0x80), with("omitted"), with("repeated", b, b))
	}
	return out
}

// An alterer makes the variants of a tree.
type alterer struct {
	codec codec
	// additions returns the fields that an object at a path lacks and could have.
	additions func(path string, o object) []pair
}

// A report takes an altered subtree.
type report func(what string, altered any)

func (a alterer) variants(sample []byte) (out []variant) {
	a.alter(a.codec.parse(sample), "", func(what string, tree any) {
		out = append(out, variant{what, a.codec.encode(tree)})
	})
	return out
}

func (a alterer) alter(tree any, path string, emit report) {
	for _, other := range changes(tree) {
		emit(path+" changed", other)
	}

	switch v := tree.(type) {
	case embedded:
		a.alter(v.root, path, func(what string, root any) { emit(what, embedded{root}) })
	case []any:
		a.alterList(v, path, emit)
	case object:
		a.alterObject(v, path, emit)
	}
}

func (a alterer) alterList(list []any, path string, emit report) {
	for i, element := range list {
		with := func(replacement ...any) []any {
			return append(append(append([]any{}, list[:i]...), replacement...), list[i+1:]...)
		}
		emit(fmt.Sprintf("%s[%d] omitted", path, i), with())
		emit(fmt.Sprintf("%s[%d] repeated", path, i), with(element, element))
		a.alter(element, path, func(what string, other any) { emit(what, with(other)) })
	}

	reversed := slices.Clone(list)
	slices.Reverse(reversed)
	emit(path+" reversed", reversed)
}

func (a alterer) alterObject(o object, path string, emit report) {
	for i, p := range o {
		field := path + "." + p.key
		with := func(replacement ...pair) object { return slices.Concat(o[:i], replacement, o[i+1:]) }
		other := changes(p.value)[0]

		emit(field+" omitted", with())
		emit(field+" repeated", with(p, p))
		emit(field+" repeated with another value", with(p, pair{p.key, other}))
		emit(field+" repeated after another value", with(pair{p.key, other}, p))
		emit(field+" repeated in capitals", with(p, pair{strings.ToUpper(p.key), other}))
		a.alter(p.value, field, func(what string, value any) { emit(what, with(pair{p.key, value})) })
	}

	for _, p := range a.additions(path, o) {
		emit(path+"."+p.key+" added", append(slices.Clone(o), p))
	}
}

// changes returns other values for a field. The first is the one most likely to decode.
func changes(value any) []any {
	switch v := value.(type) {
	case uint64:
		return []any{v + 1, v - 1, v + 1<<32, 0, true, nil}
	case json.Number:
		n := must(v.Int64())
		return []any{n + 1, n - 1, n + 1<<32, 0, float64(n) + 0.5, v.String(), n != 0, nil}
	case bool:
		return []any{!v, 1, nil}
	case string:
		digit := "2" // a digit of every base in use
		if strings.HasSuffix(v, digit) {
			digit = "3"
		}
		return []any{v[:max(0, len(v)-1)] + digit, v + "2", v + " ", v + "\n", "0" + v, strings.ToUpper(v), "", nil}
	case []byte:
		flipped := append([]byte{}, v...)
		if last := len(v) - 1; last >= 0 {
			flipped[last] ^= 1
		}
		return []any{flipped, append(bytes.Clone(v), 0), v[:max(0, len(v)-1)], []byte{}, nil}
	case cbor.Tag:
		return []any{cbor.Tag{Number: v.Number, Content: changes(v.Content)[0]}, v.Content, nil}
	}
	return []any{[]any{}, object{}, nil}
}

// anyValues returns a value of each type that a field can have.
func (c codec) anyValues() []any {
	values := []any{0, 1, true, "1", []any{}, object{}}
	if c == asCBOR {
		return append(values, []byte{1}, make([]byte, 32), bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{1}, 64))
	}
	return append(values, []any{"1"})
}
