// Package addressbook stores the names that the owner of a home gives to wallets.
package addressbook

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// File is the name of the book within a home.
const File = "contacts.json"

const (
	maxContacts = 10_000
	// maxName is the most bytes of a name, which is enough for that of a company.
	maxName = 100
	// maxFile holds that many contacts in UTF-16, which take 3.1 MB.
	maxFile = 4 << 20
	// alikeEnds is how many characters at both ends of a key people compare. Two keys do not agree in
	// that many by chance.
	alikeEnds = 4
)

// validName keeps names apart from flags and formulas, and free of characters that cannot be seen.
var validName = regexp.MustCompile(`^[\pL\pN][\pL\pM\pN\pP\pS ]*$`)

// keyLike matches a word that is as long as a key, and could be taken for one.
var keyLike = regexp.MustCompile(`[A-Za-z0-9]{32}`)

// isName reports whether a text can be the name of a contact.
func isName(text string) bool {
	return len(text) <= maxName && validName.MatchString(text) && !keyLike.MatchString(text)
}

// Plain returns the one spelling that is stored of a name: accents are composed, and words have one space
// between them.
func Plain(name string) string { return strings.Join(strings.Fields(norm.NFC.String(name)), " ") }

// A Book maps the names of contacts to their keys.
type Book map[string]intent.Key

// Read returns the book of a home, which is empty if the home has no file.
func Read(home string) (Book, error) {
	b, err := bounded.ReadFile(filepath.Join(home, File), maxFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, usererr.Input.Errorf("the contacts: %w", err)
	}
	return parse(b)
}

// parse decodes the file; nil stands for a file that does not exist.
func parse(b []byte) (Book, error) {
	book := Book{}
	if b == nil {
		return book, nil
	}
	if err := decode(b, &book); err != nil {
		return nil, usererr.Input.Errorf("%s in the home cannot be read: %w; "+
			"fix it, or move it away and add the contacts again", File, err)
	}
	return book, nil
}

// decode reads the text of a book. It refuses a name that is a key, because payments to that key
// would go to another.
func decode(b []byte, book *Book) error {
	if len(b) > maxFile {
		return userfile.TooLarge(maxFile)
	}
	limits := userfile.Limits{Depth: 1, Values: maxContacts, String: 1 << 10}
	if err := userfile.Unmarshal(userfile.StoredJSON(b), book, userfile.Options{Limits: limits}); err != nil {
		return err
	}

	for name, key := range *book {
		if other, err := intent.ParseKey(name); err == nil && other != key {
			return fmt.Errorf("the name %s is itself a key", name)
		}
	}
	return nil
}

// update applies change to the book of a home, and stores the result unless change fails.
func update(home string, change func(Book) error) error {
	if err := os.MkdirAll(home, 0o700); err != nil {
		return usererr.Input.Errorf("--home: %w", err)
	}
	return atomicfile.Update(filepath.Join(home, File), 0o600, func(old []byte) ([]byte, error) {
		book, err := parse(old)
		if err != nil {
			return nil, err
		}
		if err := change(book); err != nil {
			return nil, usererr.Input.Wrap(err)
		}

		text, err := json.MarshalIndent(book, "", "  ")
		if len(text) > maxFile {
			return nil, usererr.Input.Errorf("the contacts would be too large to be read; remove some")
		}
		return text, err
	})
}

// Add stores a contact. It refuses a name that stands for another key.
func Add(home, name string, key intent.Key) error {
	if name = Plain(name); !isName(name) {
		return usererr.Input.Errorf("%s is not a valid name; use up to %d bytes that begin with a letter or a digit, "+
			"and do not look like a key", userfile.Quote(name), maxName)
	}

	return update(home, func(book Book) error {
		if old, ok := book[name]; ok && old != key {
			return usererr.Remedy(fmt.Errorf("%s is %s already", name, old),
				"run `paradox contacts remove %s` first, or use another name", asArgument(name))
		}
		if len(book) >= maxContacts {
			return fmt.Errorf("there are %d contacts, which is the limit", maxContacts)
		}
		book[name] = key
		return nil
	})
}

// asArgument returns a name as it is typed in a shell.
func asArgument(name string) string {
	if strings.ContainsAny(name, " &'()") {
		return strconv.Quote(name)
	}
	return name
}

// Remove deletes a contact and returns its key.
func Remove(home, name string) (key intent.Key, err error) {
	err = update(home, func(book Book) error {
		if _, isExact := book[name]; !isExact {
			name = Plain(name)
		}
		var ok bool
		if key, ok = book[name]; !ok {
			return usererr.Advise(fmt.Errorf("no contact is called %q", name), usererr.Command("list them", "contacts"))
		}
		delete(book, name)
		return nil
	})
	return key, err
}

// Names returns the names of all contacts in alphabetical order.
func (b Book) Names() []string { return slices.Sorted(maps.Keys(b)) }

// Key returns the key of the contact with that name, or else parses text as a key.
func (b Book) Key(text string) (intent.Key, error) {
	if key, ok := b[text]; ok {
		return key, nil
	}
	key, err := intent.ParseKey(text)
	if err == nil {
		return key, nil
	}

	if key, ok := b[Plain(text)]; ok {
		return key, nil
	}
	if isName(text) && !userfile.MayBeSecret(text) {
		err = usererr.Remedy(fmt.Errorf("%s is neither a wallet's key nor a contact", text),
			"`paradox contacts add NAME KEY` adds one")
	}
	return key, usererr.Input.Wrap(err)
}

// Knows reports whether a text is a contact or a key.
func (b Book) Knows(text string) bool {
	_, err := b.Key(text)

	return err == nil
}

// Lacks reports whether a text is neither a contact nor a key, not even a damaged one.
func (b Book) Lacks(text string) bool {
	_, err := b.Key(text)

	return err != nil && text != "" && !keyLike.MatchString(text) && !userfile.MayBeSecret(text)
}

// Payee is [Book.Key] for a recipient. It refuses a key that only looks like a contact's: a thief
// sends a small payment from such a key, and hopes that the victim copies it from the history.
func (b Book) Payee(text string) (intent.Key, error) {
	key, err := b.Key(text)
	if _, isContact := b[text]; err != nil || isContact || b.Name(key) != "" {
		return key, err
	}

	return key, b.Lookalikes().Check(key)
}

// Lookalikes has the contacts by the characters at both ends of their keys, for checking many keys.
type Lookalikes struct {
	book   Book
	byEnds map[string][]string
}

// Lookalikes returns the index of a book.
func (b Book) Lookalikes() Lookalikes {
	l := Lookalikes{book: b, byEnds: map[string][]string{}}
	for _, name := range b.Names() {
		ends := endsOf(b[name])
		l.byEnds[ends] = append(l.byEnds[ends], name)
	}
	return l
}

// Check returns an error if a key begins and ends like a contact's, and is not a contact's.
func (l Lookalikes) Check(key intent.Key) error {
	names := l.byEnds[endsOf(key)]
	if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return l.book[name] == key }) {
		return nil
	}
	return usererr.Remedy(usererr.Input.Errorf("%s looks like %s, whose key is %s", key, names[0], l.book[names[0]]),
		"if both are right, add this one too with `paradox contacts add NAME %s`", key)
}

// endsOf returns the characters of a key that people compare.
func endsOf(key intent.Key) string {
	text := key.String()
	return text[:alikeEnds] + text[len(text)-alikeEnds:]
}

// Item replaces a contact's name in ISSUER/NAME by its key. Any other text stays as it is.
func (b Book) Item(text string) string {
	for at, c := range text { // A contact's name may have a slash too.
		if key, ok := b[text[:at]]; ok && c == '/' {
			return key.String() + text[at:]
		}
	}
	return text
}

// Name returns the alphabetically first name of a key, or "" if it has none.
func (b Book) Name(key intent.Key) (first string) {
	for name, other := range b {
		if other == key && (first == "" || name < first) {
			first = name
		}
	}
	return first
}

// Label returns a key after its contact's name, or "" if key is nil.
func (b Book) Label(key *intent.Key) string {
	if key == nil {
		return ""
	}
	return strings.TrimSpace(b.Name(*key) + " " + key.String())
}
