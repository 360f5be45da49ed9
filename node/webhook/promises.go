package webhook

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/wire"
)

// promisesSuffix names the file of the promises, beside that of the last height. It has one line of JSON for each.
const promisesSuffix = ".confirmed"

// A promise is a message about confirmed intents that the service may have got. It is kept until the
// service knows of each intent that it is settled or void.
type promise struct {
	Wallet     intent.Key `json:"wallet"`
	Height     uint64     `json:"height"`
	Generation uint32     `json:"generation"`
	// Before is the number of the wallet's intents in the earlier promises of the generation.
	Before  int                    `json:"before"`
	Intents []wire.StatementIntent `json:"intents"`
}

func (p promise) id(kind wire.EventKind) string {
	return fmt.Sprintf("%s-%d-%d-%s-%d-%d", kind, p.Height, p.Generation, p.Wallet, p.Before+1, p.Before+len(p.Intents))
}

func (p promise) event(kind wire.EventKind) wire.WalletEvent {
	return wire.WalletEvent{Wallet: p.Wallet, State: wire.RoundStep(kind), Height: p.Height, Intents: p.Intents}
}

// promises keeps the open promises, so that a restart loses no void. They are those of the open height
// and of missed ones. A full disk is logged and stops no calls. It is safe for concurrent use.
type promises struct {
	file string
	log  *slog.Logger
	jobs *jobs.Board

	mu   sync.Mutex
	list []promise
}

// load reads the file.
func (s *promises) load() {
	b, err := readFile(s.file)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err != nil {
		s.log.Warn("the confirmations that the webhook told cannot be read; their voids are not told", "err", err)
		return
	}

	var whole bool
	if s.list, whole = parsePromises(b); !whole {
		s.log.Warn("the file of the webhook's confirmations has a damaged line, as a crash leaves it", "file", s.file)
		s.store()
	}
}

// parsePromises returns the promises of a file, and reports whether each line is one.
func parsePromises(b []byte) (list []promise, whole bool) {
	whole = true
	for line := range bytes.Lines(b) {
		var p promise
		if json.Unmarshal(line, &p) != nil || len(p.Intents) == 0 || !bytes.HasSuffix(line, []byte("\n")) {
			whole = false
			continue
		}
		list = append(list, p)
	}
	return list, whole
}

func (s *promises) where(chosen func(promise) bool) []promise {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.list), func(p promise) bool { return !chosen(p) })
}

// add stores a promise before its message leaves.
func (s *promises) add(p promise) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = append(s.list, p)

	f, err := os.OpenFile(s.file, os.O_APPEND|os.O_WRONLY, 0)
	if err == nil {
		err = errors.Join(json.NewEncoder(f).Encode(p), f.Sync(), f.Close())
	}
	if err != nil {
		s.store()
	}
}

func (s *promises) remove(chosen func(promise) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.ContainsFunc(s.list, chosen) {
		s.list = slices.DeleteFunc(s.list, chosen)
		s.store()
	}
}

// forget removes the promises of a height.
func (s *promises) forget(height uint64) {
	s.remove(func(p promise) bool { return p.Height == height })
}

// store writes the whole file.
func (s *promises) store() {
	var b bytes.Buffer
	for _, p := range s.list {
		_ = json.NewEncoder(&b).Encode(p) // it has only texts and numbers
	}
	err := atomicfile.Write(s.file, b.Bytes(), 0o600)
	if s.jobs.Report("storing the webhook's confirmations", err) != nil {
		s.log.Warn("the confirmations that the webhook tells cannot be stored; a restart may lose a void", "err", err)
	}
}
