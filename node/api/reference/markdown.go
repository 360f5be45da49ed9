package reference

import (
	"cmp"
	"fmt"
	"strings"
)

// referenceIntro is how docs/api.md and /api.md begin.
const referenceIntro = "# HTTP API\n\nThis page is generated (`go test ./node/api -update`). Every node serves it " +
	"at `/api`, and [openapi.json](openapi.json) at `/openapi.json`. The API listens at `api.listen`, " +
	"http://127.0.0.1:8080 by default. Answers are application/json, and an error is a Problem, " +
	"unless a path says otherwise. The examples were recorded on test networks.\n\n%s\n"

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

	fmt.Fprint(&b, "\n## Codes\n")
	for _, list := range r.Codes {
		fmt.Fprintf(&b, "\n%s\n\n| code | status | meaning |\n|---|---|---|\n", list.About)
		for _, c := range list.Codes {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", c.Code, cmp.Or(c.Status, "none"), c.Meaning)
		}
	}

	fmt.Fprintf(&b, "\n## Shapes\n")
	for _, s := range r.Shapes {
		s.markdown(&b)
	}
	return b.String()
}

// markdown returns the parameter with its description.
func (p parameter) markdown() string {
	need := ""
	if p.Required {
		need = ", required"
	}
	return strings.TrimSpace(fmt.Sprintf("`%s` (%s%s) %s", p.Name, p.In, need, p.Description))
}

// markdown writes the operation with its example.
func (o *operation) markdown(b *strings.Builder) {
	fmt.Fprintf(b, "\n### %s %s\n\n%s.", o.Method, o.Path, o.Summary)
	if o.Description != "" {
		fmt.Fprintf(b, " %s", o.Description)
	}
	fmt.Fprint(b, "\n")

	for _, p := range o.Parameters {
		fmt.Fprintf(b, "\n- %s", p.markdown())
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
			kinds = append(kinds, strings.TrimPrefix(c.Media+" "+c.Kind, "application/json "))
		}
		fmt.Fprintf(b, "\n%s: %s\n", a.Status, cmp.Or(strings.Join(kinds, ", or "), "no body"))
	}

	if e := o.Example; e.Request != "" {
		fmt.Fprintf(b, "\n```http\n%s```\n\n```http\n%s```\n", e.Request, e.Answer)
	}
}

func (s *shape) markdown(b *strings.Builder) {
	fmt.Fprintf(b, "\n### %s\n\n", s.Name)
	for _, f := range s.Fields {
		fmt.Fprintln(b, strings.TrimSpace(fmt.Sprintf("- `%s` (%s) %s", f.Name, f.Kind, f.Description)))
	}
}
