package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestAnItemIsAuctionedAndBidBack(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--window=5s")
	bob := n.sessionKey("bob")
	sword := n.treasury.String() + "/sword"
	linkOf := func(args ...string) string {
		words := strings.Fields(n.must(append(args, "-y")...))
		return words[len(words)-1]
	}

	n.must("wallet", "open", bob.address, "TUSD", "-y")
	n.must("pay", "20", "TUSD", bob.address, "--wait=confirmed", "-y")
	n.says(t, 1, []string{"there is no item"}, "auction", "open", "sword", "5", "TUSD", "-y")
	n.must("intent", "issue", "sword", "--wait=settled", "-y")

	lot := linkOf("auction", "open", "sword", "5", "TUSD", "--step=1", "--for=15s")
	bids := n.write("bids.txt", "\ufeff%s.\r\n%s\r\ndamaged\r\n",
		linkOf("bid", "place", lot, "7", "--key", bob.file), linkOf("bid", "place", lot, "70", "--key", bob.file))

	n.says(t, 2, []string{"in steps of 1 TUSD"}, "bid", "place", lot, "7.5", "--key", bob.file, "-y")
	n.says(t, 0, []string{lot}, "auction", "show")
	n.says(t, 0, []string{"open:", "uncovered:"}, "bid", "show", "--key", bob.file)
	n.says(t, 2, []string{"damaged  link 3", "skip     70 TUSD", "best     7 TUSD", "pass --yes"},
		"auction", "close", lot, bids)
	n.says(t, 2, []string{"missing.txt"}, "auction", "close", lot, bids, filepath.Join(n.dir, "missing.txt"), "-y")
	n.says(t, 0, []string{"link 3", "70 TUSD of", bob.address + " for 7 TUSD"}, "auction", "close", lot, bids, "-y")
	n.says(t, 0, []string{`"state":"won"`}, "auction", "close", lot, bids, "-y", "--json")

	n.says(t, 0, []string{"sword is your item " + sword}, "intent", "ask", "sword", "20", "TUSD", "--key", bob.file, "-y")
	n.says(t, 2, []string{"a bidder can buy it for 20 TUSD", "pass --yes"},
		"auction", "open", "sword", "30", "TUSD", "--for=0.5d", "--key", bob.file)

	regretted := linkOf("bid", "place", sword, "9", "TUSD")
	n.says(t, 2, []string{"the seller can still take 9 TUSD"}, "bid", "place", sword, "3", "TUSD")
	n.must("bid", "withdraw", "Forget <"+regretted+">, please.", "-y")
	n.says(t, 1, []string{"withdrawn"}, "bid", "accept", regretted, "--key", bob.file, "-y")
	n.says(t, 0, []string{"for 8 TUSD"},
		"bid", "accept", linkOf("bid", "place", sword, "8", "TUSD"), "--key", bob.file, "-y")
}
