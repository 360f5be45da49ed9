package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// hidingPayments returns the flag for a node that lists no payment to any payee, and calls that complete.
func (n *payingNetwork) hidingPayments() string {
	return "--node=" + n.reader(func(out http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/history") {
			query := r.URL.Query()
			query.Set("with", payeeOf("never paid").String())
			r.URL.RawQuery = query.Encode()
		}

		forward.ServeHTTP(out, r)
	})
}

func (n *payingNetwork) testHiddenRow(t *testing.T) {
	to := payeeOf("hidden row")
	n.fund("hidden row", map[intent.Key]uint64{to: 1e6})

	home := n.elsewhere()
	node := n.hidingPayments()
	pay := func(flags ...string) []string {
		return append([]string{"pay", "1", "TUSD", to.String(), "--wait=settled", "--yes", node}, flags...)
	}

	home.must(pay("--reference=clr-0123456789abcdef-1 HR-1", "--memo=clr-0123456789abcdef-1 HR-1")...)
	home.says(t, 2, []string{"--pay-again"}, pay("--reference=HR-1")...)

	home.must(pay("--reference=second row", "--memo=clr-0123456789abcdef-2 HR-2", "--pay-again")...)

	damaged := filepath.Join(outboxDir(home.home, n.file.Intents(), n.treasury), "settled", "0.intent")
	n.good(os.WriteFile(damaged, []byte("damaged"), 0o600))

	home.says(t, 2, []string{"--pay-again"}, pay("--reference=HR-2")...)
	home.says(t, 0, []string{"0.intent is damaged"}, pay("--reference=HR-3")...)
	n.wantBalance(to, 4e6)
}
