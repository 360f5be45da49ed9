package records

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A Waiver is a reason to vote with an incomplete log although the other members cannot prove that safe.
type Waiver uint8

// The waivers.
const (
	// NoWaiver means that there is no such reason.
	NoWaiver Waiver = iota
	// Carried means that the log came whole from a home that votes no more. It lacks votes only if
	// another home took it in too.
	Carried
	// Accepted means that the operator has accepted the risk.
	Accepted
)

// A Loss describes what an incomplete vote log lacks. It is forgotten when the log loses more.
type Loss struct {
	// Reason is why the log is incomplete.
	Reason string
	// Key is the member that it is about; zero means the one that opens the log.
	Key intent.Key
	// Through is the last instance of which votes can be missing; zero while that is not known.
	Through ledger.Instance
	// Waiver is why the member may vote in that instance without proof.
	Waiver Waiver
}

// Loss returns what the log lacks, the zero value if it is complete.
func (l *VoteLog) Loss() Loss {
	if loss := l.loss.Load(); loss != nil {
		return *loss
	}
	return Loss{}
}

// SetLoss notes durably what an incomplete log lacks. From here on it counts its votes like a
// complete one, so that a further loss is noticed.
func (l *VoteLog) SetLoss(loss Loss) error {
	data, err := cbor.Marshal(loss)
	if err != nil {
		return fmt.Errorf("encoding what the vote log lacks: %w", err)
	}

	batch := l.store.Batch()
	batch.Delete(l.bucket, []byte(votesMarker))
	batch.Set(l.bucket, []byte(votesLoss), data)
	if err = batch.Commit(storage.Durable); err == nil {
		err = l.renumber()
	}
	if err != nil {
		return fmt.Errorf("noting what the vote log lacks: %w", err)
	}

	l.loss.Store(&loss)
	return nil
}

// renumber makes the log count from above the mark, so an older log is too short if it is put back.
func (l *VoteLog) renumber() error {
	next := max(l.next, l.marked)
	if err := l.setOldest(next, storage.Durable); err != nil {
		return err
	}
	if err := errors.Join(l.mark.set(next), l.mark.file.Sync()); err != nil {
		return err
	}
	l.next, l.marked = next, next
	return nil
}

// restoreLoss reads what a log without the key's marker lacks. A zero key matches any.
func (l *VoteLog) restoreLoss(key intent.Key) error {
	data, err := l.bucket.Get([]byte(votesLoss))
	if err != nil {
		return fmt.Errorf("reading the vote log: %w", err)
	}

	var loss Loss
	if cbor.Unmarshal(data, &loss) != nil || loss.Key != key && loss.Key != (intent.Key{}) && key != (intent.Key{}) {
		loss = Loss{Reason: "this key has no vote log here"}
	}
	l.loss.Store(&loss)
	return nil
}

// openOwn opens a vote log for the key that its marker names, and closes it after use.
// mark is nil for a store with a directory.
func openOwn(store *storage.Store, mark MarkMedium, use func(l *VoteLog, key intent.Key) error) error {
	bucket, err := store.Bucket(votesBucket)
	if err != nil {
		return err
	}
	marker, err := bucket.Get([]byte(votesMarker))
	if err != nil {
		return fmt.Errorf("reading the vote log: %w", err)
	}

	var key intent.Key
	copy(key[:], marker)

	var l *VoteLog
	if mark == nil {
		l, err = OpenVoteLog(store, key)
	} else {
		l, err = OpenVoteLogOn(store, key, mark)
	}
	if err != nil {
		return err
	}
	return errors.Join(use(l, key), l.Close())
}

// openOwnIn is openOwn for the data directory of a node that does not run.
func openOwnIn(dir string, use func(l *VoteLog, key intent.Key) error) error {
	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		return fmt.Errorf("opening the vote log: %w", err)
	}
	return errors.Join(openOwn(store, nil, use), store.Close())
}

// Silence returns what keeps the key of a data directory from voting. The node must not run.
func Silence(dir string) (halt Halt, loss Loss, err error) {
	err = openOwnIn(dir, func(l *VoteLog, _ intent.Key) error {
		halt, loss = l.HaltState(), l.Loss()
		return nil
	})
	return halt, loss, err
}

// Resume lets the key of a data directory vote again, and returns why it did not, "" if nothing kept
// it from voting. It ends a halt. Without one it accepts the risk of an incomplete vote log: the key
// may then contradict its lost votes. The node must not run.
func Resume(dir string) (why string, err error) {
	err = openOwnIn(dir, func(l *VoteLog, _ intent.Key) error {
		why, err = l.resume()
		return err
	})
	return why, err
}

// ResumeOn is Resume for a store without a directory, whose mark is on another medium.
func ResumeOn(store *storage.Store, mark MarkMedium) (why string, err error) {
	err = openOwn(store, mark, func(l *VoteLog, _ intent.Key) error {
		why, err = l.resume()
		return err
	})
	return why, err
}

func (l *VoteLog) resume() (why string, err error) {
	switch halt := l.HaltState(); {
	case halt.Moved:
		return halt.Reason, ErrMoved
	case halt.Reason != "":
		return halt.Reason, l.writeHalt("")
	case !l.Incomplete():
		return "", nil
	}

	loss := l.Loss()
	loss.Waiver = Accepted
	return loss.Reason, l.SetLoss(loss)
}

// carriedVotes is a vote log on its way to another home.
type carriedVotes struct {
	_       struct{} `cbor:",toarray"`
	Key     intent.Key
	Records [][]byte
}

// ExportVotes returns the vote log of a retired key for ImportVotes, or nil if it is incomplete.
func ExportVotes(store *storage.Store) (data []byte, err error) { return ExportVotesOn(store, nil) }

// ExportVotesOn is ExportVotes for a store without a directory, whose mark is on another medium.
func ExportVotesOn(store *storage.Store, mark MarkMedium) (data []byte, err error) {
	bucket, err := store.Bucket(votesBucket)
	if err != nil {
		return nil, err
	}
	why, err := haltIn(bucket)
	if err != nil {
		return nil, err
	}
	if !parseHalt(why).Moved { // before it is opened: a log that is being written can look incomplete
		return nil, errors.New("the vote log leaves a home only after its node has stopped voting for good")
	}

	err = openOwn(store, mark, func(l *VoteLog, key intent.Key) error {
		if loss := l.Loss(); loss.Waiver == Carried {
			key = loss.Key
		} else if l.Incomplete() {
			return nil
		}

		votes := carriedVotes{Key: key}
		err := l.bucket.Iterate([]byte(votesPrefix), func(_, v []byte) bool {
			votes.Records = append(votes.Records, v)
			return true
		})
		if err == nil {
			data, err = cbor.Marshal(votes)
		}
		return err
	})
	return data, err
}

func parseVotes(data []byte) (*carriedVotes, error) {
	votes := new(carriedVotes)
	if err := cbor.Unmarshal(data, votes); err != nil {
		return nil, err
	}
	for i, record := range votes.Records {
		if vote, err := agreement.RecordedVote(record); err != nil || vote.From != votes.Key {
			return nil, errors.Join(fmt.Errorf("record %d is not a vote of this key", i), err)
		}
	}
	return votes, nil
}

// ImportVotes puts the output of ExportVotes into a data directory. A vote log that is there already stays,
// and counts as lost if the output shows that it lacks votes.
func ImportVotes(dir string, data []byte) error {
	votes, err := parseVotes(data)
	if err != nil {
		return fmt.Errorf("reading the vote log that has moved: %w", err)
	}

	return openOwnIn(dir, votes.importInto)
}

// ImportVotesOn is ImportVotes for a store without a directory, whose mark is on another medium.
func ImportVotesOn(store *storage.Store, mark MarkMedium, data []byte) error {
	votes, err := parseVotes(data)
	if err != nil {
		return fmt.Errorf("reading the vote log that has moved: %w", err)
	}

	return openOwn(store, mark, votes.importInto)
}

func (votes *carriedVotes) importInto(l *VoteLog, key intent.Key) error {
	if key != (intent.Key{}) || l.next > 0 || l.marked > 0 || l.Halted() != "" {
		return l.compare(votes)
	}
	if err := l.carry(votes); err != nil {
		return fmt.Errorf("storing the vote log that has moved: %w", err)
	}
	return nil
}

// CheckVotes returns an error if ImportVotes could not read data.
func CheckVotes(data []byte) error {
	_, err := parseVotes(data)
	return err
}

// EndWaiver takes the waiver from the vote log of a data directory, if there is one. It is for keys that
// arrive without a log, since they may have voted elsewhere after the waiver was given.
func EndWaiver(dir string) error {
	for _, path := range []string{dir, markPath(dir)} { // A log without a mark has no waiver.
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
	}

	return openOwnIn(dir, func(l *VoteLog, _ intent.Key) error {
		if l.Loss().Waiver == NoWaiver {
			return nil
		}
		return l.MarkIncomplete("the keys have come without their vote log")
	})
}

// compare marks the log as incomplete if it lacks one of the votes, unless that is of an earlier height than its own.
func (l *VoteLog) compare(votes *carriedVotes) error {
	var newest uint64
	held := map[string]bool{}
	err := l.bucket.Iterate([]byte(votesPrefix), func(_, record []byte) bool {
		if vote, err := agreement.RecordedVote(record); err == nil {
			held[string(record)], newest = true, max(newest, vote.Instance.Height)
		}
		return true
	})
	if err != nil {
		return fmt.Errorf("reading the vote log: %w", err)
	}

	for _, record := range votes.Records {
		vote, err := agreement.RecordedVote(record)
		if err == nil && !held[string(record)] && vote.Instance.Height >= newest {
			return l.MarkIncomplete("the vote log lacks votes that the key has cast in another home")
		}
	}
	return nil
}

// carry fills an empty log. The votes and their waiver are one write, because ImportVotes would take
// a part of them for a log that it must leave alone.
func (l *VoteLog) carry(votes *carriedVotes) error {
	const reason = "its vote log has moved here from another home"
	loss, err := cbor.Marshal(Loss{Reason: reason, Key: votes.Key, Waiver: Carried})
	if err != nil {
		return err
	}
	if err := errors.Join(l.mark.set(0), l.mark.file.Sync()); err != nil { // A log without a mark has no waiver.
		return err
	}

	count, batch := uint64(len(votes.Records)), l.store.Batch()
	for n, record := range votes.Records {
		batch.Set(l.bucket, voteKey(uint64(n)), record)
	}
	batch.Set(l.bucket, []byte(votesOldest), binary.BigEndian.AppendUint64(nil, count))
	batch.Set(l.bucket, []byte(votesLoss), loss)
	if err := batch.Commit(storage.Durable); err != nil {
		return err
	}
	return errors.Join(l.mark.set(count), l.mark.file.Sync())
}
