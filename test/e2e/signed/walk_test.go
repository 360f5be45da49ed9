package signed

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A form is one way in which something signed or hashed arrives.
type form struct {
	name  string
	codec codec
	// packages are those that declare its types.
	packages []string
	// samples are true. Together they have every optional field that no struct tag names.
	samples [][]byte
	// read decodes and verifies data as the product does, after it has taken the sample. It returns all that the
	// product then believes: the value, and the results of its comparisons, keys and caches.
	read func(sample, data []byte) (belief any, err error)
	// hashed is set if nothing refuses a variant but its Hash, which is a field of the belief.
	hashed bool
	// uncovered names the fields of a belief that no signature or hash covers, and why each can do no harm.
	uncovered map[string]string

	// file is the JSON of the network that the other clients need to read it. It is nil if they never do.
	file []byte
}

// A walk alters the samples of forms, and notes the types that it has met.
type walk struct {
	source source
	met    map[string]bool
}

func TestNoFieldOutsideASignatureIsBelieved(t *testing.T) {
	w := &walk{source: readSource(t), met: map[string]bool{}}
	forms := slices.Concat(roundForms(t), proofForms(t), intentForms(t), stateForms(t), committeeForms(t), streamForms(t))
	for _, f := range append(forms, catalogueForm(t)) {
		for _, sample := range f.samples {
			w.check(t, f, sample)
		}
	}

	used := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(w.source)) {
		if !w.source[name].isFormat() || w.met[name] {
			continue
		}

		if pattern := exemption(name); pattern != "" {
			used[pattern] = true
		} else {
			t.Errorf("%s is signed, hashed or sent: got no form with a sample of it, want one, or an entry in exempt", name)
		}
	}

	for pattern := range exempt {
		if !used[pattern] {
			t.Errorf("the exemption of %s: got no type that needs it, want it removed", pattern)
		}
	}
}

// exemption returns the pattern of exempt that matches a type, or "".
func exemption(name string) string {
	for _, pattern := range slices.Sorted(maps.Keys(exempt)) {
		if regexp.MustCompile("^(" + pattern + ")$").MatchString(name) {
			return pattern
		}
	}
	return ""
}

func (w *walk) check(t *testing.T, f form, sample []byte) {
	t.Helper()

	original, err := f.read(sample, sample)
	if err != nil {
		t.Errorf("%s: the true sample: got %v, want no error", f.name, err)
		return
	}

	want := w.flatten(original)
	for _, v := range w.variants(f, sample) {
		if belief, err := f.read(sample, v.data); err == nil {
			f.compare(t, v, w.flatten(belief), want)
		}
	}
}

// compare fails the test if a variant that was not refused means something else than its sample.
func (f form) compare(t *testing.T, v variant, got, want map[string]string) {
	t.Helper()
	if f.hashed && got[".Hash"] != want[".Hash"] {
		return
	}

	all := maps.Clone(got)
	maps.Copy(all, want)

	for _, field := range slices.Sorted(maps.Keys(all)) {
		if got[field] != want[field] && !f.isUncovered(field) {
			t.Errorf("%s with %s: got %s = %q, want a refusal or %q", f.name, v.what, field, got[field], want[field])
			return
		}
	}
}

func (f form) isUncovered(field string) bool {
	for name := range f.uncovered {
		if strings.Contains(strings.ToLower(field+"."), strings.ToLower("."+name+".")) {
			return true
		}
	}
	return false
}

// variants returns all alterations of a sample.
func (w *walk) variants(f form, sample []byte) []variant {
	if f.codec == asBytes {
		return byteVariants(sample)
	}

	elsewhere := map[string][]pair{}
	for _, other := range f.samples {
		eachObject(f.codec.parse(other), "", func(at string, o object) { elsewhere[at] = append(elsewhere[at], o...) })
	}

	all := alterer{f.codec, func(at string, o object) []pair { return w.additions(f, o, elsewhere[at]) }}.variants(sample)
	return slices.DeleteFunc(all, func(v variant) bool { return bytes.Equal(v.data, sample) })
}

// additions returns the fields that an object lacks: those of its type, those that other samples have in its place,
// and an unknown one. Each comes with values of all types, and with a true one if a sample has that.
func (w *walk) additions(f form, o object, elsewhere []pair) (out []pair) {
	values := map[string][]any{"unknown": {1}}
	for _, s := range w.source.fitting(f.packages, f.codec, o) {
		w.met[s.name] = true
		for key := range s.fields[f.codec] {
			values[key] = f.codec.anyValues()
		}
	}

	for _, p := range elsewhere {
		values[p.key] = append(f.codec.anyValues(), p.value)
	}

	for _, key := range slices.Sorted(maps.Keys(values)) {
		for _, value := range values[key] {
			if !o.has(key) {
				out = append(out, pair{key, value})
			}
		}
	}
	return out
}

// flatten returns the scalars of a belief by their paths, unexported ones too. Empty and absent are the same.
func (w *walk) flatten(belief any) map[string]string {
	out := map[string]string{}
	w.flattenInto(out, "", reflect.ValueOf(belief))
	return out
}

func (w *walk) flattenInto(out map[string]string, at string, v reflect.Value) {
	if !v.IsValid() {
		return
	}

	w.met[strings.TrimPrefix(v.Type().PkgPath(), module)+"."+path.Base(v.Type().Name())] = true

	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		w.flattenInto(out, at, v.Elem())
	case reflect.Struct:
		for field, value := range v.Fields() {
			w.flattenInto(out, at+"."+field.Name, value)
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			w.flattenInto(out, fmt.Sprintf("%s.%v", at, key), value)
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			out[at] = hexOf(v)
			return
		}

		for i := range v.Len() {
			w.flattenInto(out, fmt.Sprintf("%s.%d", at, i), v.Index(i))
		}
	default:
		out[at] = fmt.Sprint(v)
	}
}

func hexOf(list reflect.Value) string {
	raw := make([]byte, list.Len())
	for i := range raw {
		raw[i] = byte(list.Index(i).Uint())
	}
	return fmt.Sprintf("%x", raw)
}
