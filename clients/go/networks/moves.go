package networks

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// maxMovesBytes leaves room for some 50,000 moves.
const maxMovesBytes = 16 << 20

// A Move records that a wallet has begun to move from a network to its successor.
type Move struct {
	Wallet intent.Key  `json:"wallet"`
	From   intent.Hash `json:"from"`
	To     intent.Hash `json:"to"`
}

// Moves are those of a home, the oldest first.
type Moves []Move

func movesPath(home string) string { return filepath.Join(home, filesDir, "moves.json") }

// ReadMoves returns the moves that a home has recorded.
func ReadMoves(home string) (Moves, error) {
	text, err := bounded.ReadFile(movesPath(home), maxMovesBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	var moves Moves

	if err == nil {
		err = json.Unmarshal(text, &moves)
	}

	if err != nil {
		return nil, usererr.Remedy(fmt.Errorf("reading the home's moves: %w", err),
			"delete %s, and repeat each paradox wallet move", movesPath(home))
	}

	return moves, nil
}

// RecordMove stores a wallet's move in a home, with the files of both networks.
func RecordMove(home string, wallet intent.Key, from, to *network.File) error {
	if err := cmp.Or(Keep(home, from), Keep(home, to)); err != nil {
		return err
	}

	move := Move{Wallet: wallet, From: from.Hash(), To: to.Hash()}

	return atomicfile.Update(movesPath(home), 0o600, func([]byte) ([]byte, error) {
		moves, err := ReadMoves(home)
		if err != nil {
			return nil, err
		}

		return json.Marshal(append(slices.DeleteFunc(moves, func(m Move) bool { return m == move }), move))
	})
}

// Linked returns the other networks that a chain of moves connects with one, in either direction.
func (moves Moves) Linked(hash intent.Hash) []intent.Hash {
	found := []intent.Hash{hash}

	for k := 0; k < len(found); k++ {
		for _, m := range moves {
			if m.From == found[k] && !slices.Contains(found, m.To) {
				found = append(found, m.To)
			}

			if m.To == found[k] && !slices.Contains(found, m.From) {
				found = append(found, m.From)
			}
		}
	}

	return found[1:]
}

// Destination returns the network in which a wallet's moves from another have ended. It returns that other one if the
// wallet has not left it, or has come back.
func (moves Moves) Destination(wallet intent.Key, from intent.Hash) intent.Hash {
	at := from

	for _, m := range moves {
		if m.Wallet == wallet && (m.From == at || m.From == from || m.To == from) {
			at = m.To
		}
	}

	return at
}
