package cli

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/alecthomas/kong"
)

const notADuration = "%q is not a valid duration; write a number with its unit, such as 90s, 30m or 24h"

// explainValues wraps the parser's decoders, whose errors are written for programmers.
func explainValues(k *kong.Kong) error {
	const notAnInteger = "%q is not a whole number"
	defaults := kong.NewRegistry().RegisterDefaults()
	for value, problem := range map[any]string{
		0: notAnInteger, int64(0): notAnInteger, uint8(0): notAnInteger, uint16(0): notAnInteger,
		uint32(0): notAnInteger, uint64(0): notAnInteger, 0.0: "%q is not a number", time.Duration(0): notADuration,
	} {
		t := reflect.TypeOf(value)
		explain := kong.MapperFunc(func(ctx *kong.DecodeContext, target reflect.Value) error {
			token := ctx.Scan.Peek()
			err := defaults.ForType(t).Decode(ctx, target)
			if err != nil && token.IsValue() {
				return fmt.Errorf(problem, token.String())
			}
			return err
		})

		if err := kong.TypeMapper(t, explain).Apply(k); err != nil {
			return err
		}
	}
	return nil
}

// usage prints an error of the parser, and where to find help.
func (a *app) usage(err error, args []string) int {
	a.printError(exitUsage, usageText(err, args))
	if p, ok := errors.AsType[*kong.ParseError](err); ok && !a.json {
		command, _, _ := strings.Cut(p.Context.Command(), "<")
		fmt.Fprintf(a.err, "See: %s --help\n", strings.TrimSpace("paradox "+command))
	}
	return exitUsage
}

// usageText returns the message for an error of the parser, which has no types to tell them apart.
func usageText(err error, args []string) string {
	// The parser takes a negative number, or a duration such as -5s, for a flag.
	for i, arg := range args {
		if arg == "--" {
			break
		}
		if len(arg) < 2 || arg[0] != '-' || !strings.ContainsRune(".0123456789", rune(arg[1])) {
			continue
		}
		if i > 0 && strings.HasPrefix(args[i-1], "--") {
			arg = args[i-1] + " " + arg
		}
		return arg + ": no command takes negative numbers; amounts are positive, such as 1.5"
	}

	text := err.Error()
	if flag, rest, ok := strings.Cut(text, ": expected "); ok && strings.HasSuffix(rest, "(<EOL>)") {
		return flag + " needs a value"
	}
	if missing, ok := strings.CutPrefix(text, `expected "<`); ok {
		return "missing: <" + strings.TrimSuffix(missing, `"`)
	}
	return strings.NewReplacer(` one of "",`, " one of ", `,"" but got `, " but got ").Replace(text)
}
