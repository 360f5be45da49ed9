package plainerr_test

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

func second[T any](_ T, err error) error { return err }

func TestTextDescribesTheStandardLibrarysErrors(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "with a space")
	file := filepath.Join(dir, "file")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(file, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	open, closed := httptest.NewServer(nil), httptest.NewServer(nil)
	defer open.Close()
	closed.Close()

	taken := open.Listener.Addr().String()
	noHost := &net.OpError{Op: "dial", Err: &net.DNSError{Name: "foo", IsNotFound: true}}

	for _, c := range []struct {
		err  error
		want string
	}{
		{second(os.Open(dir + "/x")), "there is no " + dir + "/x"},
		{os.Mkdir(dir+"/x/y", 0o700), dir + "/x/y cannot be made: there is no directory to make it in"},
		{second(os.OpenFile(file, os.O_CREATE|os.O_EXCL, 0)), file + " is there already, and nothing was overwritten"},
		{second(os.Open(file + "/x")), file + "/x: a part of this path is a file, not a directory"},
		{second(os.ReadFile(dir)), dir + " is a directory, not a file"},
		{&fs.PathError{Path: "/a", Err: fs.ErrPermission}, "/a: permission denied; run this as the user that owns it"},
		{second(http.Get(closed.URL + "/key")), "nothing listens at " + closed.URL},
		{&url.Error{URL: "https://u:key@a/key", Err: context.DeadlineExceeded}, "https://a took too long"},
		{&url.Error{URL: "https://a?key", Err: context.Canceled}, "https://a: interrupted"},
		{&url.Error{URL: "http://foo/api", Err: noHost}, "there is no host foo"},
		{noHost, "there is no host foo"},
		{second(net.Listen("tcp", taken)), "another process listens at " + taken},
		{second(net.Listen("tcp", "foo")), "foo has no port; write HOST:PORT, such as 127.0.0.1:8080"},
		{errors.New("memo: open /a: no such file or directory"), "memo: open /a: no such file or directory"},
	} {
		err := errors.Join(errors.New("first"), usererr.Input.Errorf("--flag: %w; try again", c.err))

		if got, want := plainerr.Text(err), "first\n--flag: "+c.want+"; try again"; got != want {
			t.Errorf("%v: got %q, want %q", c.err, got, want)
		}
	}
}
