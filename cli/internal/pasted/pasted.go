// Package pasted recognises a secret that a user has put on a command line in place of a file's name. It goes by shape,
// because a key with one wrong character is still a secret.
package pasted

import (
	"os"
	"regexp"
	"slices"
	"strings"
)

var (
	// secret matches a keypair in base58, hex or base64, a list of bytes, a recovery phrase, and a key in PEM.
	secret = regexp.MustCompile(`[[:alnum:]]{70}|[[:alnum:]+/_-]{80}==|(\d{1,3}[,\s]+){24}|` +
		`([\pL\pM]+[\s\pZ,][\s,.\d]*){11}\pL|PRIVATE KEY-----`)
	// seed matches 32 bytes in base58, hex or base64, or most of a keypair. An address or a hash looks the same.
	seed = regexp.MustCompile(`^[^\w/.]*([[:alnum:]][[:alnum:]\s]{39,}|[[:alnum:]+/]{43}=)\W*$`)
)

// IsSecret reports whether a text is a keypair or a recovery phrase, and not the name of a JSON file.
func IsSecret(text string) bool { return secret.MatchString(text) && !strings.HasSuffix(text, ".json") }

// Flag returns the flag of a command line whose value seems to be a secret and names no file, or "".
func Flag(args []string) string {
	for i, arg := range args {
		flag, value, hasValue := strings.Cut(arg, "=")
		wantsFile := flag == "--key" || flag == "--payer"

		values := args[i+1:]
		if hasValue {
			values = slices.Concat([]string{value}, values)
		}

		if len(values) == 0 || (!wantsFile && flag != "--recover" && flag != "--for") {
			continue
		}

		if exists(values[0]) || exists(strings.TrimPrefix(values[0], "exec:")) {
			continue
		}

		if IsSecret(values[0]) || IsSecret(unquoted(values)) || (wantsFile && seed.MatchString(values[0])) {
			return flag
		}
	}

	return ""
}

// unquoted joins the first arguments as far as they can be the words or numbers of one value that lacks its quotes.
func unquoted(args []string) string {
	const longestWord = 16

	ends := func(arg string) bool { return strings.HasPrefix(arg, "-") || len(arg) > longestWord }
	if end := slices.IndexFunc(args, ends); end >= 0 {
		args = args[:end]
	}

	return strings.Join(args, " ")
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
