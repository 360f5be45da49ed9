package cli

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"
)

func (n *payingNetwork) testFalselyListedPayment(t *testing.T) {
	e := n.employer("falsely listed")
	n.must(e.payroll(n, "january")...)

	// The node lists the payment of January, which has a true receipt, as that of February.
	liar := n.reader(func(out http.ResponseWriter, r *http.Request, forward http.Handler) {
		truth := httptest.NewRecorder()

		r.Header.Del("Accept-Encoding")
		forward.ServeHTTP(truth, r)

		body := truth.Body.Bytes()
		if bytes.Contains(body, []byte(`"history"`)) {
			body = bytes.ReplaceAll(body, []byte("january"), []byte("february"))
		}

		out.WriteHeader(truth.Code)
		_, _ = out.Write(body)
	})

	e.remove(n, "settled/*")
	n.says(t, 1, []string{"does not prove"}, e.payroll(n, "february", "--node="+liar)...)
	n.says(t, 0, []string{"1 paid;"}, e.payroll(n, "february")...)
}
