package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/network"
)

// The state holds the amendments that the network has adopted (docs/spec/amendments.md), so the state digest covers
// the rules of the next height.

// adoptionHead is the length of the height and the time before an element's amendment.
const adoptionHead = 8 + 8

// adoptionKey returns the key of an amendment. The first has number 1.
func adoptionKey(number uint8) []byte { return []byte{kindAdoption, number} }

func encodeAdoption(a *network.Adoption) []byte {
	b := binary.LittleEndian.AppendUint64(nil, a.Height)
	b = binary.LittleEndian.AppendUint64(b, uint64(a.Time))

	return append(b, a.Encode()...)
}

func parseAdoption(key, v []byte) (*network.Adoption, error) {
	if len(key) != len(adoptionKey(0)) || key[1] == 0 || len(v) < adoptionHead {
		return nil, corruptError("an amendment", v)
	}

	a, err := network.ParseAmendment(v[adoptionHead:])

	switch {
	case errors.Is(err, network.ErrLaterRules):
		return nil, err
	case err != nil:
		return nil, corruptError("an amendment", v)
	}

	return &network.Adoption{
		Height: binary.LittleEndian.Uint64(v), Time: int64(binary.LittleEndian.Uint64(v[8:])), Amendment: *a,
	}, nil
}

// loadRules returns the founders' file with the amendments of a state. Those that f lists count for nothing, because
// no hash covers them.
func loadRules(f *network.File, s Store, count uint8) (*network.File, error) {
	list := make([]network.Adoption, count)

	for i := range count {
		key := adoptionKey(i + 1)

		v, err := s.Get(key)
		if err != nil {
			return nil, fmt.Errorf("reading the amendments: %w", err)
		}

		a, err := parseAdoption(key, v)
		if err != nil {
			return nil, err
		}

		list[i] = *a
	}

	rules, err := f.Founding().Amended(list...)
	if err != nil {
		return nil, fmt.Errorf("applying the state's amendments: %w", err)
	}

	return rules, nil
}

// checkAdoption checks that a height with an amendment does nothing else. Repeating the members makes the vault raise
// the epoch, so that all other approvals lapse.
func (o *Opening) checkAdoption(in *Input) error {
	if in.Amendment != nil && (len(in.Intents) > 0 || !slices.Equal(in.Members, o.members)) {
		return fmt.Errorf("%w: an amendment needs a height that has no intents and repeats the members", ErrBatch)
	}

	return nil
}

// adopt writes an amendment into the result, whose head has the new height and time already.
func (r *Result) adopt(w *writer, amendment *network.Amendment) error {
	if amendment == nil {
		return nil
	}

	a := network.Adoption{Height: r.head.height, Time: r.head.time, Amendment: *amendment}

	rules, err := r.opening.file.Amended(a)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrBatch, err)
	}

	r.amended = rules
	r.head.amendments++
	w.element(adoptionKey(r.head.amendments), nil, encodeAdoption(&a))

	return nil
}
