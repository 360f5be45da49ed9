// Package plainerr words the errors of files, sockets and requests for people. It is apart from package usererr,
// which the pure packages import.
package plainerr

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net"
	"net/url"
	"strings"
	"syscall"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// Text returns the message of err for people. The standard library words its errors for programmers,
// so those that err wraps are described anew from their types and fields. The rest stays as it is.
func Text(err error) string {
	if plain := describe(err); plain != "" {
		return plain
	}

	var causes []error
	switch e := err.(type) { //nolint:errorlint // this walks the tree one level at a time
	case interface{ Unwrap() error }:
		causes = append(causes, e.Unwrap())
	case interface{ Unwrap() []error }:
		causes = e.Unwrap()
	}

	text := err.Error()
	for _, cause := range causes {
		if cause != nil {
			text = strings.Replace(text, cause.Error(), Text(cause), 1)
		}
	}
	return text
}

// describe returns the plain wording of an error of the standard library, or "" for any other.
func describe(err error) string {
	switch e := err.(type) { //nolint:errorlint // Text unwraps
	case *fs.PathError:
		return describePath(e)
	case *url.Error:
		return describeRequest(e)
	case *net.OpError:
		return describeSocket(e)
	case *json.SyntaxError:
		return "invalid JSON: " + e.Error()
	}

	if err == context.Canceled { //nolint:errorlint // Text unwraps
		return "interrupted"
	}
	return ""
}

func describePath(e *fs.PathError) string {
	switch {
	case errors.Is(e, fs.ErrNotExist) && e.Op == "mkdir":
		return e.Path + " cannot be made: there is no directory to make it in"
	case errors.Is(e, fs.ErrNotExist):
		return "there is no " + e.Path
	case errors.Is(e, fs.ErrPermission):
		return e.Path + ": permission denied; run this as the user that owns it"
	case errors.Is(e, fs.ErrExist) && e.Op == "open":
		return e.Path + " is there already, and nothing was overwritten"
	case errors.Is(e, syscall.ENOTDIR):
		return e.Path + ": a part of this path is a file, not a directory"
	case errors.Is(e, syscall.EISDIR):
		return e.Path + " is a directory, not a file"
	}
	return ""
}

// describeRequest names only the server, because the rest of a URL can contain a provider's key.
func describeRequest(e *url.Error) string {
	u, err := url.Parse(e.URL)
	if err != nil || u.Host == "" {
		return ""
	}

	server := u.Scheme + "://" + u.Host
	switch dns, isDNS := errors.AsType[*net.DNSError](e); {
	case isDNS && dns.IsNotFound:
		return "there is no host " + dns.Name
	case errors.Is(e, platform.ErrConnectionRefused):
		return "nothing listens at " + server
	case e.Timeout():
		return server + " took too long"
	}
	return server + ": " + Text(e.Err)
}

func describeSocket(e *net.OpError) string {
	if dns, ok := errors.AsType[*net.DNSError](e); ok && dns.IsNotFound {
		return "there is no host " + dns.Name
	}
	if address, ok := errors.AsType[*net.AddrError](e); ok && !strings.Contains(address.Addr, ":") {
		return address.Addr + " has no port; write HOST:PORT, such as 127.0.0.1:8080"
	}
	if errors.Is(e, platform.ErrAddressInUse) && e.Addr != nil {
		return "another process listens at " + e.Addr.String()
	}
	return ""
}
