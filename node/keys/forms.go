package keys

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/gagliardetto/solana-go/base58"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// maxKeyText bounds what is decoded as one word, because base58 takes quadratic time.
const maxKeyText = 200

// keyText returns the text of a key file without the blanks and quotes around it, and "" for a
// file that is not text.
func keyText(b []byte) string {
	text, _ := userfile.StoredText(b)
	return strings.TrimFunc(string(text), func(r rune) bool {
		return userfile.IsBlank(r) || strings.ContainsRune("\"'`“”‘’", r)
	})
}

// parseKeypair reads the 64 bytes of seed and public key as a list of numbers, or in base58, hex or
// base64. The public half proves that the form was understood. No error shows any of the text.
// docs/spec/vectors/keyfiles.json has the forms for all clients.
func parseKeypair(b []byte) (ed25519.PrivateKey, error) {
	text := keyText(b)
	lengths := map[int]bool{}
	for _, raw := range readings(text) {
		if lengths[len(raw)] = true; len(raw) != ed25519.PrivateKeySize {
			continue
		}
		if key := ed25519.NewKeyFromSeed(raw[:ed25519.SeedSize]); key.Equal(ed25519.PrivateKey(raw)) {
			return key, nil
		}
	}

	const wanted = "a Solana keypair (a JSON list of 64 bytes, or their base58 text)"
	_, notText := userfile.StoredText(b)
	switch form := otherForm(text); {
	case form != "":
		return nil, fmt.Errorf("%w: it is %s, and %s is wanted", ErrForm, form, wanted)
	case lengths[ed25519.SeedSize]:
		return nil, usererr.Mark(ErrDamaged,
			errors.New("it has 32 bytes, as an address or a seed alone has, and "+wanted+" is wanted"))
	case lengths[ed25519.PrivateKeySize]:
		return nil, fmt.Errorf("%w: its public half does not belong to its secret half; restore it from your backup",
			ErrDamaged)

	case notText != nil:
		return nil, usererr.Mark(ErrDamaged, notText)
	case text == "":
		return nil, fmt.Errorf("%w: it is empty; restore it from your backup", ErrDamaged)
	case strings.HasPrefix(text, "["):
		return nil, fmt.Errorf("%w: it is not %s; restore it from your backup", ErrDamaged, wanted)
	}
	return nil, usererr.Mark(ErrDamaged,
		errors.New("it is not "+wanted+"; remove anything else from the file, or restore it from your backup"))
}

// readings returns the bytes that a text stands for in each notation that fits it.
func readings(text string) [][]byte {
	var list []byte
	for number := range strings.FieldsFuncSeq(text, func(r rune) bool {
		return userfile.IsBlank(r) || r == ',' || r == '[' || r == ']'
	}) {
		n, err := strconv.ParseUint(number, 10, 8)
		if list = append(list, byte(n)); err != nil {
			list = nil
			break
		}
	}

	// A terminal wraps a long line anywhere.
	word := strings.Join(strings.FieldsFunc(text, userfile.IsBlank), "")
	out := [][]byte{list}
	if word != text && strings.Contains(word, ",") {
		return append(out, readings(word)...)
	}

	fromHex := func(s string) ([]byte, error) { return hex.DecodeString(strings.TrimPrefix(s, "0x")) }
	decoders := []func(string) ([]byte, error){base58.Decode, base64.StdEncoding.DecodeString, fromHex}
	for _, decode := range decoders {
		if raw, err := decode(word[:min(len(word), maxKeyText)]); err == nil {
			out = append(out, raw)
		}
	}
	return out
}

// otherForm names a kind of key that is not read, or returns "".
func otherForm(text string) string {
	words := strings.Fields(text)
	isWord := func(r rune) bool { return 'a' <= r && r <= 'z' }
	phrase := 0
	for _, w := range words {
		if len(w) >= 3 && len(w) <= 9 && isWord(rune(w[1])) && isWord(rune(w[2])) {
			phrase++
		}
	}

	switch {
	case strings.Contains(text, "PRIVATE KEY"):
		return "a key in PEM or OpenSSH format"
	case strings.HasPrefix(text, "{"):
		return "a JSON object, such as a wallet's keystore or a backup of a node's keys"
	case phrase >= 12 && len(words) <= 48:
		return "a recovery phrase, of which `paradox wallet new --recover ADDRESS` makes a file"
	}
	return ""
}
