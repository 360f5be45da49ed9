package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A wallet that signed more than it has learns it at once, and which intent holds up the others.
func TestAnIntentThatIsNotCoveredIsNamed(t *testing.T) {
	d := newScriptedNode(t)
	const why = `"pending":{"code":"uncovered","detail":"it takes 100, and the wallet has 50"}`
	id := intent.TextID([]byte("an intent"))
	d.answer = func(int32) string { return fmt.Sprintf(`{"results":[{"id":%q,"state":"pending",%s}]}`, id, why) }
	d.says(0, "is pending, uncovered: it takes 100, and the wallet has 50", "intent", "pay", "1", "USD", intent.Key{9}.String(), "-y")

	d.status = `{"id":"ID","state":"pending",` + why + `}`
	text := d.says(1, "paradox intent cancel", "intent", "pay", "1", "USD", intent.Key{9}.String(),
		"-y", "--wait", "settled", "--timeout", "2s")
	if strings.Contains(text, "goes on by itself") {
		t.Errorf("got %q, want no promise that it goes on", text)
	}

	d.says(1, "it waits: uncovered, it takes 100", "intent", "pay", "2", "USD", intent.Key{9}.String(),
		"-y", "--wait", "settled", "--timeout", "2s")

	first := intent.TextID([]byte("the one before"))
	d.answer = func(int32) string {
		return fmt.Sprintf(`{"results":[{"id":%q,"state":"pending","pending":{"code":"uncovered","detail":"it waits","blocked_by":%q}}]}`, id, first)
	}
	d.says(0, "paradox intent cancel "+first.String(), "intent", "pay", "3", "USD", intent.Key{9}.String(), "-y")

	d.says(0, "no pending intents", "intent", "list")
	d.pending = []intent.ID{id}
	d.status = fmt.Sprintf(`{"id":"ID","state":"pending","intent":{"kind":"pay","amount":"1500000","mint":%q},%s}`, d.net.Mints[0].Mint, why)
	list := d.says(0, "1.5 USD", "intent", "list")
	for _, want := range []string{id.String(), "pay", "uncovered: it takes 100"} {
		if !strings.Contains(list, want) {
			t.Errorf("got %q, want %q in it", list, want)
		}
	}
}
