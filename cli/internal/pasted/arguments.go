package pasted

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/gagliardetto/solana-go/bip39"
)

const (
	// phraseWords is the length of the shortest recovery phrase.
	phraseWords = 12
	// rowWords is how many words of BIP-39's English list count as part of a phrase if they follow one another.
	rowWords = 6
	// keyPart is how many characters of a key count as a repetition. No word of a message has them by chance.
	keyPart = 6
)

var (
	// keyShape matches a keypair anywhere in an argument, but not the long name of a directory.
	keyShape = regexp.MustCompile(`(?s)[[:alnum:]]{70,}([^[:alnum:]/\\]|$)|[[:alnum:]+/_-]{80,}==|` + pemLabel + `.*`)
	// hashShape matches an argument that is 32 bytes in hex or base64, or more of a keypair than an address is long.
	hashShape = regexp.MustCompile(`^([[:alnum:]]{50,}|[[:alnum:]+/]{43}=)$`)
	// publicID matches the beginning of a CID or a peer's id.
	publicID = regexp.MustCompile(`^(baf|12D3Koo)`)
	// textFlag matches the flags whose values are often hashes or sentences.
	textFlag = regexp.MustCompile(`^--[^=]*(hash|digest|reference|memo|image)[^=]*$`)

	bytesShape = regexp.MustCompile(`(\d{1,3}[,\s]+){24}`)
	// wordsShape matches an argument that can be part of a phrase or of a list of bytes.
	wordsShape = regexp.MustCompile(`^[\pL\pM\pZ\s\d,.;:()\[\]"'\x{feff}]*$`)
	keyLetters = regexp.MustCompile(`[[:alnum:]+]+`)
)

// hideArguments removes what a message repeats of any argument that may be a secret. Such an argument may also be a
// memo or a hash, so the rest of the message stays. It returns "" if the repeated part cannot be told from that rest.
func hideArguments(args []string, message string) string {
	var unquotedWords []string

	for i, arg := range args {
		flag, value, hasValue := strings.Cut(arg, "=")
		if !hasValue || !strings.HasPrefix(flag, "--") || strings.HasPrefix(flag, "---") {
			flag = args[max(0, i-1)]
			value = arg
		}

		isFile := exists(strings.TrimPrefix(value, "exec:")) && !IsSecret(value)
		if !isFile {
			message = hideList(flag, value, hideKey(flag, value, message))
		}

		if !isFile && len(value) <= 2*longestWord && wordsShape.MatchString(value) {
			unquotedWords = append(unquotedWords, value)
		} else {
			unquotedWords = nil
		}

		if textFlag.MatchString(flag) { // Its value counts only together with further words.
			continue
		}

		if list := strings.Join(unquotedWords, " "); isList(list) && repeatsWords(message, list, 1) {
			return ""
		}
	}

	return message
}

// hideKey replaces the words of a message that have part of a key in a value. A link has only signatures.
func hideKey(flag, value, message string) string {
	key := strings.Join(keyShape.FindAllString(value, -1), " ")
	if bare := strings.Trim(value, " \t\r\n\"'"); hashShape.MatchString(bare) && !publicID.MatchString(bare) &&
		!textFlag.MatchString(flag) {
		key = bare
	}

	if key == "" || strings.Contains(value, "#") {
		return message
	}

	message = strings.ReplaceAll(message, key, Placeholder)
	key = strings.ToLower(key) // A host's name is repeated in lower case.

	return keyLetters.ReplaceAllStringFunc(message, func(word string) string {
		for start := range len(word) - keyPart + 1 {
			if strings.Contains(key, strings.ToLower(word[start:start+keyPart])) {
				return Placeholder
			}
		}

		return word
	})
}

// hideList removes a value that is a phrase or a list of bytes from a message. It returns "" if a part remains.
func hideList(flag, value, message string) string {
	if !isList(value) {
		return message
	}

	quoted := strconv.Quote(value)
	message = strings.NewReplacer(quoted, Placeholder, value, Placeholder).Replace(message)

	// A long memo shares single words with any message, and must not hide what became of its payment.
	together := 3
	isLikely := hasListedWords(value) || bytesShape.MatchString(value) || !strings.ContainsFunc(value, unicode.IsSpace)

	if isLikely && !textFlag.MatchString(flag) {
		together = 1
	}

	if repeatsWords(strings.ReplaceAll(message, Placeholder, ""), value, together) {
		return ""
	}

	return message
}

// isList reports whether a text may be a recovery phrase in any language, or a key as a list of bytes.
func isList(text string) bool {
	isPhrase := wordsShape.MatchString(text) && len(plainWords(text)) >= phraseWords
	return isPhrase || hasListedWords(text) || bytesShape.MatchString(text)
}

func hasListedWords(text string) bool {
	if strings.Contains(text, "/") { // It is a path or a link.
		return false
	}

	run := 0

	for _, word := range plainWords(text) {
		if _, isListed := bip39.GetWordIndex(word); !isListed {
			run = 0
		} else if run++; run == rowWords {
			return true
		}
	}

	return false
}

// repeatsWords reports whether a message has some consecutive words or numbers of a list.
func repeatsWords(message, list string, together int) bool {
	unescaped := strings.NewReplacer(`\n`, " ", `\r`, " ", `\t`, " ").Replace(message)
	said := wordsOf(unescaped)
	words := wordsOf(list)

	for i := range len(said) - together + 1 {
		for j := range len(words) - together + 1 {
			if slices.Equal(said[i:i+together], words[j:j+together]) {
				return true
			}
		}
	}

	return false
}

// wordsOf returns the words and numbers of a text, in lower case.
func wordsOf(text string) []string {
	separates := func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) }
	return strings.FieldsFunc(strings.ToLower(text), separates)
}

// plainWords returns the words of a text that have no digit.
func plainWords(text string) []string {
	return slices.DeleteFunc(wordsOf(text), func(word string) bool { return strings.ContainsFunc(word, unicode.IsDigit) })
}
