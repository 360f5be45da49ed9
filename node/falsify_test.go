package node

import (
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// falsified returns variants of a CBOR answer by name: each field changed, omitted, repeated and cut off.
// It descends into byte strings that are CBOR themselves, and into one element of each list.
func falsified(rng *rand.Rand, answer []byte) map[string][]byte {
	out := map[string][]byte{}
	value, ok := decodeMap(answer)
	if !ok {
		return out
	}

	for name, v := range variantsOf(rng, value) {
		out[name] = encodeCanonical(v)
	}
	out[" cut off"] = answer[:rng.IntN(len(answer))]
	return out
}

func decodeMap(b []byte) (m map[string]any, ok bool) {
	mode, _ := cbor.DecOptions{DefaultMapType: reflect.TypeOf(m)}.DecMode()
	err := mode.Unmarshal(b, &m)
	return m, err == nil && m != nil
}

func encodeCanonical(v any) []byte {
	mode, _ := cbor.CanonicalEncOptions().EncMode()
	b, err := mode.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

func variantsOf(rng *rand.Rand, value any) map[string]any {
	out := map[string]any{}
	switch v := value.(type) {
	case map[string]any:
		return variantsOfMap(rng, v)
	case []any:
		return variantsOfList(rng, v)
	case []byte:
		return variantsOfBytes(rng, v)

	case cbor.Tag:
		for name, content := range variantsOf(rng, v.Content) {
			out[name] = cbor.Tag{Number: v.Number, Content: content}
		}
	case uint64:
		out[" changed"] = v + 1
	case bool:
		out[" changed"] = !v
	case string:
		out[" changed"], out[" cut off"] = v+"x", v[:len(v)/2]
	}
	return out
}

func variantsOfMap(rng *rand.Rand, m map[string]any) map[string]any {
	out := map[string]any{}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		for name, field := range variantsOf(rng, m[key]) {
			other := maps.Clone(m)
			other[key] = field
			out["."+key+name] = other
		}

		without := maps.Clone(m)
		delete(without, key)
		out["."+key+" omitted"] = without

		// The first byte of a short map counts its pairs.
		twice := slices.Concat(encodeCanonical(m), encodeCanonical(key), encodeCanonical(m[key]))
		twice[0]++
		out["."+key+" repeated"] = cbor.RawMessage(twice)
	}
	return out
}

func variantsOfList(rng *rand.Rand, list []any) map[string]any {
	if len(list) == 0 {
		return nil
	}
	i := rng.IntN(len(list))
	out := map[string]any{
		"[] omitted":  slices.Delete(slices.Clone(list), i, i+1),
		"[] repeated": slices.Insert(slices.Clone(list), i, list[i]),
		" cut off":    list[:i],
	}

	for name, element := range variantsOf(rng, list[i]) {
		other := slices.Clone(list)
		other[i] = element
		out["[]"+name] = other
	}
	return out
}

func variantsOfBytes(rng *rand.Rand, b []byte) map[string]any {
	if len(b) == 0 {
		return nil
	}
	changed := slices.Clone(b)
	changed[rng.IntN(len(b))] ^= 1
	out := map[string]any{" changed": changed, " cut off": b[:rng.IntN(len(b))]}

	if inner, ok := decodeMap(b); ok {
		for name, v := range variantsOf(rng, inner) {
			out[name] = encodeCanonical(v)
		}
	}
	return out
}
