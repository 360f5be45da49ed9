package backend

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
)

func TestAnArchiveThatIsBehindNamesTheHeightThatItNeeds(t *testing.T) {
	for _, archive := range []bool{true, false} {
		be := &Backend{Config: Config{Settings: &config.Config{History: config.History{Archive: archive}}}}
		got := be.syncCheck(&consensus.Status{Height: 6})
		if strings.Contains(got.Remedy, "keeps height 7") != archive {
			t.Errorf("got the remedy %q, want it to name height 7: %v", got.Remedy, archive)
		}
	}
}
