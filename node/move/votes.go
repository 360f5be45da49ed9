package move

import (
	"bufio"
	"context"
	"io"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
)

const (
	// votesMagic begins the vote log, which lies between the keys and the snapshot. Its length follows, as u32.
	votesMagic = "paradox/votes/1\n"
	// maxVotes bounds that length. A log has the votes of one height, at most 40 kB for each view.
	maxVotes = 64 << 20
)

// writeVotes writes the vote log of a retired home, if it is complete.
func writeVotes(ctx context.Context, c *config.Config, w io.Writer) error {
	data, err := export(ctx, c, "/votes", records.ExportVotes)
	if err != nil {
		return err
	}
	return writeFrame(w, votesMagic, data)
}

// readVotes reads the output of writeVotes, and returns nil if there is none.
func readVotes(in *bufio.Reader) ([]byte, error) {
	return readFrame(in, votesMagic, "vote log", maxVotes)
}
