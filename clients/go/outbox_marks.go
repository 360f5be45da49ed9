package client

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/duplicates"
)

const (
	// marksDir has the mark of each reference, as JSON.
	marksDir = "marks"
	// wishNameLength keeps the names of a full list within the header that common proxies allow.
	wishNameLength = 12
	// markSize is the size to which spaces fill a mark, which is more than any has. So a mark overwrites the last one
	// in one write, and without the truncation at which some file systems go to the disk.
	markSize = 192
)

// A mark has the name, the stage and the end of a record with a reference. It is written apart from the record, so the
// last two count only for the signature for which they were written.
type mark struct {
	// Name is the record's name at nodes. If it is empty, that is the beginning of the reference's hash.
	Name string `json:"name,omitempty"`
	// Stage is empty if the record does not show whether its last call was refused.
	Stage outboxstate.Stage `json:"stage"`
	// Sig is the signature of the last attempt.
	Sig []byte `json:"sig"`
	// End is Settled once a verified receipt has shown that, and Dropped once a restart has reported that the expired
	// intent has no receipt. It only keeps restarts from asking again, and a repeat does not rely on it.
	End State `json:"end,omitempty"`
}

// newMark returns the mark of a job's first signature. Anyone could test a guess against the hash of a reference, so
// the name is random, unless the reference is public or other outboxes must send the same name.
func newMark(j *job, s *intent.Signed) mark {
	isPublic := j.Reference == s.Memo || j.Reference == referenceByContent(withoutFee(s.Intent))
	if isPublic || j.WarnOfRival || j.Contested {
		return mark{}
	}

	name := make([]byte, hex.DecodedLen(wishNameLength))
	_, _ = rand.Read(name) // It cannot fail.

	return mark{Name: hex.EncodeToString(name)}
}

// wish returns the name by which a node tells this wish from another with an equal intent.
func (r *record) wish() string {
	plain := r.name[:min(len(r.name), wishNameLength)]

	switch {
	case r.warnOfRival:
		return plain + duplicates.Mark + duplicates.TagOf(r.judgedRival)
	case r.mark.Name != "":
		return r.mark.Name
	}

	return plain
}

func markFile(name string) string { return filepath.Join(marksDir, name+".json") }

// readMark completes a record with its mark. A damaged mark is none, which only keeps a restart from sending it.
func (r *record) readMark(dir string) {
	text, _ := os.ReadFile(filepath.Join(dir, markFile(r.name))) // Records of 0.10.0 have none.
	if r.suffix != keptSuffix || json.Unmarshal(text, &r.mark) != nil {
		r.mark = mark{}
		return
	}

	if !slices.Equal(r.mark.Sig, r.last().Sig[:]) {
		r.mark.Stage = ""
		r.mark.End = ""
	}

	switch hasNote := r.note == refusedSuffix; {
	case r.mark.Stage == "", r.stage == outboxstate.Paid, r.note != "" && !hasNote:
	case isRefusal(r.mark.Stage) == hasNote:
		r.stage = r.mark.Stage
	default: // The stage has no note, or only one of the two was written.
		r.stage = outboxstate.Stalled
	}
}

// isMarkedTaken reports whether the mark says that a node has taken the last attempt, and no more.
func (r *record) isMarkedTaken() bool {
	return r.mark.Stage == outboxstate.Taken && r.mark.End == "" && slices.Equal(r.mark.Sig, r.last().Sig[:])
}

// hasCurrentMark reports whether a call can leave a mark that says taken as it is. The mark's time dates the last call,
// so it must not stay behind a receipt, which a restart would then trust.
func (o *Outbox) hasCurrentMark(r *record) bool { return r.isMarkedTaken() && !o.hasNewReceipt(r) }

// hasEnded reports whether a restart has nothing to do for a reference.
func (r *record) hasEnded() bool { return r.note != "" || r.mark.hasEnded() }

func (m mark) hasEnded() bool { return m.End != "" || isRefusal(m.Stage) }

// isRefusal reports whether the last call of a wish in a stage was refused.
func isRefusal(stage outboxstate.Stage) bool {
	return stage == outboxstate.Refused || stage == outboxstate.Stalled || stage == outboxstate.Barred
}

// writeMark stores a record's mark with a stage.
func (o *Outbox) writeMark(r *record, stage outboxstate.Stage) error {
	next := mark{Name: r.mark.Name, Stage: stage}

	switch {
	case stage == outboxstate.Paid:
		next.Stage = outboxstate.Taken
		next.End = Settled
	case isDecided(stage): // Notes show the rest.
		next.Stage = outboxstate.Taken
	case stage == outboxstate.New:
		next.Stage = outboxstate.Uncertain
	}

	if next.Stage == outboxstate.Taken && next.End == "" && o.hasCurrentMark(r) {
		return nil
	}

	// The tag comes first. A new mark does not break the index's seal, so after a kill nothing would add the tag.
	if r.mark.hasEnded() && !next.hasEnded() {
		o.indexes.open.Tag(r.reopened())
	}

	return o.replaceMark(r, next)
}

// replaceMark waits for the disk only at a refusal: a restart sends what is uncertain, and a node has what is taken.
func (o *Outbox) replaceMark(r *record, next mark) error {
	hadMark := r.mark.Sig != nil
	r.mark = next
	r.mark.Sig = r.last().Sig[:]

	text, err := json.Marshal(r.mark)
	if err != nil {
		return err
	}

	path := filepath.Join(o.dir, markFile(r.name))
	text = fmt.Appendf(nil, "%-*s", markSize, text)

	switch {
	case isRefusal(next.Stage):
		_ = os.Mkdir(filepath.Dir(path), 0o700) // It usually exists.
		return atomicfile.Write(path, text, 0o600)
	case hadMark:
		return overwrite(path, text, 0)
	}

	return writeUnflushed(path, text) // A damaged mark can have any size.
}
