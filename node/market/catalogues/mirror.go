package catalogues

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/sanitize"
)

var errUnfinished = errors.New("the copy did not finish within ten minutes; the next poll continues it")

// A holding is what the node has of one site.
type holding struct {
	Status

	// editions has an edition for each of Signed, unless its stored files are damaged.
	editions []*catalogue.Edition
}

// listedIn returns the holding without the issuers that a list lacks.
func (h holding) listedIn(l *catalogue.List) holding {
	isGone := func(s catalogue.Signed) bool { return l.IndexOf(s.Issuer) < 0 }
	h.Signed = slices.DeleteFunc(slices.Clone(h.Signed), isGone)
	h.editions = slices.DeleteFunc(slices.Clone(h.editions), func(e *catalogue.Edition) bool { return isGone(e.Signed) })

	return h
}

func (h holding) files() map[catalogue.CID]bool {
	files := map[catalogue.CID]bool{}
	for _, s := range h.Signed {
		files[s.Index] = true // Even a damaged edition's index is needed, to note what the next one changes.
	}

	for _, e := range h.editions {
		for c := range e.Files() {
			files[c] = true
		}
	}

	return files
}

// A mirror copies one site.
type mirror struct {
	config Config
	site   catalogue.Site
	store  store

	// held and partial belong to the site's goroutine. partial has the files of the latest attempt if it failed,
	// which are kept for the next one, but not served.
	held    holding
	partial map[catalogue.CID]bool
}

func (m *mirror) pause() time.Duration {
	if m.site.Folder != "" {
		return folderPoll
	}

	return domainPoll
}

func (m *mirror) hasLapsed() bool {
	return m.config.Clock().Sub(time.Unix(m.held.Listed, 0)) >= maxSilence
}

// restore checks the stored editions again, without a request. Those that have lapsed wait for a valid list.
func (m *mirror) restore(ctx context.Context, stored Status) {
	m.held = holding{Status: stored}
	m.held.Failure = "" // A failure that lasts is logged once in each run.

	if m.hasLapsed() {
		return
	}

	fetch := func(_ context.Context, c catalogue.CID, _ int) ([]byte, error) { return m.store.read(c) }
	read := catalogue.Reader{Fetch: fetch, MaxSize: m.config.MaxSize, MaxFaults: math.MaxInt}.Read(ctx, stored.Signed)
	m.held.editions = read.Editions

	if read.Err() != nil {
		m.partial = read.Fetched
	}
}

// fetch copies the files that the store lacks, and returns what the node should hold from now on.
func (m *mirror) fetch(ctx context.Context) holding {
	ctx, cancel := context.WithTimeoutCause(ctx, domainPoll, errUnfinished)
	defer cancel()

	next := m.held

	list, err := m.site.List(ctx, NetworkOf(m.config.Network))
	if err == nil {
		next, err = m.follow(ctx, list)
	} else if m.hasLapsed() {
		next = next.listedIn(new(catalogue.List))
		m.partial = nil
	}

	next.Failure = ""
	if err != nil {
		next.Failure = sanitize.Line(plainerr.Text(err))
	}

	return next
}

// follow returns the editions of a valid list. With an error, it returns the last good ones of the list's issuers.
func (m *mirror) follow(ctx context.Context, list *catalogue.List) (holding, error) {
	next := m.held.listedIn(list)
	next.Listed = m.config.Clock().Truncate(domainPoll).Unix() // Rounding spares a folder's polls a write.
	m.partial = nil

	if slices.Equal(next.Signed, list.Own) && len(next.editions) == len(list.Own) && m.store.hasAll(next.files()) {
		return next, nil
	}

	read := catalogue.Reader{Fetch: m.copyFile, MaxSize: m.config.MaxSize, MaxFaults: 1}.Read(ctx, list.Own)
	if err := read.Err(); err != nil {
		m.partial = read.Fetched

		return next, err
	}

	next.Signed = list.Own
	next.editions = read.Editions

	return next, nil
}

// copyFile is a catalogue.FetchFunc that asks the site only for what the store lacks.
func (m *mirror) copyFile(ctx context.Context, c catalogue.CID, limit int) ([]byte, error) {
	if file, err := m.store.read(c); err == nil && len(file) <= limit {
		return file, nil
	}

	file, err := m.site.Fetch(ctx, c, limit)
	if err != nil {
		return nil, err
	}

	return file, m.store.write(c, file)
}

// adopt replaces the holding, logs the difference, and deletes the files that are no longer needed.
func (m *mirror) adopt(next holding) {
	log := m.config.Logger.With("site", m.site.String())

	if next.Failure != "" && next.Failure != m.held.Failure {
		log.Warn("a site's catalogues cannot be updated", "error", next.Failure, "shown", len(next.editions))
	}
	if !slices.Equal(next.Signed, m.held.Signed) || (next.Failure == "" && m.held.Failure != "") {
		log.Info("a site's catalogues are updated", "shown", len(next.editions))
	}

	m.held = next
	needed := next.files()
	maps.Copy(needed, m.partial)

	if err := m.store.keepOnly(needed); err != nil {
		log.Warn("a site's old files cannot be deleted", "error", err)
	}
}
