// Package cmdline derives commands that a user can paste from the command line that has failed.
package cmdline

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/node/config"
)

// An argument is a flag with its value, or any other word.
type argument struct {
	// flag is nil unless the argument is a long flag.
	flag *kong.Flag
	// word is the flag as it was spelled, or the whole argument.
	word  string
	value *string
}

// A Line is the arguments of a command. Its methods do not change it.
type Line struct {
	// flags are those that the command accepts.
	flags []*kong.Flag
	args  []argument
	// tail begins with the argument "--", after which nothing is a flag.
	tail []string
}

// Parse splits the arguments of a command that accepts some flags.
func Parse(args []string, flags []*kong.Flag) Line {
	l := Line{flags: flags}

	for ; len(args) > 0 && args[0] != "--"; args = args[1:] {
		word, value, hasValue := strings.Cut(args[0], "=")
		arg := argument{flag: l.find(word), word: word}

		switch {
		case arg.flag == nil:
			arg.word = args[0]
		case hasValue:
			arg.value = &value
		case !arg.flag.IsBool() && !arg.flag.IsCounter() && len(args) > 1:
			args = args[1:]
			arg.value = &args[0]
		}

		l.args = append(l.args, arg)
	}

	l.tail = args

	return l
}

// find returns the flag that a word names, or nil.
func (l Line) find(word string) *kong.Flag {
	name, isLong := strings.CutPrefix(word, "--")

	for _, f := range l.flags {
		if isLong && (f.Name == name || slices.Contains(f.Aliases, name)) {
			return f
		}
	}

	return nil
}

// With returns the line with a new value of a flag, such as --home. It ignores a flag that the command lacks.
func (l Line) With(word, value string) Line {
	flag := l.find(word)
	if flag == nil {
		return l
	}

	l.args = slices.DeleteFunc(slices.Clone(l.args), func(arg argument) bool { return arg.flag == flag })
	arg := argument{flag: flag, word: word, value: &value}

	if flag.IsBool() && value == "true" {
		arg.value = nil
	}

	l.args = append(l.args, arg)

	return l
}

// Inheriting returns the line with those flags of another command that say for whom and where it acts.
func (l Line) Inheriting(other Line) Line {
	own := l.args
	l.args = slices.Clone(own)

	for _, arg := range other.args {
		if arg.flag == nil {
			continue
		}

		flag := l.find("--" + arg.flag.Name)
		isSet := slices.ContainsFunc(own, func(given argument) bool { return given.flag == flag })

		if flag != nil && !isSet && isInherited(arg.flag, flag) {
			l.args = append(l.args, argument{flag: flag, word: "--" + flag.Name, value: arg.value})
		}
	}

	return l
}

// isInherited reports whether the flags of two commands, which have one name, pass from the first to the second.
func isInherited(from, to *kong.Flag) bool {
	switch from.Name {
	case "home", "key", "passphrase-file", "from", "for", "payer", "entry", "node", "rpc", "keep-wrapped",
		"max-priority-fee":
		return true
	case "network": // Without this tag, it names a network to join.
		return from.Tag.Has("transient")
	case "hash": // Without this tag, it can be a successor's.
		return from.Tag.Has("transient") && to.Tag.Has("transient")
	}

	return false
}

// Format returns the command for the shell of a system. It cuts off the part of each address that may be an access key,
// and reports whether there was one.
func (l Line) Format(system platform.System) (command string, isCut bool) {
	words := []string{"paradox"}

	for _, arg := range l.args {
		if arg.value == nil {
			words = append(words, quote(system, arg.word))
			continue
		}

		value := withoutAccessKeys(arg.flag, *arg.value)
		isCut = isCut || value != *arg.value

		if strings.HasPrefix(value, "-") || value == "" || arg.flag.IsBool() { // These cannot be words of their own.
			words = append(words, quote(system, arg.word+"="+value))
		} else {
			words = append(words, arg.word, quote(system, value))
		}
	}

	for _, word := range l.tail {
		words = append(words, quote(system, word))
	}

	return strings.Join(words, " "), isCut
}

// withoutAccessKeys returns a flag's value with only the hosts of its addresses.
func withoutAccessKeys(flag *kong.Flag, value string) string {
	// A command whose --network is a file can inherit an address.
	if !strings.Contains(flag.PlaceHolder, "URL") && flag.Name != "network" {
		return value
	}

	addresses := []string{value}
	if flag.IsSlice() {
		addresses = strings.Split(value, ",")
	}

	for n, address := range addresses {
		switch {
		case strings.Contains(address, "://"):
			addresses[n] = config.RedactURL(address)
		case flag.PlaceHolder == "URL" && strings.ContainsAny(address, "/?#@"): // A node's address needs no scheme.
			addresses[n] = strings.TrimPrefix(config.RedactURL("http://"+address), "http://")
		}
	}

	return strings.Join(addresses, ",")
}

// quote leaves a word bare if every shell takes it as it is.
func quote(system platform.System, word string) string {
	if platform.System("linux").Quote(word) == word {
		return word
	}

	return system.Quote(word)
}
