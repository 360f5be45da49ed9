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

// shortened matches an address that [abridged] has shortened.
var shortened = regexp.MustCompile(`\w{6}…\w{4}`)

// unbroken returns a text as HTML in which no shortened address is broken across lines.
func unbroken(text string) template.HTML {
	marked := shortened.ReplaceAllString(template.HTMLEscapeString(text), `<span class="unbroken">$0</span>`)

	return template.HTML(marked) //nolint:gosec // It is escaped.
}
