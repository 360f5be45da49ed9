package main

const (
	check   = "agreement/check.go"
	votes   = "agreement/votes.go"
	views   = "agreement/views.go"
	receive = "agreement/receive.go"
	restore = "agreement/restore.go"
	peer    = "agreement/peer.go"
	effects = "agreement/effects.go"
	future  = "agreement/future.go"
)

// mutants are the checks that must be missed when they are gone.
//
//nolint:gochecknoglobals // a table
var mutants = []mutant{
	// Certificates and justifications.
	{"lock-of-any-view", check, "p.View != v.LockView || p.Digest", "p.Digest"},
	{"lock-of-any-header", check, "p.View != v.LockView || p.Digest != v.Digest", "p.View != v.LockView"},
	{"decision-unchecked", check, "err = c.signatures(Commit, cert.View, h.Digest, cert.Signatures)", "_ = cert.Signatures"},
	{"decision-of-any-view", check, "cert == nil || cert.View != msg.View ||", "cert == nil ||"},
	{"signer-twice", check, "if !member || place <= last {", "if !member || place < last {"},
	{"signers-no-quorum", check, "if !c.com.quorum(w) {\n\t\treturn fmt.Errorf(\"signatures", "if w == 0 {\n\t\treturn fmt.Errorf(\"signatures"},
	{"change-twice", check, "place <= last || v.Kind", "place < last || v.Kind"},
	{"change-of-any-view", check, " || v.View != msg.View || v.Instance", " || v.Instance"},
	{"changes-no-quorum", check, "if !c.com.quorum(w) {\n\t\treturn nil,", "if w == 0 {\n\t\treturn nil,"},
	{"change-lock-ahead", check, "if v.Locked && v.LockView >= v.View || !v.Locked", "if !v.Locked"},
	{"stale-prepared-value", check, "(highest.Digest != h.Digest || h.View > highest.LockView)", "h.View > highest.LockView"},
	{"old-header-as-fresh", check, "case highest == nil && h.View != msg.View:", "case highest == nil && h.View > msg.View:"},
	{"own-lock-ahead", check, "if msg.LockView >= msg.View {", "if msg.LockView > msg.View {"},
	{"digest-of-another-header", check, "if err == nil && h.Digest != digest {", "if err == nil && h.Digest == digest && false {"},
	{"header-of-another-instance", check, "|| h.Instance != c.cfg.Instance:", "&& h.Instance != c.cfg.Instance:"},
	{"batch-of-any-size", check, "h.Bytes > c.cfg.MaxBatchBytes:", "h.Bytes > c.cfg.MaxBatchBytes<<20:"},
	{"justification-in-view-0", check, "if len(msg.Changes) > 0 || msg.Prepared != nil {\n\t\t\treturn h, errors.New(\"a proposal of view 0", "if len(msg.Changes) > 99 {\n\t\t\treturn h, errors.New(\"a proposal of view 0"},
	{"certificate-without-lock", check, "case highest == nil && msg.Prepared != nil:", "case highest == nil && msg.Prepared != nil && false:"},

	// Votes.
	{"sent-before-logged", votes, "\tif !m.broken(mutation.VoteWithoutLog) {", "\tm.emit(Broadcast{msg})\n\tif !m.broken(mutation.VoteWithoutLog) {"},
	{"log-failure-ignored", effects, "return fmt.Errorf(\"agreement: %w: %w\", ErrLog, err)", "_ = fmt.Errorf(\"%w\", ErrLog)"},
	{"log-unflushed", "node/records/votelog.go", "record, storage.Durable)", "record, storage.Buffered)"},
	{"prepares-refused", votes, "p == nil || p.refused || !m.votes() || !m.valid[p.header.Digest]", "p == nil || !m.votes()"},
	{"commits-unprepared-itself", votes, "if mine == nil || mine.Digest != p.header.Digest {", "if mine == nil {"},
	{"first-lock-stays", votes, "\tm.lock = &lock{body", "\tif m.lock != nil {\n\t\tm.cast(&Message{Vote: Vote{Kind: Commit, View: m.view, Digest: p.header.Digest}}, m.lock)\n\t\treturn true\n\t}\n\tm.lock = &lock{body"},
	{"twin-unnoticed", receive, "\tm.Silence()\n\tm.emit(KeyConflict{*v})", "\t_ = v"},
	{"contradiction-unnoticed", receive, "\tm.emit(ReportEvidence{NewEvidence(a, b)})", "\t_, _ = a, b"},
	{"unsigned-lock-compared", "agreement/evidence.go",
		"return bytes.Equal(a.Sign", "return a.Locked == b.Locked && bytes.Equal(a.Sign"},
	{"unsigned-lock-decoded", "agreement/codec.go", "case m.hasUnsignedLock():", "case m.hasUnsignedLock() && false:"},

	// Views and time.
	{"timers-do-not-grow", views, "\t\td += d / 2", "\t\td += 0"},
	{"timer-not-extended", views, "more > 0 {\n", "more < 0 {\n"},
	{"a-third-is-joined", "agreement/committee.go", "return 3*weight > c.total }", "return 3*weight >= c.total }"},
	{"laggards-unanswered", receive, "\tm.emit(Send{To: msg.From, Message: decided})", "\t_ = decided"},

	// Restarts and other instances.
	{"first-lock-restored", restore, "l.cert.View >= m.lock.cert.View", "l.cert.View < m.lock.cert.View"},
	{"older-log-unnoticed", "node/records/votelog.go", "case l.next < l.marked:", "case l.next < l.marked && key == intent.Key{}:"},
	{"mark-not-raised", "node/records/votelog.go", "l.mark.set(l.next + 1)", "l.mark.set(0)"},
	{"lost-votes-unnoticed", "node/records/votelog.go", "missing || n != l.next", "missing && n != l.next"},
	{"log-ahead-ignored", restore, "\t\tcase order > 0:\n\t\t\treturn nil, fmt.Errorf(\"%w: it holds a vote of %+v, not yet %+v\", ErrLogAhead, rec.message.Instance, inst)\n", ""},
	{"future-unverified", future, "if !f.verify(m.From, m.SigningBytes(f.net), m.Sig) {", "if m.Kind == 0 {"},
	{"all-views-kept", peer, "if len(views) <= maxViewsKept {", "if len(views) <= maxViewsKept<<20 {"},
}
