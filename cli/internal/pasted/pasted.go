// Package pasted keeps a secret out of messages when a user has put it anywhere on a command line.
package pasted

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Placeholder stands for a secret in a message.
const Placeholder = "(not shown)"

// longestWord bounds a word of a recovery phrase, in bytes.
const longestWord = 16

const advice = " is not shown, because it looks like a secret key or a recovery phrase. " +
	"Give --key the name of a file that holds the key, or run paradox wallet new --recover ADDRESS, which asks for " +
	"the phrase. Remove any secret from your shell's history."

// Errors go by shape, because a key with one wrong character is still a secret.
var (
	secretShape = regexp.MustCompile(strings.Join([]string{
		`[[:alnum:]]{70}`,                     // a keypair in base58 or hex
		`[[:alnum:]+/_-]{80}==`,               // a keypair in base64
		`(\d{1,3}[,\s]+){24}`,                 // a list of bytes
		`([\pL\pM]+[\s\pZ,][\s,.\d]*){11}\pL`, // twelve words, which may be numbered
		pemLabel,
	}, "|"))
	// seedShape matches 32 bytes in base58, hex or base64, or most of a keypair. An address or a hash looks the same.
	seedShape = regexp.MustCompile(`^[^\w/.]*([[:alnum:]][[:alnum:]\s]{39,}|[[:alnum:]+/]{43}=)\W*$`)
)

// Hide returns the message of a command line's error without the arguments that may be secrets. It is strictest with
// the flags that name a key or an address, and explains a secret there even if the message does not repeat it.
func Hide(args []string, message string) string {
	explanation := ""

	for i := range args {
		if !strings.HasPrefix(args[i], "--") {
			continue
		}

		flag, values := flagAt(args[i:])
		if !hasSecret(flag, values) {
			continue
		}

		explanation = "The value of " + flag + advice

		if len(values[0]) > longestWord {
			message = strings.ReplaceAll(message, values[0], Placeholder)
		}

		if repeatsPart(message, values) { // Errors also quote, shorten and split values.
			return explanation
		}
	}

	hidden := hideArguments(args, message)
	if explanation == "" && hidden != message {
		explanation = "An argument" + advice
	}

	if hidden == "" || explanation == "" {
		return hidden + explanation
	}

	return hidden + "\n" + explanation
}

// flagAt returns the first argument as a flag, and what follows it up to the next flag.
func flagAt(args []string) (flag string, values []string) {
	flag, value, _ := strings.Cut(args[0], "=")
	if value != "" {
		values = []string{value}
	}

	for _, arg := range args[1:] {
		if len(values) > 0 && strings.HasPrefix(arg, "-") {
			break
		}

		values = append(values, arg)
	}

	return flag, values
}

// hasSecret reports whether a flag's value is a secret, or looks like one and names no file.
func hasSecret(flag string, values []string) bool {
	wantsFile := flag == "--key" || flag == "--payer"
	wantsAddress := flag == "--recover" || flag == "--for"

	if len(values) == 0 || (!wantsFile && !wantsAddress) {
		return false
	}

	value := values[0]
	if exists(value) || exists(strings.TrimPrefix(value, "exec:")) {
		return IsSecret(value)
	}

	return looksSecret(value) || looksSecret(unquoted(values)) || (wantsFile && seedShape.MatchString(value))
}

func looksSecret(text string) bool {
	return secretShape.MatchString(text) && !strings.HasSuffix(text, ".json")
}

// repeatsPart reports whether a message has a word of the values, or a part of a long one.
func repeatsPart(message string, values []string) bool {
	const partLength = 4

	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(strings.Join(values, " "), separates) {
		length := min(len(word), partLength)
		for start := range len(word) - length + 1 {
			if strings.Contains(message, word[start:start+length]) {
				return true
			}
		}
	}

	return false
}

// unquoted joins the first arguments as far as they can be the words or numbers of one value that lacks its quotes.
func unquoted(args []string) string {
	ends := func(arg string) bool { return len(arg) > longestWord }
	if end := slices.IndexFunc(args, ends); end >= 0 {
		args = args[:end]
	}

	return strings.Join(args, " ")
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
