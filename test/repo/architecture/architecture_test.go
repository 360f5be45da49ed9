package architecture

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var update = flag.Bool("update", false, "draw the picture of docs/architecture.md again")

const module = "github.com/phantom-paradox/paradox/"

// listed runs go list once, and returns each package's line: its path, and then its imports.
var listed = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, module+"...").Output()
})

// graph returns the imports between groups of our packages. A package whose group is "" is left out.
func graph(t *testing.T, group func(elements []string) string) map[string][]string {
	t.Helper()
	lines, err := listed()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	of := func(path string) string {
		if rest, ours := strings.CutPrefix(path, module); ours {
			return group(strings.Split(rest, "/"))
		}
		return ""
	}

	out := map[string][]string{}
	for line := range strings.Lines(string(lines)) {
		paths := strings.Fields(line)
		from := of(paths[0])
		list := out[from]
		for _, path := range paths[1:] {
			if to := of(path); to != "" && to != from {
				list = append(list, to)
			}
		}
		slices.Sort(list)
		out[from] = slices.Compact(list)
	}
	delete(out, "")
	return out
}

// top groups the product's packages by their top directory.
func top(elements []string) string {
	if slices.Contains([]string{"internal", "ops", "test", "tools"}, elements[0]) {
		return ""
	}
	return elements[0]
}

// inside groups the packages of a directory by the next one.
func inside(dir string) func([]string) string {
	return func(elements []string) string {
		rest, isInside := strings.CutPrefix(path.Join(elements...), dir+"/")
		if !isInside {
			return ""
		}

		folder, _, _ := strings.Cut(rest, "/")
		return folder
	}
}

// The page leaves the packages below the top directories to their own comments.
func TestEveryPackageStatesItsJob(t *testing.T) {
	const undocumented = `{{if and .GoFiles (not .Doc)}}{{.ImportPath}}{{end}}`

	out, err := exec.Command("go", "list", "-f", undocumented, module+"...").Output()
	if err != nil || len(out) > 0 {
		t.Errorf("got %v and these packages without a comment, want none:\n%s", err, out)
	}
}

func TestThePageListsEveryTopDirectory(t *testing.T) {
	page, err := os.ReadFile("../../../docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}

	_, tree, _ := strings.Cut(string(page), "```text\n")
	tree, _, _ = strings.Cut(tree, "```")

	parent := ""
	for _, line := range regexp.MustCompile(`(?m)^( *)(\w+/) `).FindAllStringSubmatch(tree, -1) {
		folder := parent + line[2]
		if line[1] == "" {
			folder = line[2]
			parent = folder
		}

		if _, err := os.Stat("../../../" + folder); err != nil {
			t.Errorf("the tree in docs/architecture.md has %s, want only folders that exist", folder)
		}
	}

	for _, group := range []func([]string) string{top, inside("node")} {
		for folder := range graph(t, group) {
			if !regexp.MustCompile(`(?m)(^| )` + folder + "/ ").MatchString(tree) {
				t.Errorf("the tree in docs/architecture.md lacks %s/, want it there", folder)
			}
		}
	}
}

func TestThePageMapsEveryFolderOfInternal(t *testing.T) {
	page, err := os.ReadFile("../../../docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, dir := range []string{"internal", "cli/internal"} {
		for folder := range graph(t, inside(dir)) {
			if !strings.Contains(string(page), "`"+folder+"`") {
				t.Errorf("docs/architecture.md lacks %s, want it in the table of %s", folder, dir)
			}
		}
	}
}

func TestTheDrawingsShowTheImports(t *testing.T) {
	const file = "../../../docs/img/packages.svg"

	want := draw("Paradox", graph(t, top))
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if got, err := os.ReadFile(file); err != nil || string(got) != want {
		t.Errorf("%s differs from go list (%v); run go test ./test/repo/architecture -update", file, err)
	}
}

func TestTheServerStandsOnTop(t *testing.T) {
	for from, list := range graph(t, func(elements []string) string { return path.Join(elements...) }) {
		if slices.Contains(list, "node/api") && from != "node" && from != "node/backend" {
			t.Errorf("%s imports node/api, want it to use package wire", from)
		}
	}
}

// fill returns the colour of a package's box: green for the pure packages.
func fill(name string) string {
	if slices.Contains(pure, name) {
		return "#dcfce7"
	}
	return "#fff"
}

// The sizes of a drawing, in its own units.
const (
	drawnWidth  = 960
	drawnRow    = 90 // from one row of packages to the next
	drawnBox    = 104
	drawnHeight = 36
	drawnTop    = 32
)

// draw returns the drawing of packages: each is in a row below all that import it.
func draw(title string, inside map[string][]string) string {
	var rows [][]string
	at := map[string]int{} // the middle of a package
	for left := maps.Clone(inside); len(left) > 0; {
		var row []string
		for name := range left {
			if !slices.ContainsFunc(slices.Collect(maps.Values(left)),
				func(list []string) bool { return slices.Contains(list, name) }) {
				row = append(row, name)
			}
		}

		slices.SortFunc(row, func(a, b string) int {
			return cmp.Or(cmp.Compare(above(inside, at, a), above(inside, at, b)), cmp.Compare(a, b))
		})
		for i, name := range row {
			at[name] = (2*i + 1) * drawnWidth / (2 * len(row))
			delete(left, name)
		}
		if len(row) == 0 {
			return "the imports form a cycle"
		}
		rows = append(rows, row)
	}

	var arrows, boxes strings.Builder
	for r, row := range rows {
		top := drawnTop + r*drawnRow
		for _, name := range row {
			fmt.Fprintf(&boxes, "  <rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"8\" fill=\"%s\" "+
				"stroke=\"#94a3b8\" stroke-width=\"2\"/>\n", at[name]-drawnBox/2, top, drawnBox, drawnHeight, fill(name))
			fmt.Fprintf(&boxes, "  <text x=\"%d\" y=\"%d\" text-anchor=\"middle\" font-weight=\"600\" "+
				"fill=\"#0f172a\">%s</text>\n", at[name], top+23, path.Base(name))

			for _, to := range inside[name] {
				if around(inside, inside[name], to) {
					continue
				}
				from, end := top+drawnHeight,
					drawnTop+drawnRow*slices.IndexFunc(rows, func(row []string) bool { return slices.Contains(row, to) })
				fmt.Fprintf(&arrows, "    <path id=\"%s-%s\" d=\"M%d %dC%d %d %d %d %d %d\"/>\n", path.Base(name), path.Base(to),
					at[name], from, at[name], from+27, at[to], end-27, at[to], end)
			}
		}
	}

	height := drawnTop + len(rows)*drawnRow
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" role="img"
  aria-labelledby="t d" font-family="system-ui, -apple-system, 'Segoe UI', sans-serif" font-size="14">
  <title id="t">The packages of %s and the imports between them</title>
  <desc id="d">Imports point down only.</desc>
  <defs><marker id="a" viewBox="0 0 10 10" refX="9" refY="5" markerWidth="8" markerHeight="8"
    orient="auto"><path d="M0 0 10 5 0 10z" fill="#64748b"/></marker></defs>
  <rect width="%d" height="%d" rx="12" fill="#f8fafc"/>
  <g fill="none" stroke="#64748b" stroke-width="1.6" marker-end="url(#a)">
%s  </g>
%s</svg>
`, drawnWidth, height, title, drawnWidth, height, arrows.String(), boxes.String())
}

// above is the mean place of the packages that import one.
func above(inside map[string][]string, at map[string]int, name string) int {
	sum, n := 0, 0
	for from, list := range inside {
		if slices.Contains(list, name) {
			sum, n = sum+at[from], n+1
		}
	}
	return sum / max(n, 1)
}

// around reports whether a package is also reached through another of the list.
func around(titles map[string][]string, list []string, to string) bool {
	return slices.ContainsFunc(list, func(by string) bool {
		return by != to && (slices.Contains(titles[by], to) || around(titles, titles[by], to))
	})
}
