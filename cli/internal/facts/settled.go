package facts

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// settledDir is the outbox's directory of settled references (docs/spec/wishes.md).
	settledDir = "settled"
	// minIndexed is the number of settled payments below which reading them all takes only milliseconds.
	minIndexed = 256
	// buckets is the number of files of an index. Each has a few hundred of 100,000 payments.
	buckets = 256
	// sealAge puts a seal further into the past than any clock of a file system is off.
	sealAge = 48 * time.Hour
)

// A settledIndex has copies of an outbox's settled payments, in buckets by payee and by memo. It is a cache.
//
// Payouts and programs settle payments without it. So it seals their directory with a modification time in the past,
// which any change there replaces, and counts only while that seal is unbroken.
type settledIndex struct {
	// Seal is that time, in Unix nanoseconds.
	Seal int64
	// Sums are the checksums of the buckets, which are therefore written without waiting for the disk.
	Sums [buckets]uint32

	outbox string
}

// openIndex returns the index of an outbox, or nil if it is missing or outdated.
func openIndex(outbox string) *settledIndex {
	x := &settledIndex{outbox: outbox}
	if _, isRead := readHashed(x.path("seal"), x); !isRead || x.Seal != x.modified() {
		return nil
	}

	return x
}

func (x *settledIndex) path(name any) string {
	return filepath.Join(x.outbox, cacheDir, "own", fmt.Sprint(name))
}

// modified returns the modification time of the settled references' directory, or -1.
func (x *settledIndex) modified() int64 {
	info, err := os.Stat(filepath.Join(x.outbox, settledDir))
	if err != nil {
		return -1
	}

	return info.ModTime().UnixNano()
}

func bucketOf(key []byte) uint32 { return crc32.ChecksumIEEE(key) % buckets }

// bucket returns the payments that may have a payee or a memo, and reports whether their file is intact.
func (x *settledIndex) bucket(key []byte) (list []*intent.Signed, isIntact bool) {
	text, _ := os.ReadFile(x.path(bucketOf(key))) // An empty bucket has no file.
	if crc32.ChecksumIEEE(text) != x.Sums[bucketOf(key)] {
		return nil, false
	}

	for line := range bytes.Lines(text) {
		wire, _ := base64.StdEncoding.AppendDecode(nil, line) // A part of an intent does not decode.

		s, err := intent.Decode(wire)
		if err != nil {
			return nil, false
		}

		list = append(list, s)
	}

	return list, true
}

// add stores the payments among some intents, and seals the index.
func (x *settledIndex) add(list ...*intent.Signed) error {
	added := map[uint32][]byte{}

	for _, s := range list {
		if s.Kind != intent.Pay {
			continue
		}

		line := base64.StdEncoding.EncodeToString(s.Encode()) + "\n"

		for _, key := range [][]byte{s.To[:], []byte(s.Memo)} {
			if len(key) > 0 {
				added[bucketOf(key)] = append(added[bucketOf(key)], line...)
			}
		}
	}

	for bucket, lines := range added {
		if err := appendTo(x.path(bucket), lines); err != nil {
			return err
		}

		x.Sums[bucket] = crc32.Update(x.Sums[bucket], crc32.IEEETable, lines)
	}

	return x.seal()
}

// seal first checks that a new file breaks a seal, which it does not on FAT or in an object store.
func (x *settledIndex) seal() error {
	dir := filepath.Join(x.outbox, settledDir)
	probe := filepath.Join(dir, "probe")
	past := time.Now().Add(-sealAge)

	if err := os.Chtimes(dir, past, past); err != nil {
		return err
	}

	x.Seal = x.modified()

	if err := errors.Join(appendTo(probe, nil), os.Remove(probe)); err != nil || x.modified() == x.Seal {
		return errors.Join(err, errors.ErrUnsupported)
	}

	if err := os.Chtimes(dir, past, past); err != nil {
		return err
	}

	_, err := writeHashed(x.path("seal"), x)

	return err
}

func appendTo(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}

	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}

	_, err = file.Write(text)

	return errors.Join(err, file.Close())
}

// Settle calls mark, which makes the outbox remember an intent as settled, and keeps the index of such payments
// current. The caller holds the outbox.
func (s Sources) Settle(signed *intent.Signed, mark func() error) error {
	x := openIndex(s.Dir)

	err := mark()
	if err == nil && x != nil {
		_ = x.add(signed) // Without a new seal, the next reading builds the index again.
	}

	return err
}

// eachOwn visits the intents of the outbox. For a single payee, it can leave out the settled payments to others.
func (f *Facts) eachOwn(visit func(s *intent.Signed, settled bool)) error {
	if f.payee == nil {
		return f.outbox.Each(visit)
	}

	return f.eachWith(f.payee[:], visit)
}

// eachWith visits at least the unsettled intents, and the settled payments with a payee or a memo.
func (f *Facts) eachWith(key []byte, visit func(s *intent.Signed, settled bool)) error {
	if x := openIndex(f.Dir); x != nil {
		if list, isIntact := x.bucket(key); isIntact {
			err := f.outbox.EachUnsettled(func(s *intent.Signed) { visit(s, false) })

			for _, s := range list {
				visit(s, true)
			}

			return err
		}
	}

	var list []*intent.Signed

	err := f.outbox.Each(func(s *intent.Signed, settled bool) {
		visit(s, settled)

		if settled {
			list = append(list, s)
		}
	})

	x := &settledIndex{outbox: f.Dir}
	if err == nil && len(list) >= minIndexed && os.RemoveAll(x.path("")) == nil {
		_ = x.add(list...) // The next reading tries again.
	}

	return err
}

// addLeftOut adds a settled payment that eachOwn has not visited.
func (f *Facts) addLeftOut(s *intent.Signed, settled bool) {
	if settled && f.own[f.paymentOf(s).ID] == nil {
		f.Add(s, true, "")
	}
}
