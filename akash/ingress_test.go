package akash

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

func TestAnAddressIsHTTPSIfItsCertificateIsValid(t *testing.T) {
	w := newWorld(t)
	ingress := httptest.NewTLSServer(w.server.Console)
	defer ingress.Close()
	plain := strings.TrimPrefix(w.server.URL, "http://")
	secure := ingress.Listener.Addr().String()

	// The domain is listed first, and does not lead to the node.
	w.server.Running(akashtest.Status("198.51.100.7", 4001, 4001, "pay.example.com", plain, secure))
	file := strings.Replace(w.file(), "as: 80", "as: 80\n        accept: [pay.example.com]", 1)
	for _, scheme := range []string{"http://", "https://"} {
		r, err := w.deployer(file).Deploy(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		want := []string{w.server.URL, scheme + secure, "http://pay.example.com"}
		if !slices.Equal(r.Health.URLs, want) {
			t.Errorf("got %q, want %q", r.Health.URLs, want)
		}

		w.client.client.Transport = ingress.Client().Transport.(*http.Transport).Clone() // It trusts the certificate.
	}
}
