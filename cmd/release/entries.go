package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"time"
)

// archiveFile is a file or directory of a layer or an archive.
type archiveFile struct {
	name  string // without a leading slash; directories end in one
	mode  int64
	owner int
	data  []byte
}

func (e archiveFile) dir() bool { return e.name[len(e.name)-1] == '/' }

// readEntry reads a file from disk.
func readEntry(name string, mode int64, path string) (archiveFile, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return archiveFile{}, fmt.Errorf("packing %s: %w", name, err)
	}
	return archiveFile{name: name, mode: mode, data: b}, nil
}

// tarOf returns a tar archive of the entries in the given order, all with one date.
func tarOf(entries []archiveFile, date time.Time) ([]byte, error) {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, e := range entries {
		h := &tar.Header{Name: e.name, Mode: e.mode, Uid: e.owner, Gid: e.owner, Size: int64(len(e.data)), ModTime: date, Typeflag: tar.TypeReg}
		if e.dir() {
			h.Typeflag = tar.TypeDir
		}

		if err := w.WriteHeader(h); err != nil {
			return nil, fmt.Errorf("packing %s: %w", e.name, err)
		}

		if _, err := w.Write(e.data); err != nil {
			return nil, fmt.Errorf("packing %s: %w", e.name, err)
		}
	}

	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("packing: %w", err)
	}

	return b.Bytes(), nil
}

// tarball returns tarOf, compressed with gzip.
func tarball(entries []archiveFile, date time.Time) ([]byte, error) {
	plain, err := tarOf(entries, date)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := w.Write(plain); err != nil {
		return nil, fmt.Errorf("compressing: %w", err)
	}
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("compressing: %w", err)
	}
	return b.Bytes(), nil
}

// zipOf returns a zip archive, the only format that Windows opens by itself.
func zipOf(entries []archiveFile, date time.Time) ([]byte, error) {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, e := range entries {
		h := &zip.FileHeader{Name: e.name, Method: zip.Deflate, Modified: date}
		h.SetMode(os.FileMode(e.mode))
		f, err := w.CreateHeader(h)
		if err != nil {
			return nil, fmt.Errorf("packing %s: %w", e.name, err)
		}

		if _, err := f.Write(e.data); err != nil {
			return nil, fmt.Errorf("packing %s: %w", e.name, err)
		}
	}

	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("packing: %w", err)
	}

	return b.Bytes(), nil
}
