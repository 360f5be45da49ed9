package client

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A node that does not answer is passed over, with the whole request, and asked last from then on.
func TestAnotherNodeIsAskedWhereOneDoesNotAnswer(t *testing.T) {
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	var asked []string
	second := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		asked = append(asked, fmt.Sprintf("%s %s %d", r.Method, r.URL, len(b)))
		fmt.Fprintf(w, `{"results":[{"id":%q,"state":"pending"}]}`, intent.TextID([]byte("x")))
	}))
	defer second.Close()

	c, err := New(gone.URL, second.URL+"/behind/")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if got, err := c.submit(t.Context(), "application/cbor", []byte("bundle"), 1); err != nil || len(got) != 1 || got[0].State != Pending {
		t.Fatalf("got %+v, %v, want one pending intent", got, err)
	}
	if want := "POST /behind/api/intents 6"; len(asked) != 1 || asked[0] != want {
		t.Errorf("the second node got %q, want %q", asked, want)
	}
	if got, want := c.Address(), second.URL+"/behind"; got != want {
		t.Errorf("got the address %s after the first node was gone, want %s", got, want)
	}

	second.Close()
	if _, err := c.Status(t.Context()); !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), gone.URL) || !strings.Contains(err.Error(), second.URL) {
		t.Errorf("got %v, want %v with both addresses", err, ErrUnreachable)
	}
	if _, err := New(gone.URL, "ftp://x"); err == nil || !strings.Contains(err.Error(), "ftp://x") {
		t.Errorf("got %v, want an error that names the wrong address", err)
	}
}

func TestNoErrorHasTheKeyInTheAddressOfANode(t *testing.T) {
	for name, answer := range map[string]http.HandlerFunc{
		"no answer": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"a page":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>") },
		"an echo":   func(w http.ResponseWriter, r *http.Request) { http.Error(w, "no "+r.URL.Path, http.StatusNotFound) },
	} {
		server := httptest.NewServer(answer)
		address := strings.Replace(server.URL, "//", "//SECRET:SECRET@", 1) + "/SECRET"

		c, _ := New(address)
		_, status := c.Status(t.Context())
		_, health := c.Health(t.Context())
		_, invalid := New(address + "/%zz")

		for _, err := range []error{status, health, invalid} {
			if err == nil || strings.Contains(err.Error(), "SECRET") {
				t.Errorf("%s: got %v, want an error without the key", name, err)
			}
		}

		server.Close()
	}
}
