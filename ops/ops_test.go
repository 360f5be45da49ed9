// Package ops is what operators watch a node with: alert rules and a dashboard, held against the metrics that a node has and
// the runbooks that say what to do.
package ops

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

type rule struct {
	Alert, Expr, For    string
	Labels, Annotations map[string]string
}

func rules(t *testing.T) []rule {
	t.Helper()
	b, err := os.ReadFile("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	var f struct{ Groups []struct{ Rules []rule } }
	if err := yaml.Unmarshal(b, &f); err != nil {
		t.Fatal(err)
	}
	if len(f.Groups) != 1 {
		t.Fatalf("alerts.yml has %d groups, want 1", len(f.Groups))
	}
	return f.Groups[0].Rules
}

// TestEveryAlertHasATest only looks for the tests; make alerts runs them.
func TestEveryAlertHasATest(t *testing.T) {
	tested, err := os.ReadFile("alerts_test.yml")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rules(t) {
		if !strings.Contains(string(tested), `alertname="`+r.Alert+`"`) {
			t.Errorf("want a test of %s in alerts_test.yml, got none", r.Alert)
		}
	}
}

// Every alert links to a runbook, and every runbook belongs to an alert.
func TestRunbooks(t *testing.T) {
	const dir, base = "../docs/runbooks", "https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/"
	linked := []string{"README.md"}
	index, err := os.ReadFile(filepath.Join(dir, "README.md"))
	if err != nil {
		t.Fatal(err)
	}

	for _, r := range rules(t) {
		name, ok := strings.CutPrefix(r.Annotations["runbook_url"], base)
		if !ok {
			t.Errorf("%s: got runbook_url %q, want a page below %s", r.Alert, r.Annotations["runbook_url"], base)
			continue
		}
		linked = append(linked, name)
		page, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Error(err)
			continue
		}

		text := string(page)
		if !strings.HasPrefix(text, "# "+r.Alert+"\n") {
			t.Errorf("%s: want a page that begins with the title %s", name, r.Alert)
		}
		for _, part := range []string{"## Why it may be\n- ", "## Where to look\n- ", "## What to do\n- "} {
			if !strings.Contains(text, part) {
				t.Errorf("%s has no part %q, want one with a list", name, part)
			}
		}
		if !strings.Contains(string(index), "("+name+")") {
			t.Errorf("the index has no link to %s, want one", name)
		}
	}

	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if !slices.Contains(linked, f.Name()) {
			t.Errorf("no alert links to %s", f.Name())
		}
	}
}

// Alerts and the dashboard name only metrics that a node has.
func TestMetricsExist(t *testing.T) {
	page, err := os.ReadFile("../docs/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{"process_resident_memory_bytes": true}
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z_]+)` \\| ([a-z]+)").FindAllStringSubmatch(string(page), -1) {
		known[m[1]] = true
		if m[2] == "histogram" {
			known[m[1]+"_bucket"], known[m[1]+"_count"] = true, true
		}
	}
	expressions := map[string]string{}
	for _, r := range rules(t) {
		expressions["alert "+r.Alert] = r.Expr
	}

	for title, list := range panels(t) {
		expressions["panel "+title] = strings.Join(list, "\n")
	}
	for where, text := range expressions {
		found := regexp.MustCompile(`\b(paradox|process|go)_[a-z_]+`).FindAllString(text, -1)
		if len(found) == 0 {
			t.Errorf("%s names no metric: %s", where, text)
		}
		for _, m := range found {
			if !known[m] {
				t.Errorf("%s: a node has no %s", where, m)
			}
		}
	}
}

// panels are the dashboard's expressions by title, each with a datasource that the one who imports it chooses.
func panels(t *testing.T) map[string][]string {
	t.Helper()
	b, err := os.ReadFile("dashboard.json")
	if err != nil {
		t.Fatal(err)
	}

	var d struct {
		Panels []struct {
			ID         int
			Type       string
			Title      string
			Datasource struct{ UID string }
			Targets    []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(b, &d); err != nil {
		t.Fatal(err)
	}

	out, ids := map[string][]string{}, map[int]bool{}
	for _, p := range d.Panels {
		if ids[p.ID] {
			t.Errorf("two panels have the id %d", p.ID)
		}
		ids[p.ID] = true
		if p.Type == "row" {
			continue
		}

		if p.Datasource.UID != "${datasource}" || len(p.Targets) == 0 {
			t.Errorf("panel %s: got data source %q and %d queries, want ${datasource} and one or more", p.Title, p.Datasource.UID, len(p.Targets))
		}
		for _, target := range p.Targets {
			out[p.Title+" "+p.Type] = append(out[p.Title+" "+p.Type], target.Expr)
		}
	}
	return out
}

// Every row of the trust table has tests in the threat model, and those are there.
func TestThreatModel(t *testing.T) {
	security, err := os.ReadFile("../SECURITY.md")
	if err != nil {
		t.Fatal(err)
	}
	model, err := os.ReadFile("../docs/threat-model.md")
	if err != nil {
		t.Fatal(err)
	}

	first := regexp.MustCompile(`(?m)^\| ([^|]+) \|`)
	rows := map[string]bool{}
	for _, m := range first.FindAllStringSubmatch(string(model), -1) {
		rows[m[1]] = true
	}
	_, trust, ok := strings.Cut(string(security), "\n## What counts\n")
	if !ok {
		t.Fatal(`got no section "What counts" in SECURITY.md, want the trust table there`)
	}
	for _, m := range first.FindAllStringSubmatch(trust, -1) {
		if !rows[m[1]] {
			t.Errorf("the threat model has no row of %s", m[1])
		}
	}

	found := 0
	for _, m := range regexp.MustCompile("`([a-z0-9/]+)`\\s+((?:(?:Test|Fuzz)[A-Za-z0-9]+(?:, )?)+)").FindAllStringSubmatch(string(model), -1) {
		files, err := filepath.Glob(filepath.Join("..", m[1], "*_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		for _, f := range files {
			b, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			text.Write(b)
		}

		for name := range strings.SplitSeq(strings.TrimSuffix(m[2], ", "), ", ") {
			if found++; !strings.Contains(text.String(), "func "+name+"(") {
				t.Errorf("the threat model names %s in %s, want a test of that name there", name, m[1])
			}
		}
	}
	if found < 30 {
		t.Errorf("the threat model names %d tests, want 30 or more", found)
	}
}
