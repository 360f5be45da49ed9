package catalogue

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"unicode/utf8"

	"github.com/ipfs/go-cid"
	"github.com/multiformats/go-multihash"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

const (
	// MaxPictureSize bounds a picture's bytes, so that a page of 50 still loads on a phone.
	MaxPictureSize = 256 << 10
	// MaxPictureSide bounds its width and height. A small file can unpack to a gigabyte of pixels in a browser.
	MaxPictureSide = 512
	// maxSpriteSide is the longest side of a picture that counts as pixel art. Sprites are rarely larger.
	maxSpriteSide = 128
	// maxDepth bounds the nesting of JSON. Metaplex's deepest field is at level 4.
	maxDepth = 16
)

// The media types of a catalogue's files.
const (
	TypeJSON = "application/json"
	TypePNG  = "image/png"
	TypeJPEG = "image/jpeg"
)

// A CID is the SHA-256 hash of a file. Its text has the form of an intent's id.
type CID [sha256.Size]byte

// CIDOf returns the CID of a file.
func CIDOf(file []byte) CID { return sha256.Sum256(file) }

// ParseCID reads the text that String returns, and no other text of the same CID.
func ParseCID(text string) (CID, error) {
	const length = 59

	var c CID

	if len(text) == length {
		if parsed, err := cid.Decode(text); err == nil && parsed.ByteLen() >= len(c) {
			copy(c[:], parsed.Bytes()[parsed.ByteLen()-len(c):])
		}
	}

	if c.String() != text {
		return CID{}, fmt.Errorf("%s is not a CID of raw bytes, which begins with bafkrei", userfile.Quote(text))
	}

	return c, nil
}

// String returns the CID in base32.
func (c CID) String() string {
	return cid.NewCidV1(cid.Raw, append([]byte{multihash.SHA2_256, sha256.Size}, c[:]...)).String()
}

// MarshalText implements encoding.TextMarshaler.
func (c CID) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (c *CID) UnmarshalText(text []byte) (err error) {
	*c, err = ParseCID(string(text))

	return err
}

// PictureType checks a picture against the bounds, and returns its media type. It decodes no pixels.
func PictureType(file []byte) (string, error) {
	if len(file) > MaxPictureSize {
		return "", tooLarge(MaxPictureSize)
	}

	mediaType := TypePNG

	header, err := png.DecodeConfig(bytes.NewReader(file))
	if err != nil {
		mediaType = TypeJPEG
		header, err = jpeg.DecodeConfig(bytes.NewReader(file))
	}

	if err != nil {
		return "", errors.New("it is neither a PNG nor a JPEG")
	}
	if min(header.Width, header.Height) < 1 || max(header.Width, header.Height) > MaxPictureSide {
		return "", fmt.Errorf("it has %d by %d pixels; a side must have 1 to %d", header.Width, header.Height, MaxPictureSide)
	}

	return mediaType, nil
}

// isSprite reports whether a picture is so small that it should be enlarged without smoothing.
func isSprite(file []byte) bool {
	header, _, err := image.DecodeConfig(bytes.NewReader(file))

	return err == nil && max(header.Width, header.Height) <= maxSpriteSide
}

func tooLarge(limit int) error { return fmt.Errorf("it is larger than the limit of %d KiB", limit>>10) }

// optionsFor returns how a file is parsed: a repeated name is refused, and an unknown one is skipped.
func optionsFor(file []byte) userfile.Options {
	return userfile.Options{Limits: userfile.Limits{Depth: maxDepth, Values: len(file), String: len(file)}, Lenient: true}
}

// decode reads a published file of at most limit bytes, which every JSON parser must read alike.
func decode(file []byte, limit int, v any) error {
	if len(file) > limit {
		return tooLarge(limit)
	}
	if err := userfile.Unmarshal(file, v, optionsFor(file)); err != nil {
		return err
	}
	if !utf8.Valid(file) || !json.Valid(file) {
		return errors.New("it is not strict JSON in UTF-8 without a byte order mark")
	}

	return nil
}

// encode returns compact JSON. Its output must stay the same, because a card with other bytes counts as changed.
func encode(v any) []byte {
	var b bytes.Buffer

	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // This package's types always encode.

	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}
