package network

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// MaxFileBytes is the largest network file in bytes: far more than 21 members, 64 mints and all addresses need.
const MaxFileBytes = 256 << 10

// maxFileDepth bounds the nesting; no field of the file is nested as deep.
const maxFileDepth = 4

// Parse reads and validates a network file. The error is an *Error if a field is at fault.
func Parse(b []byte) (*File, error) { return refuseDraft(ParseDraft(b)) }

// refuseDraft passes on the result of ParseDraft, with an error in the place of a draft.
func refuseDraft(f *File, draft string, err error) (*File, error) {
	if err == nil && draft != "" {
		err = &Error{"draft", "is there: this file is a draft and founds no network yet", draft}
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

// ParseDraft reads and validates a network file or a draft of one. A draft may have no members yet; draft is its note on what
// to do next, and "" for a network file.
func ParseDraft(b []byte) (f *File, draft string, err error) {
	f, marks, err := read(b)
	switch {
	case err != nil:
	case marks.Template != "":
		err = &Error{"template", "is there: this file is a template and founds no network yet", marks.Template}
	case marks.Draft != "":
		err = f.ValidateDraft()
	default:
		err = f.Validate()
	}
	if err != nil {
		return nil, "", err
	}
	return f, marks.Draft, nil
}

// ParseTemplate reads a template, a draft or a network file as the starting point of another file. It does not validate the
// fields.
func ParseTemplate(b []byte) (*File, error) {
	f, _, err := read(b)
	return f, err
}

// draftMarkers are the JSON members of a file that does not found a network yet. Their value is a note on what to do next.
type draftMarkers struct {
	Template string `json:"template"`
	Draft    string `json:"draft"`
}

// read decodes a network file, draft or template.
func read(b []byte) (*File, draftMarkers, error) {
	if len(b) > MaxFileBytes {
		return nil, draftMarkers{}, fmt.Errorf("network file: is %d bytes; the longest has %d: is this the right file?", len(b), MaxFileBytes)
	}
	var t struct {
		draftMarkers
		File
	}
	err := decode("network file", b, &t)
	return &t.File, t.draftMarkers, err
}

// decode reads one JSON object strictly, so that two readers cannot understand it differently.
func decode(what string, b []byte, into any) error {
	if err := checkStrictJSON(what, b); err != nil {
		return err
	}
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	if err := dec.Decode(into); err != nil {
		return decodeError(what, err)
	}
	return nil
}

// decodeError turns a decoding error into one that names the field.
func decodeError(what string, err error) error {
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return &Error{strings.TrimPrefix(e.Field, "File."), "is a JSON " + e.Value, "it must be a " + e.Type.String()}
	}
	return fmt.Errorf("%s: %w; compare it with docs/spec/network.md", what, err)
}

// checkStrictJSON refuses what encoding/json accepts: a repeated name, a name in another letter case, bytes after the object.
// Otherwise two readers of one file could disagree on the network that it founds.
func checkStrictJSON(what string, b []byte) error {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.UseNumber()
	t, err := dec.Token()
	if err == nil && t != json.Delim('{') {
		err = errors.New("it is not a JSON object")
	}
	if err == nil {
		err = checkObject(dec, maxFileDepth)
	}

	if err == nil {
		if _, end := dec.Token(); end != io.EOF {
			err = errors.New("something follows the JSON object")
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w; is this the right file?", what, err)
	}
	return nil
}

// checkObject checks an object whose opening brace has been read.
func checkObject(dec *json.Decoder, depth int) error {
	seen := map[string]bool{}
	for dec.More() {
		t, err := dec.Token()
		if err != nil {
			return err
		}
		name, ok := t.(string)
		if !ok || !matches(name, 1, maxAddress, isFieldNameChar) {
			return fmt.Errorf("%q is not a field", truncate(fmt.Sprint(t)))
		}

		if seen[name] {
			return fmt.Errorf("%q stands twice in one object", name)
		}
		seen[name] = true
		if err := checkValue(dec, depth); err != nil {
			return err
		}
	}
	_, err := dec.Token()
	return err
}

func checkValue(dec *json.Decoder, depth int) error {
	t, err := dec.Token()
	if err != nil {
		return err
	}
	d, nested := t.(json.Delim)
	switch {
	case t == nil:
		return errors.New("a field is null; leave it out or give it a value")
	case !nested:
		return nil
	case depth == 0:
		return errors.New("it is nested too deep")
	case d == '{':
		return checkObject(dec, depth-1)
	}

	for dec.More() {
		if err := checkValue(dec, depth-1); err != nil {
			return err
		}
	}
	_, err = dec.Token()
	return err
}

func isFieldNameChar(c byte) bool { return 'a' <= c && c <= 'z' || '0' <= c && c <= '9' || c == '_' }

// JSON returns the file's stable form: fields in the order of File, indented by two spaces, with a final newline.
func (f *File) JSON() []byte { return indentedJSON(f) }

// TemplateJSON returns the file as a template, which founds no network. note tells its reader what to do.
func (f *File) TemplateJSON(note string) []byte { return f.withMarker("template", note) }

// DraftJSON returns the file as a draft, whose content may still change. note tells its reader what to do next.
func (f *File) DraftJSON(note string) []byte { return f.withMarker("draft", note) }

func (f *File) withMarker(name, note string) []byte {
	open := indentedJSON(map[string]string{name: note})
	return append(bytes.TrimSuffix(open, []byte("\n}\n")), append([]byte(","), f.JSON()[1:]...)...)
}

func indentedJSON(v any) []byte {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(v); err != nil {
		panic("network: it has only fields that encode: " + err.Error())
	}
	return b.Bytes()
}

// Intents returns the part of the file that package intent needs. It computes the hash, so callers keep the result.
func (f *File) Intents() *intent.Network {
	return &intent.Network{Name: f.Name, Hash: f.Hash(), Mints: append([]intent.Mint(nil), f.Mints...),
		FeeBps: f.FeeBps, MaxAge: f.MaxAge}
}

// Threshold returns floor(2*total/3) of the founding members' weight.
func (f *File) Threshold() uint32 { return Threshold(f.Members) }

// Prefix returns the prefix of the network's topics and protocols: /paradox/<name>/<first 16 hex digits of the hash>.
func (f *File) Prefix() string {
	const digits = 16
	return "/paradox/" + f.Name + "/" + f.Hash().Hex()[:digits]
}
