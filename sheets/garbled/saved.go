package garbled

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/unicode/norm"
)

// wideSpace is trimmed from a cell in UTF-8, but stayed in a garbled one.
const wideSpace = '\u3000'

// lacking marks a character that a code page lacks. No name has it, and no other character's code.
const lacking = "\x00"

// asInWindows replaces the characters for which other converters from Shift-JIS differ from that of Windows.
//
//nolint:gochecknoglobals // It never changes.
var asInWindows = strings.NewReplacer("〜", "～", "−", "－", "‖", "∥", "—", "―", "¢", "￠", "£", "￡", "¬", "￢",
	"¥", `\`, "‾", "~")

// withoutStrokes replaces the letters that Unicode does not decompose, but for which Windows has a closest one.
//
//nolint:gochecknoglobals // It never changes.
var withoutStrokes = strings.NewReplacer("Ł", "L", "ł", "l", "Đ", "D", "đ", "d", "Ø", "O", "ø", "o", "ı", "i")

// substitutes return what programs write for a character that the code page lacks.
//
//nolint:gochecknoglobals // It never changes.
var substitutes = []func(rune) string{
	func(rune) string { return "?" },
	func(rune) string { return "_" },
	questionMarks,
	closest,
}

// windowsCodes has the codes that Windows writes for characters with two, such as 髙 and 港. x/text can write the other.
//
//nolint:gochecknoglobals // It never changes.
var windowsCodes = sync.OnceValue(func() map[encoding.Encoding]map[rune]string {
	return map[encoding.Encoding]map[rune]string{
		japanese.ShiftJIS:       codesIn(japanese.ShiftJIS, "\xfa\x40\xfa\x49", "\xfa\x55\xfa\x57", "\xfa\x5c\xfc\x4b"),
		simplifiedchinese.GBK:   codesIn(simplifiedchinese.GBK, "\xa1\xa1\xa1\xa1"),
		traditionalchinese.Big5: codesIn(traditionalchinese.Big5, "\xa1\x40\xc6\x7e", "\xc9\x40\xf9\xd5"),
	}
})

// codesIn returns the last code of each character in some ranges, which consist of their first and last code.
func codesIn(page encoding.Encoding, ranges ...string) map[rune]string {
	codes := map[rune]string{}
	decoder := page.NewDecoder()

	for _, ends := range ranges {
		for n := binary.BigEndian.Uint16([]byte(ends)); n <= binary.BigEndian.Uint16([]byte(ends[2:])); n++ {
			code := string(binary.BigEndian.AppendUint16(nil, n))
			character, _ := decoder.String(code) // It replaces what has no character.

			if r, _ := utf8.DecodeRuneInString(character); r != utf8.RuneError {
				codes[r] = code
			}
		}
	}

	return codes
}

// savedAs returns the bytes that programs write for a name in any code page, each once.
func savedAs(name string) (saved []string) {
	var texts []string
	for _, page := range pages {
		texts = append(texts, encoded(page, name)...)
	}

	for _, text := range without("", texts) { // Most pages lack the same characters.
		for _, substitute := range substitutes {
			saved = append(saved, substituted(text, substitute))
		}
	}

	return without("", saved)
}

// encoded returns the spellings of a name in a code page. A character that the page lacks stays in UTF-8, after the
// mark lacking.
func encoded(page encoding.Encoding, name string) (texts []string) {
	encoders := []func(rune) string{encoderOf(page)}
	if codes := windowsCodes()[page]; codes != nil {
		encoders = append(encoders, func(r rune) string { return cmp.Or(codes[r], encoders[0](r)) })
	}

	spellings := slices.Compact([]string{name, norm.NFC.String(name)})
	if page == japanese.ShiftJIS || page == japanese.EUCJP {
		spellings = append(spellings, asInWindows.Replace(name))
	}

	for _, encode := range encoders {
		for _, spelling := range spellings {
			text := make([]byte, 0, 2*len(spelling))

			for _, r := range spelling {
				if code := encode(r); code != "" {
					text = append(text, code...)
				} else {
					text = utf8.AppendRune(append(text, lacking...), r)
				}
			}

			texts = append(texts, string(text), string(text)+encode(wideSpace))
		}
	}

	return slices.Compact(texts)
}

// encoderOf returns a function that returns the bytes of a character in a code page, or "" if the page lacks it.
func encoderOf(page encoding.Encoding) func(rune) string {
	encoder := page.NewEncoder()
	in := make([]byte, 0, utf8.UTFMax)
	out := make([]byte, utf8.UTFMax)

	return func(r rune) string {
		n, _, _ := encoder.Transform(out, utf8.AppendRune(in, r), true) // With an error, it writes nothing.
		return string(out[:n])
	}
}

// substituted returns a result of encoded with a substitute for each character that is marked as lacking.
func substituted(text string, substitute func(rune) string) string {
	parts := strings.Split(text, lacking)

	for k, part := range parts[1:] {
		r, size := utf8.DecodeRuneInString(part)
		parts[k+1] = substitute(r) + part[size:]
	}

	return strings.Join(parts, "")
}

// questionMarks returns one for each unit that a character has in UTF-16, as Windows does.
func questionMarks(r rune) string { return strings.Repeat("?", utf16.RuneLen(r)) }

// closest returns the ASCII character that Windows takes as the best fit, or else question marks.
func closest(r rune) string {
	plain := strings.TrimRightFunc(withoutStrokes.Replace(norm.NFKD.String(string(r))), unicode.IsMark)
	if len(plain) != 1 {
		return questionMarks(r)
	}

	return plain
}
