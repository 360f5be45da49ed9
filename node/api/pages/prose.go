package pages

import (
	"html/template"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// quotedCommand matches what a text for terminals puts between backticks.
var quotedCommand = regexp.MustCompile("`([^`]+)`")

// prose returns a text of the node as HTML, in which the commands between backticks are code.
func prose(text string) template.HTML {
	escaped := template.HTMLEscapeString(plain(strings.Join(strings.Fields(text), " ")))

	return template.HTML(quotedCommand.ReplaceAllString(escaped, "<code>$1</code>")) //nolint:gosec // It is escaped.
}

// sentence gives an error's text a capital letter and a full stop.
func sentence(text string) string {
	if text == "" {
		return ""
	}

	first, size := utf8.DecodeRuneInString(text)

	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}
