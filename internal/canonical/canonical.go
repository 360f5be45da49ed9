// Package canonical encodes and decodes canonical dag-cbor: the one encoding of a value, within bounds. It holds the options of
// the CBOR library, so that two formats cannot differ in them.
package canonical

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// ErrEncoding is in every error about bytes that are not the canonical encoding of what is expected.
var ErrEncoding = errors.New("the bytes are not canonical")

// Limits bound what Decode accepts. A zero field leaves the library's own bound.
type Limits struct {
	Nested int // levels of maps and lists
	List   int // elements of a list
	Pairs  int // pairs of a map
}

// An Exception relaxes one rule of a decoder.
type Exception uint8

// The exceptions.
const (
	AllowTags         Exception = iota // for formats with links
	SkipUnknownFields                  // for reading a message of a newer version
)

// EncMode returns the encoder that Encode uses, for callers that keep one.
func EncMode() (cbor.EncMode, error) { return cbor.CoreDetEncOptions().EncMode() }

// DecMode returns a decoder that rejects unknown and repeated fields, tags and indefinite lengths. Unlike Decode, it does not
// check that the value encodes to the same bytes again: the caller must.
func DecMode(l Limits, except ...Exception) (cbor.DecMode, error) {
	o := cbor.DecOptions{DupMapKey: cbor.DupMapKeyEnforcedAPF, ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		IndefLength: cbor.IndefLengthForbidden, TagsMd: cbor.TagsForbidden,
		MaxNestedLevels: l.Nested, MaxArrayElements: l.List, MaxMapPairs: l.Pairs}
	if slices.Contains(except, AllowTags) {
		o.TagsMd = cbor.TagsAllowed
	}
	if slices.Contains(except, SkipUnknownFields) {
		o.ExtraReturnErrors = cbor.ExtraDecErrorNone
	}
	return o.DecMode()
}

// Encode returns the canonical encoding of a value.
func Encode(v any) ([]byte, error) {
	enc, err := EncMode()
	if err != nil {
		return nil, fmt.Errorf("canonical: %w", err)
	}
	return enc.Marshal(v)
}

// Decode decodes data into v, and accepts canonical bytes only: no unknown or repeated fields, no tags, nothing of indefinite
// length, and no bytes that Encode would not write.
func Decode(data []byte, v any, l Limits) error {
	dec, err := DecMode(l)
	if err != nil {
		return fmt.Errorf("canonical: %w", err)
	}
	if err := dec.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	again, err := Encode(v)
	if err != nil || !bytes.Equal(again, data) {
		return ErrEncoding
	}
	return nil
}
