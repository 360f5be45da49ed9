package akash

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// maxRoomAnswer bounds the answer of a dry run, which has two numbers and the names of a few settings.
const maxRoomAnswer = 4 << 10

// A Move has the options of MoveOut and MoveIn.
type Move struct {
	WithoutHistory bool
	// WithoutDuties is for MoveIn alone.
	WithoutDuties bool
	// Bytes is about the size of the file that MoveOut gets, or 0 if that is not known.
	Bytes int64
}

// With returns the container with other options for moves.
func (c *Container) With(m Move) *Container {
	with := *c
	with.move = m

	return &with
}

// words returns the command line of a move in the container.
func (m Move) words(words ...string) []string {
	if m.WithoutHistory {
		words = append(words, "--without-history")
	}

	if m.WithoutDuties {
		words = append(words, "--without-duties")
	}

	return words
}

// maxOut bounds what a provider can make this machine store. Tables share the beginnings of keys, and a file does not.
func (m Move) maxOut() int64 {
	const maxBytes = 1 << 50

	return maxMove + 2*min(m.Bytes, maxBytes)
}

// MoveRoom returns what `paradox move out --dry-run --json` prints in the container. It changes nothing.
func (c *Container) MoveRoom(ctx context.Context) ([]byte, error) {
	if c.testnet {
		return nil, errTestnetMove
	}

	var answer bytes.Buffer

	err := c.Run(ctx, Command{
		Words: []string{"move", "out", "-", "--dry-run", "--json"},
		In:    strings.NewReader(""), Out: &answer, Notes: io.Discard, MaxOut: maxRoomAnswer,
	})

	return answer.Bytes(), err
}

// checkSource returns an error unless the file that begins with some sealed keys has brought the node. Equal keys do
// not show that: the node may have them from a backup, or be the one that has written the file.
func (c *Container) checkSource(ctx context.Context, keys []byte) error {
	answer, err := c.MoveRoom(ctx)
	if err != nil {
		return fmt.Errorf("asking the node where its keys are from: %w; keep both leases, and run this again", err)
	}

	var node struct{ Source string }
	if json.Unmarshal(answer, &node) == nil && node.Source == fmt.Sprintf("%x", sha256.Sum256(keys)) {
		return nil
	}

	return usererr.InUse.Errorf("the node has these keys, but not from this file, so it has taken none of the state; "+
		"pass --home with a home whose node waits for keys, and make sure that deployment %s does not vote", c.DSeq())
}
