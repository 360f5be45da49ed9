package ceremony

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

// DraftNotice marks a draft, and is the error of a node that is given one.
const DraftNotice = "its founders have not all signed it: paradox network verify FILE tells who has; " +
	"docs/founding.md has the order"

// Read reads a network file or a draft with parse, and reports whether it is a draft.
func Read(path string, parse func([]byte) (*network.File, string, error)) (*network.File, bool, error) {
	b, err := bounded.ReadFile(path, network.MaxFileBytes)
	if err != nil {
		return nil, false, usererr.Input.Wrap(err)
	}
	f, notice, err := parse(b)
	if err != nil {
		return nil, false, usererr.Input.Errorf("%s: %w", path, err)
	}
	return f, notice != "", nil
}

// NewCard returns the card of the founder who holds k. It completes each address with the peer ID.
func NewCard(k *keys.Keys, name string, weight uint16, addresses []string) (*network.Card, error) {
	pub, err := k.Public()
	if err != nil {
		return nil, err
	}

	var complete []string
	for _, text := range addresses {
		if !strings.Contains(text, "/p2p/") {
			text = strings.TrimSuffix(text, "/") + "/p2p/" + pub.Peer
		}
		if !strings.HasSuffix(text, "/p2p/"+pub.Peer) {
			return nil, usererr.Input.Errorf("--address: %s ends in another peer's id; this home's is %s", text, pub.Peer)
		}
		complete = append(complete, text)
	}

	card, err := network.NewCard(k.Member, network.Member{Name: name, VRF: pub.VRF, Weight: weight}, complete)
	return card, usererr.Input.Wrap(err)
}

// Founder returns the member that holds k. It compares the VRF key too: with another one in the
// file, the member could never lead.
func Founder(f *network.File, k *keys.Keys) (*network.Member, error) {
	pub, err := k.Public()
	if err != nil {
		return nil, err
	}

	i := network.IndexOf(f.Members, pub.Member)
	if i < 0 {
		return nil, fmt.Errorf("the key of this home, %s, is not a member's; "+
			"send your card to the coordinator, or name the founder's --home", pub.Member)
	}
	if m := &f.Members[i]; m.VRF != pub.VRF {
		return nil, fmt.Errorf("members[%d].vrf of %s is %s, and this home's is %s; send your card again",
			i, m.Name, m.VRF, pub.VRF)
	}
	return &f.Members[i], nil
}

// AddCards adds the cards in some files to the draft at path: all of them, or none.
func AddCards(path string, cards []string) (*network.File, error) {
	f, err := merge(path, cards, func(f *network.File, text []byte) error {
		card, err := network.ParseCard(text)
		if err != nil {
			return usererr.Input.Wrap(err)
		}
		return AddCard(f, card)
	})
	if err != nil {
		return nil, err
	}

	return f, write(path, f.DraftJSON(DraftNotice))
}

// AddCard adds a card to a draft.
func AddCard(f *network.File, card *network.Card) error {
	if err := f.Add(card); err != nil {
		return usererr.Input.Wrap(err)
	}
	fitSlice(f)
	return nil
}

// AddSignatures adds the signatures in some files to the draft at path: all of them, or none. It
// returns who has signed and who has not. With the last signature the draft becomes a network file.
func AddSignatures(path string, signatures []string) (f *network.File, signed, missing []string, err error) {
	f, err = merge(path, signatures, func(f *network.File, text []byte) error {
		s, err := network.ParseSignature(text)
		if err != nil {
			return usererr.Input.Wrap(err)
		}
		return mismatch(f.AddSignature(s))
	})
	if err != nil {
		return nil, nil, nil, err
	}

	if signed, missing, err = f.Founders(); err != nil {
		return nil, nil, nil, fmt.Errorf("%s: %w", path, mismatch(err))
	}
	if len(missing) == 0 {
		return f, signed, missing, write(path, f.JSON())
	}
	return f, signed, missing, write(path, f.DraftJSON(DraftNotice))
}

// mismatch turns an error about a signature into a failed check. It does not wrap err, whose class
// is bad input.
func mismatch(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %s", usererr.Check, err.Error())
}

// merge reads the draft at path, and calls add with the content of each file.
func merge(path string, files []string, add func(*network.File, []byte) error) (*network.File, error) {
	f, _, err := Read(path, network.ParseDraft)
	if err != nil {
		return nil, err
	}

	for _, name := range files {
		text, err := readSmall(name)
		if err != nil {
			return nil, err
		}
		if err := add(f, text); err != nil {
			return nil, usererr.Remedy(fmt.Errorf("%s: %w", name, err), "%s is as it was", path)
		}
	}
	return f, nil
}

// readSmall reads a card or a signature. Their parsers enforce the exact bound.
func readSmall(path string) ([]byte, error) {
	b, err := bounded.ReadFile(path, 32<<10)
	return b, usererr.Input.Wrap(err)
}

func write(path string, text []byte) error {
	if err := atomicfile.Write(path, text, 0o644); err != nil {
		return fmt.Errorf("writing the draft: %w", err)
	}
	return nil
}
