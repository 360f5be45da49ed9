package keys

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// CleanPassphrase returns a passphrase as its owner would type it: in UTF-8 with composed accents,
// without a byte order mark or blanks around it. Keys are sealed with the result, so it must never
// change for a given input. Bytes that are not text, or only blanks, are returned as they are.
func CleanPassphrase(raw string) string { return userfile.CleanPassphrase(raw) }

// spellings returns the texts with which a passphrase may have sealed a key. Release 5306189 used
// the bytes of a file up to the first 0x0A, and age itself uses what is typed.
func spellings(raw string) []string {
	list := []string{CleanPassphrase(raw), raw}
	if line, _, ok := strings.Cut(raw, "\n"); ok && line != "" {
		list = append(list, strings.TrimSuffix(line, "\r"))
	}
	return slices.Compact(list)
}

// The byte order marks of UTF-16.
const (
	littleEndian = "\xff\xfe"
	bigEndian    = "\xfe\xff"
)

// firstLine reads through the first line feed and no further, because a pipe may stay open. In
// UTF-16 the byte 0x0A can also be half of another character.
func firstLine(in *bufio.Reader) (line string, err error) {
	for halfOfAnother := true; halfOfAnother && err == nil; {
		var part string
		part, err = in.ReadString('\n')
		line += part

		switch {
		case strings.HasPrefix(line, littleEndian):
			next, _ := in.Peek(1) // The next read reports the error.
			halfOfAnother = len(line)%2 == 0 || len(next) > 0 && next[0] != 0
		case strings.HasPrefix(line, bigEndian):
			halfOfAnother = len(line)%2 == 1 || line[len(line)-2] != 0
		default:
			halfOfAnother = false
		}
	}
	return line, err
}

// PassphraseFile returns the bytes of the first line of a file, with any byte order mark and
// blanks. The functions that seal and open keys take it as it is; see CleanPassphrase. A file on
// disk must be private. A pipe, such as /dev/fd/3, is not checked.
func PassphraseFile(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", fmt.Errorf("the file with the passphrase: %w", err)
	}

	if info.Mode().IsRegular() {
		if err := private(path, 0o600); err != nil {
			return "", err
		}
	}

	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("the file with the passphrase: %w", err)
	}

	defer f.Close()
	line, err := firstLine(bufio.NewReader(io.LimitReader(f, maxPassphrase+1)))
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("reading %s: %w", path, err)
	}

	line = strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r")
	if line == "" || len(line) > maxPassphrase {
		return "", fmt.Errorf("%s: %w: its first line must have 1 to %d bytes", path, ErrPassphrase, maxPassphrase)
	}

	return line, nil
}
