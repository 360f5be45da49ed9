package cli

import (
	"context"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// inputFlags belong to a command that reads one JSON document. A provider's shell never closes standard input, so
// the command that sends the document can give its length.
type inputFlags struct {
	InputBytes int64 `hidden:"" help:"Length of standard input."`
}

// document returns the text of a file, or of standard input for "-". It waits for the end of no pipe.
func (f inputFlags) document(ctx context.Context, a *app, name string, limit int64) ([]byte, error) {
	in := a.in

	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()

		if info, err := file.Stat(); err != nil || info.Mode().IsRegular() {
			return bounded.ReadAll(file, limit)
		}

		in = interruptibleReader{ctx: ctx, in: file}
	} else if f.InputBytes != 0 {
		return bounded.ReadAll(io.LimitReader(in, f.InputBytes), limit)
	}

	if !staysUp() {
		return userfile.Document(in, limit)
	}

	// In a provider's shell, a document that breaks off would keep the process forever.
	return userfile.Document(io.MultiReader(io.LimitReader(in, 1), &stallingReader{ctx: ctx, in: in}), limit)
}
