//go:build linux

package cli

import "testing"

func TestAFoundingKeepsTheFeeOwnerOfItsTemplate(t *testing.T) {
	t.Parallel()

	g := newGarden(t)
	g.at("first", g.found("--founders 1 --yes")).ends(exitOK, "Next: paradox run")
	g.at("second", g.found("--founders 1 --yes --from "+g.path("first/network.json"))).ends(exitOK, "Next: paradox run")

	key, err := loadWallet(g.path("first/wallet.json"), nil)
	must(t, err)

	for _, home := range []string{"first", "second"} {
		f, err := readNetwork(g.path(home + "/network.json"))
		must(t, err)

		if want := publicOf(key); f.FeeOwner != want {
			t.Errorf("%s: got the fee owner %s, want %s", home, f.FeeOwner, want)
		}
	}
}
