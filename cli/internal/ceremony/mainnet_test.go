package ceremony

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// draftOnMainnet returns the draft of default options after a change.
func draftOnMainnet(t *testing.T, change func(*Options)) *network.File {
	t.Helper()

	key := intent.Key{1}.String()
	o := &Options{
		Name: "garden", ProgramID: key, Cluster: clusters.Mainnet, FeeOwner: key, Mints: []string{"USD:" + key + ":6"},
		Now: time.Unix(1_800_000_000, 0), Note: t.Logf,
	}
	change(o)

	f, err := o.Draft()
	if err != nil {
		t.Fatal(err)
	}

	return f
}

func templateOf(t *testing.T, f *network.File) string {
	t.Helper()

	path := filepath.Join(t.TempDir(), "template.json")
	if err := write(path, f.DraftJSON(DraftNotice)); err != nil {
		t.Fatal(err)
	}

	return path
}

func TestMainnetHasAWindowUnlessTheFoundersChooseOtherwise(t *testing.T) {
	withWindow := templateOf(t, draftOnMainnet(t, func(o *Options) { o.Window = time.Minute }))
	without := templateOf(t, draftOnMainnet(t, func(o *Options) { o.NoWindow = true }))

	for name, c := range map[string]struct {
		change func(*Options)
		want   time.Duration
	}{
		"by default":             {func(*Options) {}, 30 * time.Second},
		"with prompt sessions":   {func(o *Options) { o.PromptSessions = true }, 30 * time.Second},
		"a template without one": {func(o *Options) { o.Template = without }, 30 * time.Second},
		"a template with one":    {func(o *Options) { o.Template = withWindow }, time.Minute},
		"--window":               {func(o *Options) { o.Window = 5 * time.Second }, 5 * time.Second},
		"--tick":                 {func(o *Options) { o.TickSeconds = 1 }, 0},
		"the answer none":        {func(o *Options) { o.NoWindow = true }, 0},
		"devnet":                 {func(o *Options) { o.Cluster = "devnet" }, 0},
	} {
		var got time.Duration
		if p := draftOnMainnet(t, c.change).Params; p.Slice > 0 {
			got = time.Duration(p.MaxWait) * time.Millisecond
		}

		if got != c.want {
			t.Errorf("%s: got a window of %s, want %s", name, got, c.want)
		}
	}
}

func TestDustCostsAMainnetCommitteeLittleByDefault(t *testing.T) {
	const want = " 5.8 SOL"

	if got := BusyYear(draftOnMainnet(t, func(*Options) {})); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	if got := BusyYear(draftOnMainnet(t, func(o *Options) { o.TickSeconds = 1 })); strings.Contains(got, "--window") {
		t.Errorf("with --tick: got %q, want no advice", got)
	}
}

func TestADraftHasNoEndpointThatMayContainAKey(t *testing.T) {
	want := []string{"https://api.mainnet-beta.solana.com"}
	all := []string{"https://rpc.example.org/?api-key=secret", want[0], "https://secret.example.org"}

	old := draftOnMainnet(t, func(*Options) {})
	old.RPC = all

	for name, change := range map[string]func(*Options){
		"--rpc":  func(o *Options) { o.RPC = all },
		"--from": func(o *Options) { o.Template = templateOf(t, old) },
	} {
		if got := draftOnMainnet(t, change).RPC; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
