package main

import (
	"debug/buildinfo"
	"fmt"
	"maps"
	"slices"
)

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// releaseEntries returns the binary, at the root, and the files that accompany it, under docs.
func releaseEntries(b build, binary, docs string) ([]archiveFile, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return nil, fmt.Errorf("reading what %s was built from: %w", binary, err)
	}

	linked, err := modulesOf(info)
	if err != nil {
		return nil, err
	}

	bom, err := sbomOf(b, info, linked)
	if err != nil {
		return nil, err
	}

	program := "paradox"
	if slices.Contains(platformOf(info), "GOOS=windows") {
		program += ".exe"
	}

	exe, err := readEntry(program, 0o755, binary)
	if err != nil {
		return nil, err
	}

	licence, err := readEntry(docs+"LICENSE", 0o644, "LICENSE")
	if err != nil {
		return nil, err
	}

	texts, err := licenceTexts(linked)
	if err != nil {
		return nil, err
	}

	return []archiveFile{
		exe, licence,
		{name: docs + "THIRD-PARTY-LICENCES.txt", mode: 0o644, data: texts},
		{name: docs + "paradox.cdx.json", mode: 0o644, data: bom},
	}, nil
}
