package enginesim

import (
	"math"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// What happens to the home of a node while its process is down.

// A backup is a copy of a data directory and of the vote mark, and the time at which it was made.
type backup struct {
	disk *disk
	mark []byte
	at   time.Duration
}

func (n *node) backUp() {
	n.backup = backup{disk: n.disk.flushedCopy(), mark: slices.Clone(n.mark.text), at: n.w.now}
}

// changeHome does to a stopped node what an act does beside stopping it.
func (n *node) changeHome(kind ActKind) {
	switch kind {
	case PowerCut:
		n.disk.cutPower()
	case LoseMark:
		n.mark.text = nil
	case LoseDisk:
		n.restore(backup{disk: newDisk()})
	case OldDisk:
		n.restore(n.backup)
	case OldHome:
		n.restore(n.backup)
		n.mark.text = n.backup.mark
		n.waived = true
		n.unaware = true
		n.hadOldHome = true
	case LoseSlices:
		n.w.oracle.erased(n)
		must(sure(records.Open(storage.OpenOn(n.disk))).DeleteSlices(0, math.MaxUint32))
	case Resume:
		n.resume()
	case Move:
		n.move()
	default:
	}
}

// restore puts a backup in the place of the data directory.
func (n *node) restore(b backup) {
	n.replaceDisk(b.disk)
	n.loseVotes(b.at)
	n.w.oracle.erased(n)
	n.w.wallets.forgottenBy(n)
}

// resume does what `paradox resume` does.
func (n *node) resume() {
	if why := sure(records.ResumeOn(storage.OpenOn(n.disk), n.mark)); why != "" {
		n.w.note("the operator resumes %v: %s", n, why)
		n.w.reach(Resumed)
		n.waived = true
		n.mustHalt = false
	}
}

// move does what `paradox move out` and `paradox move in` do, without the keys and the frames of their file.
func (n *node) move() {
	old := storage.OpenOn(n.disk)
	must(sure(records.OpenVoteLogOn(old, n.key.public, n.mark)).Retire())

	votes := sure(records.ExportVotesOn(old, n.mark))

	n.mark = &markFile{}
	n.replaceDisk(n.disk.copyWithout(records.VoteKeys()))

	store := storage.OpenOn(n.disk)

	if votes == nil {
		n.loseVotes(0)
		return
	}

	must(records.ImportVotesOn(store, n.mark, votes))
}
