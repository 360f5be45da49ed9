package studio

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/phantom-paradox/paradox/internal/catalogue"
)

// collectionKey is the key of the draft of the studio's own card. No item has it.
const collectionKey = ""

// A role is what a build does with an entry of the folder.
type role int

const (
	// otherFile is left out with a warning.
	otherFile role = iota
	// clutter is left out silently: what file managers add, and the list of all cards that generators write.
	clutter
	cardFile
	pictureFile
	// foreignPicture is in a format that cannot be converted. It is an error unless its item has another file.
	foreignPicture
)

func roleOf(e fs.DirEntry) role {
	name := fold(e.Name())

	switch {
	case name[0] == '.', slices.Contains([]string{"thumbs.db", "desktop.ini", "__macosx", "_metadata.json"}, name):
		return clutter
	case e.IsDir():
		return otherFile
	case path.Ext(name) == ".json":
		return cardFile
	case isPicture(name):
		return pictureFile
	case slices.Contains([]string{".svg", ".avif", ".heic", ".bmp", ".tif", ".tiff", ".tga"}, path.Ext(name)):
		return foreignPicture
	}

	return otherFile
}

func isPicture(name string) bool {
	return slices.Contains([]string{".png", ".jpg", ".jpeg", ".jfif", ".gif", ".webp"}, path.Ext(fold(name)))
}

func stem(name string) string {
	return strings.TrimSpace(strings.TrimSuffix(path.Base(name), path.Ext(name)))
}

// fold returns a name as the file systems of macOS compare it.
func fold(name string) string { return strings.ToLower(norm.NFC.String(name)) }

func isCollection(name string) bool { return fold(stem(name)) == "collection" }

// titleOf returns the name on the card of a picture that has no JSON file. A logo gives none.
func titleOf(name string) string {
	if isCollection(name) {
		return ""
	}

	return norm.NFC.String(cmp.Or(strings.TrimRight(stem(name), "- "), stem(name)))
}

// keyOf returns the key that a file describes. A stem that is a valid item name stays as it is, since names are
// case-sensitive. Any other becomes a slug.
func keyOf(name, prefix string) (string, error) {
	if isCollection(name) {
		return collectionKey, nil
	}

	key := stem(name)
	if catalogue.CheckKey(key) != nil {
		key = cmp.Or(slug(key), key)
	}

	if err := cmp.Or(catalogue.CheckKey(key), catalogue.CheckKey(prefix+key)); err != nil {
		return "", fmt.Errorf(`%w; rename the file, and put what players see into the "name" of a JSON file`, err)
	}

	return prefix + key, nil
}

// slug turns "King's Épée (2)" into "kings-epee-2". It keeps a final hyphen, and letters of other scripts.
func slug(title string) string {
	words := strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Mn, r), r == '\'', r == '’':
			return -1
		case unicode.IsLetter(r), unicode.IsDigit(r), r == '_', r == '.':
			return unicode.ToLower(r)
		}

		return ' '
	}, norm.NFD.String(title)))

	if strings.HasSuffix(title, "-") {
		words = append(words, "")
	}

	return strings.Join(words, "-")
}
