package studio

import (
	"io/fs"
	"path"
	"slices"
)

// A layout describes the top level of a folder.
type layout struct {
	entries []fs.DirEntry
	// cardDir and pictureDir are the subfolders in which a generator keeps the two kinds of file, or empty.
	// HashLips writes json and images.
	cardDir, pictureDir string
}

func readLayout(folder fs.FS) (layout, error) {
	entries, err := fs.ReadDir(folder, ".")

	return layout{
		entries:    entries,
		cardDir:    firstDir(entries, "json", "metadata"),
		pictureDir: firstDir(entries, "images", "assets", "media"),
	}, err
}

// firstDir returns the first of some names that a subfolder has, as it is spelled there, or "".
func firstDir(entries []fs.DirEntry, names ...string) string {
	for _, name := range names {
		if at := slices.IndexFunc(entries, func(e fs.DirEntry) bool { return e.IsDir() && fold(e.Name()) == name }); at >= 0 {
			return entries[at].Name()
		}
	}

	return ""
}

// topFiles returns the names of the top level.
func (l layout) topFiles() map[role][]string {
	names := map[role][]string{}
	for _, e := range l.entries {
		names[roleOf(e)] = append(names[roleOf(e)], e.Name())
	}

	return names
}

// generatedFiles returns the paths in cardDir and pictureDir. Of the top level, only the studio's own card counts.
func (l layout) generatedFiles(folder fs.FS) (map[role][]string, error) {
	names := map[role][]string{}

	for _, top := range l.entries {
		switch name := top.Name(); {
		case name == l.cardDir, name == l.pictureDir:
			entries, err := fs.ReadDir(folder, name)
			if err != nil {
				return nil, err
			}

			for _, e := range entries {
				names[roleOf(e)] = append(names[roleOf(e)], path.Join(name, e.Name()))
			}
		case isCollection(name), roleOf(top) == clutter:
			names[roleOf(top)] = append(names[roleOf(top)], name)
		default:
			names[otherFile] = append(names[otherFile], name)
		}
	}

	return names, nil
}
