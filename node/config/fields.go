package config

import (
	"fmt"
	"net/url"
	"reflect"
	"strings"
)

// Prefix begins the names of the environment variables that Load reads.
const Prefix = "PARADOX_"

// A redaction is the part of a value that `paradox config` hides, as the tags of Config name it.
type redaction string

const (
	redactAll redaction = "secret"
	redactURL redaction = "url" // what a URL can hold besides its host
)

// redactNetwork hides what RedactNetwork does.
const redactNetwork redaction = "network"

// A Field is one value that can be set, with every name it has.
type Field struct {
	Key     string // in config.toml: "p2p.listen"
	Flag    string // "--p2p-listen", empty where there is none
	Env     string // "PARADOX_P2P_LISTEN"
	Legacy  string // the name the replaced service used, or empty
	Default string
	Help    string

	redact redaction
	file   bool // the value is the path of a file
	typ    reflect.Type
	index  []int
}

// Fields lists every field in the order of the struct.
func Fields() []Field { return collect(reflect.TypeFor[Config](), "", nil, true) }

func collect(t reflect.Type, prefix string, index []int, flags bool) []Field {
	var out []Field
	for i := range t.NumField() {
		f := t.Field(i)
		at := append(append([]int{}, index...), i)
		key := prefix + f.Tag.Get("koanf")
		hasFlag := flags && f.Tag.Get("kong") != "-"
		if f.Type.Kind() == reflect.Struct {
			out = append(out, collect(f.Type, key+".", at, hasFlag)...)
			continue
		}

		name := strings.NewReplacer(".", "_", "-", "_").Replace(key)
		field := Field{
			Key: key, Env: Prefix + strings.ToUpper(name), Legacy: f.Tag.Get("legacy"),
			Default: f.Tag.Get("default"), Help: f.Tag.Get("help") + details(key),
			redact: redaction(f.Tag.Get("redact")), file: strings.HasPrefix(f.Tag.Get("placeholder"), "FILE"),
			typ: f.Type, index: at,
		}
		if hasFlag {
			field.Flag = "--" + strings.ReplaceAll(name, "_", "-")
		}
		out = append(out, field)
	}

	return out
}

// details returns what `paradox config` and the reference add to the line that --help shows.
func details(key string) string {
	switch key {
	case "network":
		return " A path, or the http(s) address of a node or of the file, which is fetched once into the home." +
			" By default network.json in the home."
	case "hash":
		return " It is checked at every start. Without it, a fetched file needs confirmation at a terminal."
	case "committee.remove_after":
		return " At least 24h, or 1s on the model chain. A smaller committee needs fewer keys to steal;" +
			" see docs/committee.md."
	case "history.size":
		return " At least 200 MiB, and less than 16 EiB. With auto, heights are deleted beyond 6 GiB only while less than" +
			" a fifth of the volume is free."
	case "p2p.autotls":
		return " Without p2p.tls_cert, the node asks for one after an hour in which others have confirmed that they" +
			" reach it, and listens for secure WebSockets at the TCP ports too. The services are libp2p.direct," +
			" which learns the node's addresses, and Let's Encrypt, which publishes its peer id." +
			" Only where p2p.public is on."
	}

	if r, ok := rangeOf(key); ok {
		return fmt.Sprintf(" From %d to %d.", r.least, r.most) + r.note
	}
	return ""
}

// offIfEmpty reports whether the field's description says that an empty value turns something off.
func (f *Field) offIfEmpty() bool { return strings.Contains(strings.ToLower(f.Help), "empty:") }

// Value returns the field's value in c as `paradox config` shows it, without the parts that may contain a secret.
func (f *Field) Value(c *Config) any {
	v := reflect.ValueOf(c).Elem().FieldByIndex(f.index).Interface()
	if f.redact == redactAll {
		return hidden(v)
	}
	if f.redact == redactNetwork {
		return RedactNetwork(textOf(v))
	}
	if f.redact != redactURL {
		return v
	}

	list, ok := v.([]string)
	if !ok {
		if s, isText := v.(string); isText && s != "" {
			return RedactURL(s)
		}
		return v
	}

	out := make([]string, len(list))
	for i, s := range list {
		out[i] = RedactURL(s)
	}

	return out
}

// hidden returns a text that shows whether a secret is set, and the path if it is in a file.
func hidden(v any) any {
	hide := func(s string) string {
		if s == "" || strings.HasPrefix(s, secretFile) {
			return s
		}
		return "(hidden)"
	}
	if list, ok := v.([]string); ok {
		out := make([]string, len(list))
		for i, s := range list {
			out[i] = hide(s)
		}
		return out
	}
	return hide(fmt.Sprint(v))
}

// RedactURL returns only the scheme and host of an address, because RPC providers put keys into the path, the query or the user.
func RedactURL(s string) string {
	u, err := url.Parse(s)
	if err != nil || u.Host == "" {
		return "(unreadable)"
	}
	if (u.Path == "" || u.Path == "/") && u.RawQuery == "" && u.User == nil && u.Fragment == "" {
		return s
	}
	return u.Scheme + "://" + u.Host + "/…"
}

// parse turns the text of an environment variable or a default into what config.toml would hold.
func (f *Field) parse(s string) any {
	if f.typ.Kind() != reflect.Slice {
		return s
	}
	list := []string{}
	for part := range strings.SplitSeq(s, ",") {
		if part = strings.TrimSpace(part); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// Text returns the field's value in c in the form of its environment variable, and whether it may contain a secret, which must not be shown
// to others.
func (f *Field) Text(c *Config) (text string, secret bool) {
	v := reflect.ValueOf(c).Elem().FieldByIndex(f.index).Interface()
	return textOf(v), f.Flag == "" || textOf(v) != textOf(f.Value(c))
}

func textOf(v any) string {
	if list, ok := v.([]string); ok {
		return strings.Join(list, ",")
	}
	return fmt.Sprint(v)
}

// Copy sets the field in one configuration to its value in another.
func (f *Field) Copy(to, from *Config) {
	reflect.ValueOf(to).Elem().FieldByIndex(f.index).Set(reflect.ValueOf(from).Elem().FieldByIndex(f.index))
}
