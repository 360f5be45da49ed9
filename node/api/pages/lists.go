package pages

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/phantom-paradox/paradox/wire"
)

// The pages that list rounds and members, and those of receipts and health.

func (s *Site) roundsPage(ctx context.Context, r *http.Request, l *leaf) error {
	list, err := s.Source.Rounds(ctx, wire.Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return err
	}

	l.Title = "Heights"
	l.Raw = "/api/rounds"
	l.Rounds = list.Rounds
	l.Next = list.Next
	l.Paged = cursor(r) != ""
	l.Notice = list.Notice
	l.Live = l.Paged
	l.Streams = !l.Paged
	return nil
}

func (s *Site) membersPage(ctx context.Context, _ *http.Request, l *leaf) error {
	list, err := s.Source.Evidence(ctx)
	if err != nil {
		return err
	}

	l.Title = "Members"
	l.Raw = "/api/network"
	l.Members = l.network.Members
	l.Changes = l.network.Changes
	l.Amendments = l.network.Amendments
	l.PendingAmendments = l.network.PendingAmendments
	l.Evidence = list.Evidence
	l.Live = true

	l.Status, err = s.Source.Status(ctx)
	if err != nil {
		return err
	}

	l.Attendance = s.attendanceOf(ctx, l)
	return nil
}

// receiptPage has no content of the node's: the browser checks what it is given.
func (s *Site) receiptPage(_ context.Context, _ *http.Request, l *leaf) error {
	l.Title = "Check a receipt"
	return nil
}

// Total returns the weight of all members.
func (l *leaf) Total() (sum uint32) {
	for _, m := range l.network.Members {
		sum += uint32(m.Weight)
	}
	return sum
}

// Wanted reports whether a request comes from a person's browser rather than from a program.
func Wanted(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasPrefix(r.Header.Get("Accept"), "text/html")
}

// orNil returns an answer, or nil if it has failed.
func orNil[T any](answer *T, err error) *T {
	if err != nil {
		return nil
	}

	return answer
}

// listedPeers is how many peers Health lists.
const listedPeers = 200

// LinkedMembers counts the members among the listed peers.
func (l *leaf) LinkedMembers() (n uint64) {
	for _, p := range l.Peers.Peers {
		if p.Member != "" {
			n++
		}
	}

	return n
}

// WindowNote returns what happens next to the height that is being confirmed.
func (l *leaf) WindowNote() string {
	switch w := l.Status.Window; {
	case w.Closed:
		return fmt.Sprintf("height %d is settling", w.Height)
	case w.Due > 0:
		return fmt.Sprintf("height %d closes in %d s", w.Height, max(0, w.Due-l.Status.Time))
	default:
		return fmt.Sprintf("for height %d", w.Height)
	}
}

// Health shows the node's health to a person. The status is the one that programs get.
func (s *Site) Health(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), pageTime)
	defer cancel()

	h, err := s.Source.Health(ctx)
	if err != nil {
		s.Problem(w, r, err)
		return
	}

	l := s.newLeaf()
	l.Title = "Health"
	l.Raw = "/health"
	l.Health = h
	l.Again = h.Status != wire.Healthy
	l.Live = true

	// The page leaves out what the node does not report, and the checks say why.
	l.Status = orNil(s.Source.Status(ctx))
	l.Stats = orNil(s.Source.Stats(ctx))
	l.Peers = orNil(s.Source.Peers(ctx, wire.Page{Limit: listedPeers}))
	l.network = cmp.Or(orNil(s.Source.Network(ctx)), l.network)
	l.Attendance = s.attendanceOf(ctx, l)

	status := http.StatusOK
	if h.Status == wire.Unhealthy {
		status = http.StatusServiceUnavailable
	}
	s.writePage(w, r, status, "health", l)
}
