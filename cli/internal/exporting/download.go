package exporting

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

const (
	// partName is the file that is being written. The next download replaces one that a killed export has left.
	partName = ".part"
	// maxDownload bounds what a node can put on the disk unchecked. It is 128 times the largest batch, whose bundles
	// can also have intents that it does not take.
	maxDownload = 4 << 30
)

// download writes a height's file, which gets its name only once it is checked and on disk.
func (e *exporter) download(ctx context.Context, height uint64) error {
	round, err := e.node.Round(ctx, height)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, e.timeout)
	defer cancel()

	body, err := e.openBatch(ctx, round.Header.Batch)
	if err != nil {
		return err
	}
	defer body.Close()

	part := filepath.Join(string(e.Folder), partName)
	defer os.Remove(part)

	if err := writeSynced(part, io.LimitReader(body, maxDownload)); err != nil {
		return err
	}

	switch batch, err := e.batchIn(part, height); {
	case err != nil:
		return fmt.Errorf("checking the node's answer: %w", err)
	case batch != round.Header.Batch:
		return usererr.Check.Errorf("the node has sent batch %s instead of %s", batch, round.Header.Batch)
	}

	return platform.Rename(part, e.Folder.Path(height))
}

// openBatch asks for a batch as a CAR file, and waits for the node's rate limit until ctx ends.
func (e *exporter) openBatch(ctx context.Context, batch string) (io.ReadCloser, error) {
	for {
		body, err := e.node.Batch(ctx, batch, true)

		problem, ok := errors.AsType[*client.Problem](err)
		if !ok || problem.StatusCode != http.StatusTooManyRequests {
			return body, err
		}

		if backoff.Sleep(ctx, max(time.Duration(problem.RetryAfter)*time.Second, time.Second)) != nil {
			return nil, err
		}
	}
}

// writeSynced makes a new file. It never writes through a link that has the name.
func writeSynced(path string, from io.Reader) error {
	_ = os.Remove(path) // If it stays, the next step fails.

	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}

	_, err = io.Copy(file, from)

	return errors.Join(err, file.Sync(), file.Close())
}
