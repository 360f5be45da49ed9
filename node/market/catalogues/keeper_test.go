package catalogues

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
)

func (w *world) wantRequests(when string, want int) {
	w.Helper()

	if got := w.takeRequests(); len(got) != want {
		w.Fatalf("%s: got the requests %v, want %d", when, got, want)
	}
}

func TestWithoutSitesNothingIsFetchedOrStored(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start()
		w.pass(day)
		w.wantCup(1, "")
		w.wantRequests("without sites", 0)

		w.must(os.Mkdir(w.config.Dir, 0o700)) // This fails if the keeper has made the folder.
		w.start()

		if got, _ := os.ReadDir(w.config.Dir); len(got) != 0 {
			w.Errorf("got %v in the operator's own folder, want nothing", got)
		}
	})
}

func TestOnlyMissingFilesAreFetched(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start(domain, "https://STUDIO.example.com/")
		w.wantRequests("at the start", 5)
		w.start(domain)
		w.wantRequests("after a restart", 1)

		w.publish(domain, w.studio(1, "new"))
		w.answer(domain, newPicture, nil)
		w.pass(time.Hour)
		w.wantRequests("with half an edition", 4)

		half, _ := w.studio(1, "new").Build()
		if _, _, err := w.keeper.Current().File(half.Index); !errors.Is(err, fs.ErrNotExist) {
			w.Errorf("a file of half an edition: got %v, want it not served", err)
		}

		w.wantRequests("for a visitor", 0)
		w.publish(domain, w.studio(1, "new"))
		w.pass(time.Hour)
		w.wantRequests("for the other half", 2)
		w.wantCup(1, "new")
	})
}

func TestAKillDuringAnUpdateLosesNeitherEditionNorNote(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start(domain)
		w.publish(domain, w.studio(1, "new"))
		w.answer(domain, newPicture, stall)
		w.pass(domainPoll + time.Second)

		killed := filepath.Join(w.TempDir(), "killed")
		w.must(os.CopyFS(killed, os.DirFS(w.config.Dir)))

		w.config.Dir = killed
		w.must(os.WriteFile(w.wantStored(6)[0]+".new", []byte("half"), 0o600))
		w.start(domain)
		w.wantCup(1, "old")

		w.publish(domain, w.studio(1, "new"))
		w.pass(time.Hour)
		w.wantCup(1, "new")
		w.wantNote(cupOf(1), true)
		w.wantStored(4)
	})
}

func TestAnEditionWaitsUntilItsNotesAreStored(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start(domain)

		obstacle := filepath.Join(w.config.Dir, stateName+".new")
		w.must(os.MkdirAll(filepath.Join(obstacle, "full"), 0o700))
		w.publish(domain, w.studio(1, "new"))
		w.pass(time.Hour)
		w.wantCup(1, "old")

		w.must(os.RemoveAll(obstacle))
		w.takeRequests()
		w.pass(time.Hour)
		w.wantRequests("once the state can be written", 1)
		w.wantCup(1, "new")
		w.wantNote(cupOf(1), true)
	})
}

func TestDamagedFilesAreFetchedAgain(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start(domain)

		for _, path := range append(w.wantStored(4), filepath.Join(w.config.Dir, stateName)) {
			w.must(os.WriteFile(path, []byte("damaged"), 0o600))
			w.start(domain)
			w.wantCup(1, "old")
			w.wantNote(cupOf(1), false)
		}

		w.must(os.RemoveAll(string(storeOf(w.config.Dir, domain))))
		w.pass(time.Hour)
		w.wantCup(1, "old")

		w.must(os.RemoveAll(string(storeOf(w.config.Dir, domain))))
		w.publish(domain, w.studio(1, "new"))
		w.start(domain)
		w.wantNote(cupOf(1), true)
	})
}

func TestACatalogueEnds(t *testing.T) {
	for name, end := range map[string]func(*world){
		"when the operator removes it": func(w *world) { w.start() },
		"when the list is empty": func(w *world) {
			w.serveList(domain)
			w.pass(time.Hour)
		},
		"when the list has only a broken other one": func(w *world) {
			w.serveList(domain, w.studio(2, "").Sign(catalogue.CID{1}))
			w.pass(time.Hour)
		},
		"after seven days without a list": func(w *world) {
			w.answer(domain, catalogue.ListName, nil)
			w.pass(7*day - time.Hour)
			w.start(domain)
			w.wantCup(1, "old")
			w.pass(2 * time.Hour)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.publish(domain, w.studio(1, "old"))
				w.start(domain)
				end(w)
				w.wantCup(1, "")
				w.wantStored(0)

				w.publish(domain, w.studio(1, "new"))
				w.start(domain)
				w.wantCup(1, "new")
				w.wantNote(cupOf(1), true)
			})
		})
	}
}

func TestANodeThatWasOffForWeeksNotesNoChange(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start(domain)
		w.stop()
		w.pass(20 * day)
		w.start(domain)
		w.wantCup(1, "old")
		w.wantNote(cupOf(1), false)
	})
}

func TestANoteLastsThirtyDaysOrAsLongAsAnAsk(t *testing.T) {
	for ask, life := range map[time.Duration]time.Duration{day: 30 * day, 90 * day: 90 * day} {
		inWorld(t, func(w *world) {
			w.config.Network.MaxAge.Ask = int64(ask.Seconds())
			w.publish(domain, w.studio(1, "old"), w.studio(2, "old"))
			w.start(domain)
			w.publish(domain, w.studio(1, "new"), w.studio(2, "old"))
			w.start(domain)
			w.wantNote(cupOf(2), false)

			w.pass(life - time.Hour)
			w.start(domain)
			w.wantNote(cupOf(1), true)
			w.pass(2 * time.Hour)
			w.wantNote(cupOf(1), false)
		})
	}
}

func TestTheFirstDomainCounts(t *testing.T) {
	inWorld(t, func(w *world) {
		nft := ledger.DepositedItem(intent.Key{7})

		for n, host := range []string{domain, otherDomain} {
			shared := w.studio(1, host)
			shared.Domain = host
			own := shared
			own.Key = keyOf(byte(2 + n))
			own.Mints = map[intent.Key]cataloguetest.Card{{7}: {Name: host}}
			w.publish(host, shared, own)
		}

		w.start(domain)

		for _, sites := range [][]string{{domain, otherDomain}, {otherDomain, domain}} {
			w.start(sites...)
			w.wantCup(1, sites[0])
			w.wantNote(cupOf(1), sites[0] != domain)
			w.wantNote(nft, sites[0] != domain)

			if m, _ := w.keeper.Current().Find(nft); !m.IsMint || m.Studio.Domain != sites[0] {
				w.Errorf("got %+v, want the mint's card of %s", m, sites[0])
			}
		}
	})
}

func TestAFolderShowsNoDomainAndWaitsForNoOtherSite(t *testing.T) {
	inWorld(t, func(w *world) {
		folder := filepath.Join(w.TempDir(), "site")
		w.answer(domain, catalogue.ListName, stall)
		w.start(domain, folder)
		w.studio(1, "old").Write(w, folder)
		w.pass(folderPoll)
		w.wantCup(1, "old")

		if got := w.keeper.Current().Studios()[0].Domain; got != "" {
			w.Errorf("got the domain %q, want none", got)
		}
	})
}

func TestAnotherNetworksCopyIsNotShown(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publish(domain, w.studio(1, "old"))
		w.start(domain)

		w.config.Network = &intent.Network{Name: "successor", Hash: intent.Hash{2}}
		w.start(domain)
		w.wantCup(1, "")
		w.wantStored(0)
	})
}
