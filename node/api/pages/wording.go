package pages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// A wording has the patterns of sentences by their names. web/wording.js describes their form.
type wording map[string]string

var (
	optionalPart = regexp.MustCompile(`\[[^\]]*\]`)
	valueName    = regexp.MustCompile(`\{(\w+)\}`)
	verbForms    = regexp.MustCompile(`\{(\w+)\|(\w+)\}`)
)

// readWording reads the patterns from the wallet page's script.
func readWording(files fs.FS) (wording, error) {
	script, err := fs.ReadFile(files, "web/wording.js")
	if err != nil {
		return nil, err
	}

	var w wording

	_, object, _ := bytes.Cut(script, []byte("const wording = "))
	if err := json.NewDecoder(bytes.NewReader(object)).Decode(&w); err != nil {
		return nil, fmt.Errorf("reading web/wording.js: %w", err)
	}

	return w, nil
}

// A phrase is a part of a sentence: a text, a wallet or an item. The template "phrases" draws a list of them.
type phrase struct {
	Text  string
	Key   *intent.Key
	Label *label
}

// phraseValues are the values of a sentence by their names.
type phraseValues map[string][]phrase

// textPhrase returns a text as a value, which is missing if the text is empty.
func textPhrase(text string) []phrase {
	if text == "" {
		return nil
	}

	return []phrase{{Text: text}}
}

// walletPhrase returns a wallet as a value, which is missing if the key is nil.
func walletPhrase(key *intent.Key) []phrase {
	if key == nil {
		return nil
	}

	return []phrase{{Key: key}}
}

// inTense chooses the form of a pattern's verbs.
func inTense(pattern string, isDone bool) string {
	if isDone {
		return verbForms.ReplaceAllString(pattern, "$2")
	}

	return verbForms.ReplaceAllString(pattern, "$1")
}

// fill returns the sentence of a name. It begins with the text that has its verb.
func (w wording) fill(name string, values phraseValues, isDone bool) []phrase {
	pattern, ok := w[name]
	if !ok {
		pattern = w["unknown"]
	}

	pattern = optionalPart.ReplaceAllStringFunc(pattern, func(part string) string {
		if len(values[valueName.FindStringSubmatch(part)[1]]) == 0 {
			return ""
		}

		return strings.Trim(part, "[]")
	})

	pattern = inTense(pattern, isDone)
	names := valueName.FindAllStringSubmatch(pattern, -1)

	var out []phrase

	for k, text := range valueName.Split(pattern, -1) {
		out = append(out, textPhrase(text)...)
		if k < len(names) {
			out = append(out, values[names[k][1]]...)
		}
	}

	return out
}
