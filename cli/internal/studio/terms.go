package studio

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A Source is an item's file as the build has read it, so that a game's server needs no reader of its own.
type Source struct {
	Key string `json:"key"`
	// File is the JSON file, or else the picture, as a path in the folder with slashes.
	File string `json:"file"`
	// Card has the published terms, and all other fields of the file, including those that a catalogue drops.
	Card map[string]json.RawMessage `json:"card"`
}

// addTerms puts the common terms before a card's own, and notes its source.
func (b *builder) addTerms(key, file string, card *catalogue.Card) error {
	if *b.Terms != "" && card.Terms != "" {
		card.Terms = " " + card.Terms
	}

	card.Terms = *b.Terms + card.Terms
	if n := utf8.RuneCountInString(card.Terms); n > catalogue.MaxTerms {
		return fmt.Errorf("with --terms, its terms have %d characters, at most %d are allowed", n, catalogue.MaxTerms)
	}

	fields, err := b.folder.readFields(file)
	if err != nil {
		return err
	}

	maps.DeleteFunc(fields, func(name string, _ json.RawMessage) bool {
		return strings.EqualFold(name, "name") || strings.EqualFold(name, "terms")
	})

	published := catalogue.Card{Name: card.Name, Terms: card.Terms}
	if err := json.Unmarshal(published.Encode(), &fields); err != nil {
		return err
	}

	b.sources = append(b.sources, Source{Key: key, File: file, Card: fields})

	return nil
}

// readFields returns the fields of a JSON file, and none for a picture.
func (f *folder) readFields(name string) (map[string]json.RawMessage, error) {
	if !strings.HasSuffix(fold(name), ".json") {
		return map[string]json.RawMessage{}, nil
	}

	file, err := f.read(name, maxDraftSize)
	if err != nil {
		return nil, err
	}

	text, err := userfile.Text(file)
	if err != nil {
		return nil, err
	}

	var fields map[string]json.RawMessage

	err = json.Unmarshal(text, &fields)

	return fields, err
}
