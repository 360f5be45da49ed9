package cli

import (
	"encoding/json"
	"testing"

	"github.com/phantom-paradox/paradox/testnet/load"
)

func TestALoadSettlesOnARunningNetwork(t *testing.T) {
	t.Parallel()

	home := t.TempDir()
	begin(t, paradox(t, "testnet", "up", "--home", home, "--members", "1", "--observers", "0", "--intents", "0")).until("nodes are ready")

	for _, way := range []string{"--sales=20", "--gossip", "--weights=zipf", "--join"} {
		out, err := paradox(t, "bench", "load", "--home", home, "--rate", "100", "--duration", "1s", "--list", "10", "--wallets", "3", way, "--json").Output()
		var r load.Report
		if err == nil {
			err = json.Unmarshal(out, &r)
		}
		if err != nil {
			t.Fatalf("%s: got %v, want one line of JSON:\n%s", way, err, out)
		}

		if r.Accepted != 100 || r.Settled.Count != 10 || r.Unsettled != 0 || r.SettledRate <= 0 || r.Verifications <= 0 || r.Processor <= 0 {
			t.Errorf("%s: got %+v, want 100 intents accepted, their 10 lists settled, and all rates", way, r)
		}
		if r.Heights == 0 || r.ChangesPerHeight < 2 || r.Decided.Count == 0 {
			t.Errorf("%s: got %+v, want heights that change balances, and times of decisions", way, r)
		}
	}
}
