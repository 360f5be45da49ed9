package reference

import (
	"fmt"
	"strings"
)

// referenceIntro is how docs/api.md and /api.md begin.
const referenceIntro = "# HTTP API\n\nGenerated from the handlers (`go test ./node/api -update`); [openapi.json](openapi.json) and `/openapi.json` of any node have the same as OpenAPI 3.1, " +
	"and `/api` is this page. A node serves the API at `api.listen`, http://127.0.0.1:8080 by default; `testnet up` prints its address. Where a path says nothing else, errors are Problem.\n\n%s\n" +
	"\nA server-sent event stream has `event: round`, `settled` (both RoundEvent), `pool` (PoolStats), `peer` (PeerEvent), `health` (Health).\n"

// Markdown renders the reference, which is docs/api.md.
func (r *Reference) Markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, referenceIntro, r.Description)
	for _, t := range r.Topics {
		fmt.Fprintf(&b, "\n## %s\n\n%s.\n", strings.ToUpper(t.Name[:1])+t.Name[1:], t.Description)
		for _, op := range t.Operations {
			op.markdown(&b)
		}
	}

	fmt.Fprintf(&b, "\n## Shapes\n")
	for _, s := range r.Shapes {
		s.markdown(&b)
	}
	return b.String()
}

func (o *operation) markdown(b *strings.Builder) {
	fmt.Fprintf(b, "\n### %s %s\n\n%s.", o.Method, o.Path, o.Summary)
	if o.Description != "" {
		fmt.Fprintf(b, " %s", o.Description)
	}
	fmt.Fprint(b, "\n")

	for _, p := range o.Parameters {
		need := ""
		if p.Required {
			need = ", required"
		}
		fmt.Fprint(b, strings.TrimRight(fmt.Sprintf("\n- `%s` (%s%s) %s", p.Name, p.In, need, p.Description), " "))
	}
	if len(o.Parameters) > 0 {
		fmt.Fprint(b, "\n")
	}

	if o.Operator {
		fmt.Fprint(b, "\nNeeds `Authorization: Bearer` with the token of a sign-in.\n")
	}
	if o.Body != "" {
		fmt.Fprintf(b, "\nBody: %s.\n", o.Body)
	}
	for _, a := range o.Answers {
		var kinds []string
		for _, c := range a.Content {
			kinds = append(kinds, c.Media+" "+c.Kind)
		}
		fmt.Fprintf(b, "\n%s: %s\n", a.Status, strings.Join(kinds, ", or "))
	}
}

func (s *shape) markdown(b *strings.Builder) {
	fmt.Fprintf(b, "\n### %s\n\n| field | | |\n|---|---|---|\n", s.Name)
	for _, f := range s.Fields {
		fmt.Fprintf(b, "| `%s` | %s | %s |\n", f.Name, f.Kind, strings.ReplaceAll(f.Description, "|", "\\|"))
	}
}
