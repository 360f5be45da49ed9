package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode"
)

// A mutant is one check of the program removed or weakened.
type mutant struct {
	file     string // from the program's folder
	line     int
	from, to int // of the text that changes
	old, new string
	code     string // the refusal that follows, as package vault names it; "" if none does
}

func (m mutant) String() string { return fmt.Sprintf("%s:%d: %s", m.file, m.line, m.change()) }

func (m mutant) change() string { return strings.Join(strings.Fields(m.old), " ") + " => " + m.new }

// A rule finds checks in source text. Its first group is what changes.
type rule struct {
	pattern *regexp.Regexp
	change  func(text string) []edit
}

// An edit replaces part of a check.
type edit struct {
	from, to int
	new      string
}

// rules cover the forms that a check has in the program: a condition before a refusal or before the end of a search, one that decides between true
// and false, a value that is none of those known, arithmetic that may overflow, and calls of functions that only check.
func rules() []rule {
	return []rule{
		{regexp.MustCompile(`if ([^{}]*?) \{\s*return (?:Err\(fault::|false)`), operands("||", "false")},
		{regexp.MustCompile(`if ([^{}]*?) \{\s*(?:[^{}]*;\s*)?return Ok\(`), operands("&&", "true")},
		{regexp.MustCompile(`match ([^{}]*?) \{\s*true => `), operands("&&", "true")},
		{regexp.MustCompile(`_ => (return Err\(fault::\w+\)),`), instead("1")},
		{regexp.MustCompile(`if (\(1\.\.=[^=]*?\)) =>`), operands("&&", "true")},
		{regexp.MustCompile(`\n    ([^;{}\n]* && [^;{}\n]*)\n\}`), operands("&&", "true")},
		{regexp.MustCompile(`(\.checked_(?:add|sub)\([^()]*(?:\(\))?\)\.ok_or\(fault::\w+\)\?)`), unchecked},
		{regexp.MustCompile(`(?m)^\s+((?:\w+(?:::|\.))?check\w*\([^;]*\)\?;)`), instead("")},
		{regexp.MustCompile(`if ((?:\w+::)?can_\w+\([^()]*\)) =>`), instead("true", "false")},
		{regexp.MustCompile(`(?m)\.is_err\(\) \|\| (.* >= \w+)$`), operands("&&", "true")},
		{regexp.MustCompile(`let of_\w+ = ([^;]*);`), operands("&&", "true")},
		{regexp.MustCompile(`\.max\((LEAST_\w+)\)`), instead("1")},
		{regexp.MustCompile(`[\[ ](WRITES|SIGNS)[,\]]`), instead("crate::account::READS")},
		{regexp.MustCompile(`[\[ ](SIGNS_WRITES)[,\]]`), instead("crate::account::SIGNS", "crate::account::WRITES")},
	}
}

// instead puts each of these in the place of the whole.
func instead(news ...string) func(string) []edit {
	return func(text string) (out []edit) {
		for _, n := range news {
			out = append(out, edit{0, len(text), n})
		}
		return out
	}
}

// operands replaces each part of a condition by what makes it no check, and weakens each comparison by one.
func operands(operator, neutral string) func(string) []edit {
	weaker := map[string]string{" < ": " <= ", " > ": " >= ", " <= ": " < ", " >= ": " > "}
	return func(text string) (out []edit) {
		at := 0
		for _, part := range strings.Split(text, operator) {
			out = append(out, edit{at, at + len(part), " " + neutral + " "})
			for old, new := range weaker {
				if i := strings.Index(part, old); i >= 0 {
					out = append(out, edit{at + i, at + i + len(old), new})
				}
			}
			at += len(part) + len(operator)
		}
		return out
	}
}

func unchecked(text string) []edit {
	plain := strings.Replace(text[:strings.Index(text, ".ok_or")], "checked", "wrapping", 1)
	return []edit{{0, len(text), plain}}
}

// find lists the mutants of the program's crates.
func find(dir string, crates ...string) (out []mutant, err error) {
	for _, crate := range crates {
		files, err := filepath.Glob(filepath.Join(dir, crate, "src", "*.rs"))
		if err != nil {
			return nil, err
		}

		for _, file := range files {
			raw, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			text, _, _ := strings.Cut(string(raw), "#[cfg(test)]")
			name, err := filepath.Rel(dir, file)
			if err != nil {
				return nil, err
			}
			out = append(out, inText(name, text)...)
		}
	}
	return out, nil
}

func inText(file, text string) (out []mutant) {
	for _, r := range append(rules(), rule{then, operands("&&", "true")}) {
		for _, at := range r.pattern.FindAllStringSubmatchIndex(text, -1) {
			begin, end := at[2], at[3]
			if r.pattern == then {
				begin, end = inner(text, receiver(text, begin), begin)
			}
			if strings.HasPrefix(text[1+strings.LastIndex(text[:begin], "\n"):], "use ") || strings.Contains(text[begin:end], ").then") {
				continue
			}

			for _, e := range r.change(text[begin:end]) {
				from, to := begin+e.from, begin+e.to
				line := 1 + strings.Count(text[:from], "\n")
				m := mutant{file: file, line: line, from: from, to: to, old: text[from:to], new: strings.TrimSpace(e.new)}
				m.code = refusal(m, text[from:])
				out = append(out, m)
			}
		}
	}
	return out
}

// then is called on a condition, which ends where its group begins.
var then = regexp.MustCompile(`\)()\.then`)

// receiver returns where the expression begins that ends at a place.
func receiver(text string, end int) int {
	depth := 0
	for end > 0 {
		c := text[end-1]
		if depth == 0 && !strings.ContainsRune(").:_", rune(c)) && !unicode.IsLetter(rune(c)) {
			break
		}
		switch c {
		case ')':
			depth++
		case '(':
			depth--
		}
		end--
	}
	return end
}

// inner leaves out the parentheses that are around all of an expression.
func inner(text string, from, to int) (int, int) {
	depth := 0
	for i, c := range text[from:to] {
		switch c {
		case '(':
			depth++
		case ')':
			depth--
		}
		if depth == 0 && from+i < to-1 {
			return from, to
		}
	}
	return from + 1, to - 1
}

var fault = regexp.MustCompile(`^[^}]*?fault::([A-Z_]+)`)

// refusal returns the name in package vault of the error that the mutated check gives: the first code before the next closing brace, and for an
// access that is no longer asked for its own.
func refusal(m mutant, text string) (code string) {
	switch {
	case strings.HasSuffix(m.old, "WRITES") && !strings.HasSuffix(m.new, "WRITES"):
		return "NotWritable"
	case strings.HasPrefix(m.old, "SIGNS"):
		return "MissingSigner"
	}

	found := fault.FindStringSubmatch(text)
	if found == nil {
		return ""
	}
	for _, word := range strings.Split(found[1], "_") {
		code += word[:1] + strings.ToLower(word[1:])
	}
	return code
}
