package api

import (
	"io"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/wire"
)

// pendingBytes is room for a pending result in JSON, or for what surrounds the results.
const pendingBytes = 96

// jsonFormat returns the framework's JSON, with a faster way to the same bytes for the most frequent answer.
func jsonFormat() huma.Format {
	format := huma.DefaultJSONFormat
	format.Marshal = func(w io.Writer, v any) error {
		if r, ok := v.(*wire.Results); ok && r != nil && len(r.Results) > 0 && !slices.ContainsFunc(r.Results, saysMore) {
			return writePending(w, r.Results)
		}

		return huma.DefaultJSONFormat.Marshal(w, v)
	}

	return format
}

// saysMore reports whether a result is anything but an id with the state "pending".
func saysMore(r wire.Result) bool {
	return r.ID == nil || r != wire.Result{ID: r.ID, State: wire.Pending}
}

// writePending writes one or more results that say no more. The text of an id needs no escapes.
func writePending(w io.Writer, results []wire.Result) error {
	b := append(make([]byte, 0, pendingBytes*(1+len(results))), `{"results":[`...)
	for _, r := range results {
		b = append(append(append(b, `{"id":"`...), r.ID.String()...), `","state":"pending"},`...)
	}

	_, err := w.Write(append(b[:len(b)-1], "]}\n"...))

	return err
}
