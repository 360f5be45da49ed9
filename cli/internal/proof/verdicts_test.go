package proof

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/receipts"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A sample is a valid file, from which the vectors are made. docs/spec/receipt.md explains their format.
type sample struct {
	Network *network.File     `json:"network"`
	Now     int64             `json:"now"`
	Text    string            `json:"text"`
	Fields  map[string]string `json:"fields,omitempty"`
}

// A variant is a sample's text with one change, and the verdict on it.
type variant struct {
	Name    string `json:"name"`
	Sample  string `json:"sample"`
	Replace string `json:"replace,omitempty"`
	With    string `json:"with,omitempty"`
	Fill    string `json:"fill,omitempty"`
	Times   int    `json:"times,omitempty"`
	Before  string `json:"before,omitempty"`
	After   string `json:"after,omitempty"`
	Wide    string `json:"wide,omitempty"`
	Later   int64  `json:"later,omitempty"`
	Valid   bool   `json:"valid"`
}

// file returns the variant's bytes. Each character of its texts stands for one byte.
func (v variant) file(text string) []byte {
	var out []byte

	for _, c := range strings.ReplaceAll(v.Before, "@", strings.Repeat(v.Fill, v.Times)) {
		out = append(out, byte(c))
	}

	with := strings.ReplaceAll(v.With, "@", strings.Repeat(v.Fill, v.Times))
	for _, c := range strings.Replace(text, v.Replace, with, 1) + v.After {
		out = append(out, map[string][]byte{"": {byte(c)}, "le": {byte(c), 0}, "be": {0, byte(c)}}[v.Wide]...)
	}

	return out
}

func variants() []variant {
	const bom = "\u00ef\u00bb\u00bf"

	edit := func(name, sample, old, with string, valid bool) variant {
		return variant{Name: name, Sample: sample, Replace: old, With: with, Valid: valid}
	}
	field := func(name, text string, valid bool) variant { return edit(name, "receipt", "{", "{"+text+",", valid) }
	filled := func(name, text, fill string, times int, valid bool) variant {
		v := field(name, text, valid)
		v.Fill = fill
		v.Times = times

		return v
	}
	nested := func(n int) string { return `"x":` + strings.Repeat("[", n) + "1" + strings.Repeat("]", n) }

	return []variant{
		field("a name twice, with the true value last", `"height":7`, false),
		field("a name twice, with one value", `"height":3`, false),
		field("a name twice, once with an escape", `"h\u0065ight":7`, false),
		field("an unknown name twice", `"x":1,"x":1`, false),
		edit("a name twice in the header", "receipt", `"header":{`, `"header":{"time":1,`, false),
		edit("a name twice in the intent", "answer", `"intent":{`, `"intent":{"amount":"9",`, false),
		edit("a name twice in a confirmation", "confirmation", `{`, `{"slice":7,`, false),

		field("a known name in another case, which is unknown", `"Height":7,"ID":"x","Index":"y"`, true),
		edit("another case after the true field", "receipt", `"size"`, `"INDEX":9,"size"`, true),
		edit("a name that only folds to a known one", "receipt", `"size"`, `"\u017fize"`, false),
		edit("a name with an escape", "receipt", `"size"`, `"\u0073ize"`, true),
		edit("a value with an escape", "answer", `"order 7"`, `"\u006frder 7"`, true),
		field("an unknown field", `"amount":"9"`, true),
		field("names of JavaScript's objects", `"__proto__":{"accepted":{}},"constructor":1`, true),
		edit("a needed field only in __proto__", "receipt", `"size":2`, `"__proto__":{"size":2}`, false),
		field("fields of an answer that are null", `"accepted":null,"confirmed":null,"slice_body":null,"intent":null`, true),
		field("fields of an answer that are not objects", `"accepted":[1],"confirmed":true`, true),
		field("an empty acceptance", `"accepted":{}`, false),
		field("an empty confirmation", `"confirmed":{}`, false),
		edit("members in a header that changes none", "receipt", `"header":{`, `"header":{"members":[{}],`, false),
		edit("no members in a header", "receipt", `"header":{`, `"header":{"members":[],`, true),
		edit("an unknown field of a member", "receipt", `"members":[{`, `"members":[{"url":"x",`, true),
		edit("an unknown field of the intent", "answer", `"intent":{`, `"intent":{"x":1,`, false),

		edit("a copy with a fraction", "receipt", `"height":3`, `"height":3.0`, false),
		edit("a copy with an exponent", "receipt", `"height":3`, `"height":3e0`, false),
		edit("a copy in quotes", "receipt", `"height":3`, `"height":"3"`, false),
		edit("a copy with a leading zero", "receipt", `"height":3`, `"height":03`, false),
		edit("a copy that only rounds to the truth", "receipt", `"height":3`, `"height":3.0000000000000001`, false),
		edit("a negative zero in a copy", "receipt", `"generation":0`, `"generation":-0`, false),
		edit("a negative zero as a view", "receipt", `{"view":0`, `{"view":-0`, false),
		edit("a size with a fraction", "receipt", `"size":2`, `"size":2.0`, false),
		edit("a fraction in the answer", "answer", `"height":3`, `"height":3.0`, false),
		edit("an exponent in the intent", "answer", `"created":1800000000`, `"created":18e8`, false),
		field("any number in an unknown field", `"x":[1.5,-0,1e999,123456789012345678901234567890]`, true),
		field("NaN", `"x":NaN`, false),
		edit("an unsigned size that JavaScript reads exactly", "last leaf", `"index":1,"size":2`,
			`"index":4503599627370496,"size":4503599627370497`, true),
		edit("an unsigned size beyond that", "last leaf", `"index":1,"size":2`,
			`"index":9007199254740992,"size":9007199254740993`, false),

		{Name: "a byte order mark", Sample: "receipt", Before: bom, Valid: true},
		{Name: "two byte order marks", Sample: "receipt", Before: bom + bom},
		{Name: "UTF-16, little-endian", Sample: "receipt", Before: "\u00ff\u00fe", Wide: "le", Valid: true},
		{Name: "UTF-16, big-endian", Sample: "receipt", Before: "\u00fe\u00ff", Wide: "be", Valid: true},
		{Name: "UTF-16 with two marks", Sample: "receipt", Before: "\u00ff\u00fe\u00ff\u00fe", Wide: "le"},
		{Name: "UTF-16 without a mark", Sample: "receipt", Wide: "le"},
		{Name: "blanks around it", Sample: "receipt", Before: "@", Fill: " \r\n\t", Times: 2000, After: "\r", Valid: true},
		{Name: "a no-break space", Sample: "receipt", Before: "\u00c2\u00a0"},
		{Name: "a code fence", Sample: "receipt", Before: "```json\n", After: "\n```"},
		{Name: "a second value", Sample: "receipt", After: "{}"},
		{Name: "a zero byte at the end", Sample: "receipt", After: "\x00"},
		{Name: "a list", Sample: "receipt", Before: "[", After: "]"},
		{Name: "blanks in the intent", Sample: "answer", Replace: `"intent":{`, With: `"intent":{@`, Fill: " ", Times: 9000,
			Valid: true},
		field("a letter of UTF-8", "\"\u00c2\u00a2\":1", true),
		field("a letter of Windows-1252", "\"x\":\"\u00fc\"", false),
		field("a surrogate pair", `"x":"\ud83d\ude00"`, true),
		field("half of a surrogate pair", `"x":"\ud83d"`, false),
		field("a replacement character", `"\ufffd":1`, false),
		field("a tab in a string", "\"x\":\"\t\"", false),
		field("a comment", `/* x */"x":1`, false),

		field("16 levels", nested(15), true),
		field("17 levels", nested(16), false),
		filled("a string of 64 KiB", `"x":"@"`, "\u00c3\u00bc", 32<<10, true),
		filled("a longer string", `"x":"@x"`, "\u00c3\u00bc", 32<<10, false),
		filled("a longer name", `"@x":1`, "x", 64<<10, false),
		filled("many values", `"x":[@0]`, "0,", 199_000, true),
		filled("too many values", `"x":[@0]`, "0,", 200_000, false),

		{Name: "a confirmation in its last second", Sample: "confirmation", Later: 1, Valid: true},
		{Name: "an answer with a confirmation", Sample: "confirmed answer", Valid: true},
		edit("an answer with another's confirmation", "confirmed answer", "{", `{"id":"x",`, false),
		{Name: "a confirmation that has lapsed", Sample: "confirmation", Later: 2},
		{Name: "a confirmation from the future", Sample: "confirmation", Later: -3600},
		{Name: "a receipt after ten years", Sample: "receipt", Later: 315_360_000, Valid: true},
	}
}

// confirmedSample returns the confirmation of a payment on a network with a window, two seconds before it lapses.
func confirmedSample(t *testing.T) *sample {
	t.Helper()

	w := newProofWorld(t)
	w.file.Params.Slice = 100
	w.file.Params.Tick = 250
	w.file.Params.MaxWait = 5000

	slice := &ledger.Slice{Network: w.file.Hash(), Instance: ledger.Instance{Height: 3, Slice: 1}, Time: 1_800_000_060,
		Leader: w.file.Members[0].Key, Bundles: w.root.Bundles, Root: w.tree.Root()}
	proof := w.tree.Proof(0)
	c := &ledger.Confirmation{ID: intent.ID(proof.Leaf[1:]), Proof: *proof}
	c.Certificate.Body = slice.Body()
	commit := ledger.CommitMessage(slice.Network, slice.Instance, 0, slice.Digest())

	for k, key := range w.keys {
		c.Certificate.Signatures = append(c.Certificate.Signatures,
			ledger.MemberSignature{Member: w.file.Members[k].Key, Sig: intent.Signature(ed25519.Sign(key, commit))})
	}

	text, err := json.Marshal(c)
	must(t, err)

	return &sample{Network: w.file, Now: slice.Until(w.file) - 2, Text: string(text)}
}

func samples(t *testing.T) map[string]*sample {
	t.Helper()

	confirmed := confirmedSample(t)
	w := newProofWorld(t)
	certificate := w.certify(w.header(0), 1, 2, 3)
	out := map[string]*sample{
		"receipt":          {Network: w.file, Text: w.receipt(w.certify(w.header(1), 2, 3), w.change())},
		"answer":           {Network: w.file, Text: w.status(w.receipt(certificate))},
		"confirmation":     confirmed,
		"confirmed answer": {Network: confirmed.Network, Now: confirmed.Now, Text: `{"confirmed":` + confirmed.Text + `}`},
	}

	if !strings.Contains(w.receipt(certificate), `"index":1`) {
		slices.Reverse(w.ids)
	}

	out["last leaf"] = &sample{Network: w.file, Text: w.receipt(certificate)}

	return out
}

// isValid returns the verdict of the Go client, and requires that of the command to be the same.
func (s *sample) isValid(t *testing.T, name string, file []byte, later int64) bool {
	t.Helper()

	now := time.Unix(s.Now+later, 0)
	_, refusal := receipts.Verify(s.Network, file, now)

	report, err := Verify(s.Network, file)
	isValid := err == nil && (report.Slice == 0 || (report.CheckAhead(s.Network, now) == nil && report.CheckTime(now)))

	if isValid != (refusal == nil) {
		t.Errorf("%s: the command got %v, want the client's verdict %v", name, err, refusal)
	}

	return isValid
}

// judgeFields notes for each field below a value which edits leave the file valid: its removal, its name in capitals,
// and each of the values in its place.
func (s *sample) judgeFields(t *testing.T, path string, root, value any, values []any) {
	t.Helper()

	if list, ok := value.([]any); ok && len(list) > 0 {
		s.judgeFields(t, path+"0.", root, list[0], values)
	}

	object, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		judge := func() {
			file, err := json.Marshal(root)
			must(t, err)

			s.Fields[path+name] += strconv.FormatBool(s.isValid(t, path+name, file, 0))[:1]
		}

		original := object[name]
		delete(object, name)
		judge()

		object[strings.ToUpper(name)] = original

		judge()
		delete(object, strings.ToUpper(name))

		for _, other := range values {
			object[name] = other

			judge()
		}

		object[name] = original
		s.judgeFields(t, path+name+".", root, original, values)
	}
}

// TestVerdictVectors pins docs/spec/vectors/verdicts.json, on which the page and the three clients must agree.
func TestVerdictVectors(t *testing.T) {
	all := samples(t)
	values := []any{nil, false, true, 0, "", []any{}, map[string]any{}}

	for _, name := range []string{"receipt", "answer", "confirmation"} {
		var root any

		s := all[name]

		must(t, json.Unmarshal([]byte(s.Text), &root))

		s.Fields = map[string]string{}
		s.judgeFields(t, "", root, root, values)
	}

	for _, v := range variants() {
		s := all[v.Sample]
		if !strings.Contains(s.Text, v.Replace) {
			t.Errorf("%s: the sample lacks %s", v.Name, v.Replace)
		}

		if got := s.isValid(t, v.Name, v.file(s.Text), v.Later); got != v.Valid {
			_, err := Verify(s.Network, v.file(s.Text))
			t.Errorf("%s: got valid: %t (%v), want %t", v.Name, got, err, v.Valid)
		}
	}

	got, err := json.MarshalIndent(map[string]any{"samples": all, "values": values, "variants": variants()}, "", " ")
	must(t, err)

	const path = "../../../docs/spec/vectors/verdicts.json"
	if *update {
		must(t, os.WriteFile(path, fmt.Appendln(nil, string(got)), 0o644))
	}

	want, err := os.ReadFile(path)
	must(t, err)

	if !bytes.Equal(got, bytes.TrimSpace(want)) {
		t.Errorf("%s is not what the code gives; run go test ./cli/internal/proof -run TestVerdictVectors -update", path)
	}
}
