package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

// The exit codes. Scripts branch on them, so they never change their meaning. docs/cli.md documents them.
const (
	exitOK          = 0
	exitFailed      = 1 // the operation failed
	exitUsage       = 2 // bad input: a flag, a file, a setting
	exitUnreachable = 3 // the node, or every RPC endpoint, does not answer
	exitUnhealthy   = 4 // the answer reports a problem, or a check found a difference
	exitInUse       = 5 // a home, key or port is taken
)

// errInput marks invalid input to a command, and errMismatch a check that found a difference.
const errInput, errMismatch = usererr.Input, usererr.Check

// errUnhealthy marks an answer that reports a problem.
var errUnhealthy = usererr.Check.Errorf("not healthy")

// badInput returns an error about a flag, file or setting that the user can correct.
func badInput(format string, args ...any) error { return errInput.Errorf(format, args...) }

// codeOf returns the exit code of an error's class. The standard library's errors have no class, so
// they are named here.
func codeOf(err error) int {
	has := func(list ...error) bool {
		return slices.ContainsFunc(list, func(target error) bool { return errors.Is(err, target) })
	}

	switch {
	case has(errInterrupted):
		return exitFailed
	case has(usererr.Input):
		return exitUsage
	case has(usererr.Unreachable):
		return exitUnreachable
	case has(usererr.Check):
		return exitUnhealthy
	case has(usererr.InUse, platform.ErrAddressInUse):
		return exitInUse
	case has(usererr.Unusable, fs.ErrNotExist, fs.ErrPermission, syscall.ENOTDIR, syscall.EISDIR), is[*net.AddrError](err):
		return exitUsage
	}
	return exitFailed
}

func is[T error](err error) bool {
	_, ok := errors.AsType[T](err)
	return ok
}

// fail prints an error and returns its exit code.
func (a *app) fail(err error) int {
	if errors.Is(err, errInterrupted) {
		err = errInterrupted // What was being read at the time is not at fault.
	}
	code := codeOf(err)
	cause, hints := usererr.Split(err, errorText(err))
	a.printError(code, cause, hints...)

	return code
}

// errorText returns an error's message for people, without the codes that only programs need.
func errorText(err error) string {
	text := plainerr.Text(err)
	if p, ok := errors.AsType[*client.Problem](err); ok && p.StatusCode < http.StatusInternalServerError {
		text = strings.Replace(text, p.Error(), strings.TrimPrefix(p.Error(), strconv.Itoa(p.StatusCode)+": "), 1)
	}
	if e, ok := errors.AsType[*intent.Error](err); ok && e.Code == intent.BadEncoding {
		text = strings.Replace(text, string(e.Code)+": ", "", 1)
	}
	return text
}

// printError prints a cause and its hints on standard error, as one line of JSON if --json is set.
func (a *app) printError(code int, cause string, hints ...usererr.Hint) {
	text := a.withHints(cause, hints)

	if !a.json {
		fmt.Fprintln(a.err, "paradox:", sanitize.Text(text))
		return
	}
	b, _ := json.Marshal(map[string]any{"error": map[string]any{"exit": code, "message": text}}) // It cannot fail.
	fmt.Fprintf(a.err, "%s\n", b)
}

// withoutSecrets removes from a message what the URLs of nodes and endpoints have besides their hosts.
func (a *app) withoutSecrets(text string) string {
	text = withoutUsers(text) // This comes first, because package http repeats a URL with its password masked.

	longestFirst := func(x, y string) int { return len(y) - len(x) } // One URL can begin with another.
	for _, url := range slices.SortedFunc(slices.Values(a.hidden), longestFirst) {
		url = withoutUsers(url)
		text = strings.ReplaceAll(text, url, config.RedactURL(url))
	}

	return text
}

// withoutUsers removes the user and password from each URL in a text.
func withoutUsers(text string) string {
	return regexp.MustCompile(`(://)[^\s/?#"]+@`).ReplaceAllString(text, "$1")
}

const notADuration = "%q is not a valid duration; write a number with its unit, such as 90s, 30m or 24h"

// durationError explains why a text is not a duration. It repeats a bare number with a unit.
func durationError(text string) error {
	if _, err := strconv.ParseUint(text, 10, 64); err == nil {
		return fmt.Errorf("%q is not a valid duration; write it with its unit, such as %ss for seconds", text, text)
	}

	return fmt.Errorf(notADuration, text)
}

// explainValues wraps the parser's decoders, whose errors are written for programmers.
func explainValues(k *kong.Kong) error {
	defaults := kong.NewRegistry().RegisterDefaults()
	for value, problem := range map[any]string{
		0: "", int64(0): "", uint8(0): "", uint16(0): "", uint32(0): "", uint64(0): "",
		0.0: "%q is not a number", time.Duration(0): notADuration,
	} {
		t := reflect.TypeOf(value)
		explain := kong.MapperFunc(func(ctx *kong.DecodeContext, target reflect.Value) error {
			token := ctx.Scan.Peek()
			if problem == "" && token.IsValue() {
				return decodeInteger(ctx.Scan.Pop().String(), target)
			}

			if d, err := parseDays(token.String()); problem == notADuration && token.IsValue() && err == nil {
				ctx.Scan.Pop()
				target.SetInt(int64(d))
				return nil
			}

			err := defaults.ForType(t).Decode(ctx, target)
			switch {
			case err == nil || !token.IsValue():
				return err
			case problem == notADuration:
				return durationError(token.String())
			}
			return fmt.Errorf(problem, token.String())
		})

		if err := kong.TypeMapper(t, explain).Apply(k); err != nil {
			return err
		}
	}
	return nil
}

// usage prints an error of the parser, and where to find help.
func (a *app) usage(err error, args []string) int {
	for _, arg := range args {
		if config.IsURL(arg) { // The parser repeats an argument that it does not expect, such as a second gateway.
			a.hidden = append(a.hidden, arg)
		}
	}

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
