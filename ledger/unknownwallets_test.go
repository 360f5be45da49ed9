package ledger

import "testing"

func TestRepeatedQuestionsAboutUnknownWalletsDisplaceNoActiveOnes(t *testing.T) {
	const wallets, active = 2000, 100

	below, pay := walletsOnDisk(wallets)
	c := LoadCache(testFile(), below, wallets*60)

	for n := range 5 * active {
		pay(c, n%active)
	}

	for n := range 2 * wallets {
		pay(c, wallets+n/2)
	}

	below.reads = 0
	v := StateReader{file: testFile(), table: c}

	for n := range active {
		_, _, _ = v.Account(keyOf("player", n), v.file.Mints[0].Mint)
	}

	if below.reads > active/4 {
		t.Errorf("%d active wallets: got %d reads, want next to none", active, below.reads)
	}
}
