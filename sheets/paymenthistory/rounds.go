package paymenthistory

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

const (
	// RecordVersion is the version of the format of a round's record.
	RecordVersion = 1
	// maxRecordBytes leaves room for the million debts that a round can have.
	maxRecordBytes = 1 << 30
)

// A Round is the record of what a round has planned.
type Round struct {
	Version int    `json:"version"`
	Network string `json:"network"`
	ID      string `json:"round"`
	// Debts has the debts by the serials of their references.
	Debts map[string]Planned `json:"debts"`
}

// Planned is the record of one debt. Its amounts are in base units.
type Planned struct {
	Debtor   intent.Key `json:"debtor"`
	Creditor intent.Key `json:"creditor"`
	Invoice  string     `json:"invoice,omitempty"`
	paid.Record
	// Pays is the most that a plan of the round has put on a sheet.
	Pays uint64 `json:"pays,string"`
	// PaidBy has the aliases of the payments outside the round that the plan has counted.
	PaidBy []string `json:"paid_by,omitempty"`

	// Network names the other network in which the round was planned, or is empty.
	Network string `json:"-"`
}

// isFor reports whether a name stands for the debt's invoice alone.
func (p Planned) isFor(name string) bool {
	return invoicename.IsUnique(name) && name == cmp.Or(p.Number, p.Invoice)
}

// Rounds are the records that a home has of the rounds of a network, and of its other networks. They are not safe for
// concurrent use.
type Rounds struct {
	// dirs has the directory of the network, and then those of the others.
	dirs    []string
	network string
	// others has the names of the other networks by their hashes.
	others map[string]string
	// byID has the records that were asked for. One that the home lacks is empty.
	byID map[string]Round
	// imported are those from outside the home.
	imported []Round
}

// NewRounds returns the records of a home. Each is read when it is first needed.
func NewRounds(home string, n *intent.Network, others ...networks.Network) *Rounds {
	r := &Rounds{
		dirs: []string{networks.RoundsDir(home, n.Hash)}, network: n.Hash.String(), others: map[string]string{},
		byID: map[string]Round{},
	}

	for _, other := range others {
		r.dirs = append(r.dirs, networks.RoundsDir(home, other.Hash))
		r.others[other.Hash.String()] = other.String()
	}

	return r
}

// roundID matches the id of a round, which names its file.
var roundID = regexp.MustCompile(`^[0-9a-f]{16}$`)

func (r *Rounds) read(path string) (round Round, _ error) {
	text, err := bounded.ReadFile(path, maxRecordBytes)
	if err != nil {
		return round, err
	}

	switch err := json.Unmarshal(text, &round); {
	case round.Version > RecordVersion:
		return round, usererr.Input.Errorf("%s was written by a newer release; upgrade paradox", path)
	case err != nil || round.Version < 1 || !roundID.MatchString(round.ID):
		return round, usererr.Input.Errorf("%s is not a round's record; replace it with record.json of that plan", path)
	case round.Network == r.network:
		return round, nil
	case r.others[round.Network] == "":
		return round, usererr.Input.Errorf("%s is the record of a round in another network", path)
	}

	for serial, d := range round.Debts {
		d.Network = r.others[round.Network]
		round.Debts[serial] = d
	}

	return round, nil
}

func (r *Rounds) get(id string) (Round, error) {
	if round, isRead := r.byID[id]; isRead {
		return round, nil
	}

	for _, dir := range r.dirs {
		round, err := r.read(filepath.Join(dir, id+".json"))
		if err == nil {
			r.byID[id] = round
			return round, nil
		} else if !errors.Is(err, fs.ErrNotExist) {
			return Round{}, err
		}
	}

	r.byID[id] = Round{}

	return Round{}, nil
}

// Import adds the record in a file. It replaces the home's record of the same round.
func (r *Rounds) Import(path string) error {
	round, err := r.read(path)
	if err == nil {
		r.byID[round.ID] = round
		r.imported = append(r.imported, round)
	}

	return err
}

// Find returns the record of a reference between two parties, which is empty if there is none.
func (r *Rounds) Find(debtor, creditor intent.Key, reference string) (Planned, error) {
	serial, _ := paid.Split(reference)
	if serial == "" {
		return Planned{}, nil
	}

	round, err := r.get(paid.RoundOf(serial))
	if d := round.Debts[serial]; d.Debtor == debtor && d.Creditor == creditor {
		return d, nil
	}

	return Planned{}, err
}

// All returns the debts of all rounds by their serials.
func (r *Rounds) All() (map[string]Planned, error) {
	for _, dir := range r.dirs {
		files, _ := fs.Glob(os.DirFS(dir), "*.json") // The pattern is valid.
		for _, file := range files {
			if _, err := r.get(strings.TrimSuffix(file, ".json")); err != nil {
				return nil, err
			}
		}
	}

	all := map[string]Planned{}
	for _, round := range r.byID {
		maps.Copy(all, round.Debts)
	}

	return all, nil
}

// Store writes a record to the home, and those that were imported.
func (r *Rounds) Store(round Round) error {
	err := os.MkdirAll(r.dirs[0], 0o700)

	for _, record := range append(r.imported, round) {
		err = cmp.Or(err, writeJSON(filepath.Join(r.dirs[0], record.ID+".json"), record))
	}

	return err
}
