package receipts

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"maps"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// MaxBytes bounds a file. A receipt without changes of the committee has about 5 KiB and 150 values, and each change
// of the largest committee adds 11 KiB and 180.
const MaxBytes = 16 << 20

const (
	maxValues = 200_000
	maxDepth  = 16
	maxString = 64 << 10
)

// errDamaged is for what decoders put in the place of half a surrogate pair, or refuse.
var errDamaged = errors.New("it has a damaged character; download it again")

// strictJSON returns the text of a file as JSON within the bounds, without blanks and needless escapes.
func strictJSON(data []byte) ([]byte, error) {
	if len(data) > MaxBytes {
		return nil, userfile.TooLarge(MaxBytes)
	}

	var value jsontext.Value

	limits := userfile.Limits{Depth: maxDepth, Values: maxValues, String: maxString}
	if err := userfile.Unmarshal(data, &value, userfile.Options{Limits: limits}); err != nil {
		return nil, err
	}

	if value.Format() != nil || bytes.ContainsRune(value, utf8.RuneError) {
		return nil, errDamaged
	}

	return value, nil
}

// fieldsOf returns the fields of a JSON object that are not null, or nil for another value. A struct would also match
// names in another case.
func fieldsOf(data []byte) map[string]json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(data, &fields) != nil {
		return nil
	}

	maps.DeleteFunc(fields, func(_ string, value json.RawMessage) bool { return string(value) == "null" })

	return fields
}
