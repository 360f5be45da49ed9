// Package hyperlink makes text clickable in terminals that have links: those of the escape sequence OSC 8.
package hyperlink

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// minVTE is the version of VTE, the base of GNOME's and other terminals, from which on its links are reliable: 0.50.1.
const minVTE = 5001

// Supported reports whether the terminal that an environment describes has links. A terminal cannot be asked, so the names decide that
// terminals give themselves; an unknown one has none. FORCE_HYPERLINK is the usual variable to overrule this: 1 for yes, 0 for no.
// The caller checks that the output is a terminal at all.
func Supported(environ []string) bool {
	env := map[string]string{}
	for _, s := range environ {
		name, value, _ := strings.Cut(s, "=")
		env[name] = value
	}
	if force := env["FORCE_HYPERLINK"]; force != "" {
		return force != "0"
	}

	name := env["TERM"]
	switch {
	case name == "dumb", env["NO_COLOR"] != "", env["CI"] != "":
		return false
	case strings.HasPrefix(name, "screen"), strings.HasPrefix(name, "tmux"): // the other variables are of the terminal around it
		return false
	}

	if vte, err := strconv.Atoi(env["VTE_VERSION"]); err == nil {
		return vte >= minVTE
	}
	return env["WT_SESSION"] != "" || env["KONSOLE_VERSION"] != "" || env["DOMTERM"] != "" ||
		slices.Contains([]string{"xterm-kitty", "xterm-ghostty", "alacritty", "foot", "contour", "wezterm"}, name) ||
		slices.Contains([]string{"iTerm.app", "WezTerm", "ghostty", "vscode", "Hyper", "zed", "rio", "Tabby"}, env["TERM_PROGRAM"])
}

// Links are the texts of an output that lead to an address. A nil Links has none and adds none: it is that of an output without links.
type Links struct{ list []link }

type link struct{ text, url string }

// Add makes every later occurrence of text lead to url.
func (l *Links) Add(text, url string) {
	if l == nil || text == "" || url == "" || slices.Contains(l.list, link{text, url}) {
		return
	}
	if strings.Contains(url, ".invalid/") { // A node that is reached through the peers has no pages.
		return
	}
	l.list = append(l.list, link{text, url})
	slices.SortStableFunc(l.list, func(a, b link) int { return cmp.Compare(len(b.text), len(a.text)) }) // an address before its beginning
}

// Apply returns an output with its links. The output must be laid out already, since the escape sequences have no width, and must hold
// no escape sequences of others.
func (l *Links) Apply(output string) string {
	if l == nil || len(l.list) == 0 {
		return output
	}
	var pairs []string
	for _, x := range l.list {
		pairs = append(pairs, x.text, "\x1b]8;;"+x.url+"\x1b\\"+x.text+"\x1b]8;;\x1b\\")
	}
	return strings.NewReplacer(pairs...).Replace(output)
}
