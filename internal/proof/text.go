package proof

import (
	"bytes"
	"encoding/json"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// The bounds of a receipt. One without changes of the committee has about 5 KiB and 150 values,
// and each change of the largest committee adds 11 KiB and 180.
const (
	maxReceiptBytes  = 16 << 20
	maxReceiptValues = 200_000
	maxReceiptDepth  = 16
	maxReceiptString = 64 << 10
)

// sniffBytes is how much of a file shows whether it is JSON.
const sniffBytes = 4 << 10

// isJSON reports whether a file begins with a JSON object. A CAR begins with a length, which could
// be the byte of a brace, and then a map of CBOR, which is not text.
func isJSON(data []byte) bool {
	head := data[:min(len(data), sniffBytes)]
	return userfile.NewScanner(bytes.NewReader(head), userfile.Limits{}).Peek() == userfile.Object &&
		!bytes.HasPrefix(head, []byte("{\xa2"))
}

// strictJSON returns the text of a receipt as strict JSON within the bounds.
func strictJSON(data []byte) ([]byte, error) {
	if len(data) > maxReceiptBytes {
		return nil, userfile.TooLarge(maxReceiptBytes)
	}

	var value json.RawMessage
	limits := userfile.Limits{Depth: maxReceiptDepth, Values: maxReceiptValues, String: maxReceiptString}
	err := userfile.Unmarshal(data, &value, userfile.Options{Limits: limits})
	return value, err
}
