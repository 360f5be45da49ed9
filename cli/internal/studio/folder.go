package studio

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"image"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// maxDraftSize bounds a Metaplex file, including the fields that a card drops.
const maxDraftSize = 1 << 20

// A draft is a card whose picture is still a file of the folder.
type draft struct {
	key     string
	file    string
	card    *catalogue.Card
	picture string // picture is a path with slashes, or empty.
}

// A folder is a studio's source folder. Its root keeps paths and symbolic links from leaving it.
type folder struct {
	root   *os.Root
	prefix string
	layout layout

	pictures map[string][]string // pictures has the paths of the listed pictures, by their folded stems.
	used     map[string]bool     // used has the files that a card refers to, and their top folders.
	claimed  map[string]string   // claimed has the file that describes each key.

	drafts  []draft
	faults  []error
	skipped []string
	// misnamed has the cards that got the picture of their own name, although their image names another.
	misnamed []string
}

// readFolder finds the cards of a folder. The faults of single files are in the result.
func readFolder(root *os.Root, prefix string) (*folder, error) {
	l, err := readLayout(root.FS())
	if err != nil {
		return nil, err
	}

	f := newFolder(root, prefix, l, l.topFiles())
	if f.countItems() == 0 && l.cardDir != "" {
		names, err := l.generatedFiles(root.FS())
		if err != nil {
			return nil, err
		}

		f = newFolder(root, prefix, l, names)
	}

	switch items := f.countItems(); {
	case items > catalogue.MaxKeys:
		return nil, fmt.Errorf("%s has %d cards, at most %d are allowed; one file such as cup-.png describes every "+
			"item whose name begins with cup-", root.Name(), items, catalogue.MaxKeys)
	case items == 0 && len(f.faults) == 0:
		return nil, fmt.Errorf("%s has no picture or JSON file of an item; of the folders inside it, only a "+
			"generator's json and images are searched", root.Name())
	}

	return f, nil
}

func newFolder(root *os.Root, prefix string, l layout, names map[role][]string) *folder {
	f := &folder{
		root: root, prefix: prefix, layout: l,
		pictures: map[string][]string{}, used: map[string]bool{}, claimed: map[string]string{},
	}
	f.addAll(names)

	return f
}

// countItems returns the number of drafts besides the studio's own.
func (f *folder) countItems() int { return len(f.drafts) - 1 }

func (f *folder) addAll(names map[role][]string) {
	for _, name := range names[pictureFile] {
		f.pictures[fold(stem(name))] = append(f.pictures[fold(stem(name))], name)
	}

	described := map[string]bool{}

	for _, name := range names[cardFile] {
		described[fold(stem(name))] = true

		f.add(name, f.readDraft)
	}

	for _, name := range slices.Concat(names[pictureFile], names[foreignPicture]) {
		isSpare := described[fold(stem(name))] || (!isPicture(name) && f.pictures[fold(stem(name))] != nil)

		if isSpare {
			f.skip(name)
		} else if !f.used[name] {
			f.add(name, draftOfPicture)
		}
	}

	for _, name := range names[otherFile] {
		f.skip(name)
	}

	if f.claimed[collectionKey] == "" {
		f.drafts = append(f.drafts, draft{key: collectionKey, card: new(catalogue.Card)})
	}
}

func (f *folder) skip(name string) {
	if !f.used[name] {
		f.skipped = append(f.skipped, name)
	}
}

// add adds the draft of a file, or its fault.
func (f *folder) add(name string, read func(name string) (draft, error)) {
	d, err := read(name)
	if err == nil {
		d.key, err = keyOf(name, f.prefix)
	}
	if err == nil && f.claimed[d.key] != "" {
		err = fmt.Errorf("it describes the same item as %s; remove or rename one of them", f.claimed[d.key])
	}

	if err != nil {
		f.faults = append(f.faults, f.fault(name, err))

		return
	}

	f.claimed[d.key] = name
	f.drafts = append(f.drafts, d)
}

func draftOfPicture(name string) (draft, error) {
	return draft{file: name, card: &catalogue.Card{Name: titleOf(name)}, picture: name}, nil
}

func (f *folder) readDraft(name string) (draft, error) {
	file, err := f.read(name, maxDraftSize)
	if err != nil {
		return draft{}, err
	}

	card, named, err := catalogue.ParseDraft(file)
	if err != nil {
		return draft{}, err
	}

	picture, err := f.findPicture(name, strings.TrimSpace(named))
	top, _, _ := strings.Cut(picture, "/")
	f.used[top] = true
	f.used[picture] = true

	return draft{file: name, card: card, picture: picture}, err
}

// findPicture returns the file that a card's image means, or "" if the card has no picture.
//
// Metaplex's Sugar pairs 0.json with 0.png whatever the image says (get_asset_pairs in its src/upload/assets.rs).
// So an image that names no picture of the folder is an error only if the card has no such partner.
func (f *folder) findPicture(card, named string) (string, error) {
	partners := f.pictures[fold(stem(card))]

	for _, candidate := range f.candidates(card, named, partners) {
		if found := f.resolve(candidate); found != "" && (len(partners) == 0 || f.holdsPicture(found)) {
			return found, nil
		}
	}

	switch {
	case len(partners) == 1:
		if namesFile(named) && fold(stem(pathOf(named))) != fold(stem(card)) {
			f.misnamed = append(f.misnamed, card)
		}

		return partners[0], nil
	case len(partners) > 1:
		return "", fmt.Errorf("its picture can be %s; name one as its image", strings.Join(partners, " or "))
	case named == "":
		return "", nil
	}

	return "", f.missingPicture(card, named)
}

// candidates returns the paths in the folder that a card's image can mean, the most literal first.
func (f *folder) candidates(card, named string, partners []string) (paths []string) {
	name := pathOf(named)
	if named != "" && !isAddress(named) {
		paths = append(paths, name)
	}
	if namesFile(named) && !path.IsAbs(name) {
		paths = append(paths, path.Join(path.Dir(card), name))
	}

	// A partner beats an address or a placeholder, which is often the same in all cards.
	if f.layout.pictureDir != "" && isPicture(name) && (namesFile(named) || len(partners) != 1) {
		paths = append(paths, path.Join(f.layout.pictureDir, path.Base(name)))
	}

	return slices.DeleteFunc(paths, func(p string) bool { return !filepath.IsLocal(p) })
}

func pathOf(named string) string { return path.Clean(strings.ReplaceAll(named, `\`, "/")) }

func isAddress(named string) bool {
	return strings.Contains(named, "://") || strings.HasPrefix(named, "data:")
}

// namesFile reports whether a card's image is a path other than Metaplex's placeholder, image.png.
func namesFile(named string) bool {
	return named != "" && !isAddress(named) && fold(stem(pathOf(named))) != "image"
}

// missingPicture returns the error of a card whose image is not in the folder.
func (f *folder) missingPicture(card, named string) error {
	partner := stem(card) + ".png"
	if path.Dir(card) != "." {
		partner = path.Join(cmp.Or(f.layout.pictureDir, "images"), partner)
	}

	switch {
	case fold(filepath.Base(f.root.Name())) == "json":
		return fmt.Errorf("image is %.100q, which is not in the folder; build the one that has json and images", named)
	case !namesFile(named):
		return fmt.Errorf("image is %.100q, which is not in the folder; save the picture as %s", named, partner)
	case !filepath.IsLocal(pathOf(named)):
		return fmt.Errorf("image is %.100q, which is outside the folder; copy the picture into it", named)
	}

	return fmt.Errorf("image is %.100q, and the folder has no such file", named)
}

// holdsPicture reports whether a file is a picture by its name or its content. An image can also name a video.
func (f *folder) holdsPicture(name string) bool {
	if isPicture(name) {
		return true
	}

	file, err := f.read(name, maxSourceSize)
	if err == nil {
		_, _, err = image.DecodeConfig(bytes.NewReader(file))
	}

	return err == nil
}

// resolve returns a path as the folder spells it, or "". A folder from macOS or Windows can differ from its cards in
// case and in the form of accents, and some tools write a space as %20.
func (f *folder) resolve(name string) string {
	unescaped, _ := url.PathUnescape(name)
	isMeant := func(file string) bool { return fold(file) == fold(name) || fold(file) == fold(unescaped) }

	// The listing comes first, because a file system that ignores case would not reveal the spelling.
	listed := slices.Concat(f.pictures[fold(stem(name))], f.pictures[fold(stem(unescaped))])
	if at := slices.IndexFunc(listed, isMeant); at >= 0 && !slices.Contains(listed, name) {
		return listed[at]
	}
	if _, err := f.root.Lstat(name); err == nil {
		return name
	}
	if path.Dir(name) == "." {
		return ""
	}

	entries, _ := fs.ReadDir(f.root.FS(), path.Dir(name)) // A folder that cannot be read has no match.
	for _, e := range entries {
		if file := path.Join(path.Dir(name), e.Name()); isMeant(file) {
			return file
		}
	}

	return ""
}

func (f *folder) read(name string, limit int64) ([]byte, error) {
	info, err := f.root.Stat(name)
	if err != nil {
		if _, lookErr := f.root.Readlink(name); lookErr == nil {
			err = errors.New("it is a link that is broken or leaves the folder; copy the file instead")
		}

		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("it is not a regular file")
	}

	file, err := f.root.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	return bounded.ReadAll(file, limit)
}

// warnings names the files that were left out or not taken at their word.
func (f *folder) warnings() []string {
	warnings := []string{}

	for _, name := range f.skipped[:min(len(f.skipped), maxFaults)] {
		reason := "it is not a card, and no card uses it"
		if name == f.layout.cardDir {
			reason += "; to build it, move the items beside it away, such as a generator's preview.png"
		}

		warnings = append(warnings, f.path(name)+" is left out: "+reason)
	}

	for _, name := range f.misnamed[:min(len(f.misnamed), maxFaults)] {
		warnings = append(warnings, f.path(name)+" gets the picture of its own name: its image names none in the folder")
	}

	return warnings
}

func (f *folder) path(name string) string { return filepath.Join(f.root.Name(), name) }

func (f *folder) fault(name string, err error) error {
	return usererr.Input.Errorf("%s: %w", f.path(name), err)
}
