// Package catalogues keeps a node's copy of the catalogues that its operator has listed.
//
// The copy is a folder with state.json and one folder of files per site. Files are written first, and an edition
// takes effect when state.json names it, in the same write as the notes of what it changes. So a node that is killed
// has the old edition, or the new one with its notes.
//
// Each site has a goroutine, so that a slow one delays no other. Nothing else causes a request.
package catalogues

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/plainerr"
)

const (
	// domainPoll is the pause between two polls of a domain, and the time limit of one. The next poll continues a
	// copy that has not finished.
	domainPoll = 10 * time.Minute
	// folderPoll is the pause for a folder, whose developer waits to see a new build.
	folderPoll = 2 * time.Second
	// maxSilence is how long a catalogue outlasts its site's last valid list.
	maxSilence = 7 * 24 * time.Hour
	// leastNoteLife is how long a change is shown, unless an ask can last longer.
	leastNoteLife = 30 * 24 * time.Hour
)

// Config has the parts and settings of a Keeper.
type Config struct {
	Dir     string
	Sites   []string // Sites has domains and absolute paths, in the order of their precedence.
	MaxSize int64    // MaxSize bounds the bytes of one site's editions.
	Network *intent.Network
	Logger  *slog.Logger
	Clock   func() time.Time

	// Transport makes the requests. The default is catalogue.NewTransport.
	Transport *http.Transport
}

// A Keeper keeps the copy up to date.
type Keeper struct {
	config  Config
	mirrors []*mirror
	current atomic.Pointer[catalogue.Set]

	mu       sync.Mutex // mu guards the rest.
	state    state      // state is what state.json has.
	editions map[*mirror][]*catalogue.Edition
}

// NetworkOf returns a network as package catalogue needs it.
func NetworkOf(n *intent.Network) catalogue.Network {
	return catalogue.Network{Name: n.Name, Hash: [32]byte(n.Hash), HasSigned: intent.HasSigned}
}

// New returns a keeper. It does no I/O.
func New(c Config) (*Keeper, error) {
	if c.Transport == nil {
		c.Transport = catalogue.NewTransport()
	}

	k := &Keeper{config: c, editions: map[*mirror][]*catalogue.Edition{}}

	for _, text := range c.Sites {
		site, err := catalogue.ParseSite(text, c.Transport)
		if err != nil {
			return nil, err
		}

		if !slices.ContainsFunc(k.mirrors, func(m *mirror) bool { return m.site.String() == site.String() }) {
			k.mirrors = append(k.mirrors, &mirror{config: c, site: site, store: storeOf(c.Dir, site.String())})
		}
	}

	return k, nil
}

// Current returns the catalogues to show. The result stays the same until they or the notes change.
func (k *Keeper) Current() *catalogue.Set { return k.current.Load() }

// Run polls the sites until ctx ends. It logs failures, because none is a reason to stop the node.
func (k *Keeper) Run(ctx context.Context) {
	if _, err := os.Stat(filepath.Join(k.config.Dir, stateName)); err != nil && len(k.mirrors) == 0 {
		return
	}

	k.restore(ctx)

	var group sync.WaitGroup

	for _, m := range k.mirrors {
		group.Go(func() { repeat(ctx, m.pause(), func() { k.poll(ctx, m) }) })
	}

	repeat(ctx, domainPoll, k.tidy)
	group.Wait()
	k.config.Transport.CloseIdleConnections()
}

func repeat(ctx context.Context, pause time.Duration, step func()) {
	for ctx.Err() == nil {
		step()

		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// restore shows the stored editions of the listed sites. It runs before the other goroutines.
func (k *Keeper) restore(ctx context.Context) {
	var err error

	k.state, err = readState(k.config.Dir, k.config.Network.Hash)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		k.config.Logger.Warn("the copy of the catalogues cannot be used, and is made again", "error", err)
	}

	for _, m := range k.mirrors {
		m.restore(ctx, k.state.statusOf(m.site.String()))

		k.editions[m] = m.held.editions
	}

	k.publish()
}

// poll brings one site's copy up to date.
func (k *Keeper) poll(ctx context.Context, m *mirror) {
	next := m.fetch(ctx)
	if ctx.Err() != nil {
		return
	}

	if err := k.commit(m, next); err != nil {
		m.partial = next.files()
		next = m.held
		next.Failure = plainerr.Text(err)
	}

	m.adopt(next)
}

// commit stores what a site has now, and then shows it.
func (k *Keeper) commit(m *mirror, next holding) error {
	k.mu.Lock()
	defer k.mu.Unlock()

	sites := k.listedSites()
	sites[slices.Index(k.mirrors, m)] = next.Status

	hasNewNotes, err := k.save(sites, k.state.notes)
	if err != nil {
		return err
	}

	if hasNewNotes || !slices.Equal(k.editions[m], next.editions) {
		k.editions[m] = next.editions
		k.publish()
	}

	return nil
}

// tidy drops old notes, and ends the catalogues of sites that the operator has removed.
func (k *Keeper) tidy() {
	k.mu.Lock()
	defer k.mu.Unlock()

	life := max(int64(leastNoteLife/time.Second), k.config.Network.MaxAge.Ask)

	hasNewNotes, err := k.save(k.listedSites(), k.state.since(k.config.Clock().Unix()-life))
	if hasNewNotes {
		k.publish()
	}

	if err == nil {
		err = removeOtherStores(k.config.Dir, k.state.Sites)
	}
	if err != nil {
		k.config.Logger.Warn("the copy of the catalogues cannot be cleaned up", "error", err)
	}
}

// listedSites returns the stored status of each mirror.
func (k *Keeper) listedSites() (sites []Status) {
	for _, m := range k.mirrors {
		sites = append(sites, k.state.statusOf(m.site.String()))
	}

	return sites
}

// save writes the state if it differs, with further notes for the cards that change.
func (k *Keeper) save(sites []Status, noted notes) (hasNewNotes bool, err error) {
	dir := k.config.Dir

	if !slices.EqualFunc(k.state.Sites, sites, func(a, b Status) bool { return slices.Equal(a.Signed, b.Signed) }) {
		noted = noted.with(dir, k.state.Sites, sites, k.config.Clock().Unix())
	}

	hasNewNotes = !reflect.DeepEqual(noted, k.state.notes)
	if !hasNewNotes && reflect.DeepEqual(sites, k.state.Sites) {
		return false, nil
	}

	next := state{Network: k.config.Network.Hash, Sites: sites, notes: noted}
	if err := next.write(dir); err != nil {
		return false, err
	}

	k.state = next

	return hasNewNotes, nil
}

func (k *Keeper) publish() {
	var studios []*catalogue.Studio

	for _, m := range k.mirrors {
		for _, e := range k.editions[m] {
			studios = append(studios, &catalogue.Studio{Edition: e, Domain: m.site.Domain, ReadFile: m.store.read})
		}
	}

	k.current.Store(catalogue.NewSet(studios, k.state.Changes).WithAspects(k.state.Aspects))
}
