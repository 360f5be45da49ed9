package client

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/filelock"
)

// An Outbox keeps what was signed until it is forgotten, so that a lost answer or a crash never makes two intents of one wish: the same signed bytes
// go out again, under one nonce. Its methods are safe for concurrent use.
type Outbox struct {
	node *Client
	dir  string
	lock *os.File
	mu   sync.Mutex // an intent takes its nonce while no other does
}

// keptSuffix is the ending of the files of an outbox, each of which holds an intent as it travels.
const keptSuffix = ".intent"

// OpenOutbox opens the outbox in a directory, which it makes if it is not there. Another process that has it open is an error.
func (c *Client) OpenOutbox(dir string) (*Outbox, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("client: opening an outbox: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("client: opening an outbox: %w", err)
	}
	if err := filelock.TryLock(lock); err != nil {
		return nil, fmt.Errorf("client: opening the outbox %s: %w", dir, errors.Join(err, lock.Close()))
	}
	return &Outbox{node: c, dir: dir, lock: lock}, nil
}

// Close lets other processes open the outbox.
func (o *Outbox) Close() error { return o.lock.Close() }

// Submit signs an intent and submits it. The reference stands for the wish, such as the number of an invoice: called again with it, also after a
// restart, Submit sends what was signed the first time and does not call sign. sign gets the nonce; signer is the key that signs for the wallet,
// which may be the wallet's own. What a node refuses stays too, because another node may have taken it: Forget lets the reference be used anew.
func (o *Outbox) Submit(ctx context.Context, reference string, wallet, signer intent.Key, sign func(nonce uint64) (*intent.Signed, error)) (*Result, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	path := o.path(reference)
	s, err := readKept(path)
	if errors.Is(err, fs.ErrNotExist) {
		s, err = o.sign(ctx, path, wallet, signer, sign)
	}
	if err != nil {
		return nil, fmt.Errorf("client: the intent of %q: %w", reference, err)
	}

	list, err := o.node.Submit(ctx, []*intent.Signed{s})
	if err != nil {
		return nil, err
	}
	return &list[0], nil
}

// sign signs under a nonce that neither the node nor the outbox has used, and keeps the intent before any node sees it.
func (o *Outbox) sign(ctx context.Context, path string, wallet, signer intent.Key, sign func(nonce uint64) (*intent.Signed, error)) (*intent.Signed, error) {
	free, err := o.node.Nonce(ctx, wallet, signer)
	if err != nil {
		return nil, err
	}
	kept, err := o.kept()
	if err != nil {
		return nil, err
	}
	nonce := free.Next
	for _, s := range kept {
		if s.From == wallet && s.SigningKey() == signer {
			nonce = max(nonce, s.Nonce+1)
		}
	}

	s, err := sign(nonce)
	if err != nil {
		return nil, err
	}
	if s.From != wallet || s.SigningKey() != signer || s.Nonce != nonce {
		return nil, fmt.Errorf("it is of wallet %s, signed by %s under nonce %d, not of %s, signed by %s under nonce %d", s.From, s.SigningKey(), s.Nonce, wallet, signer, nonce)
	}
	return s, atomicfile.Write(path, s.Encode(), 0o600)
}

// Resume submits everything that the outbox keeps again, in the order of nonces, and returns the results. Call it at the start of a process.
func (o *Outbox) Resume(ctx context.Context) ([]Result, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	list, err := o.kept()
	if err != nil {
		return nil, err
	}

	slices.SortStableFunc(list, func(a, b *intent.Signed) int { return cmp.Compare(a.Nonce, b.Nonce) })
	var out []Result
	for some := range slices.Chunk(list, intent.MaxListLen) {
		results, err := o.node.Submit(ctx, some)
		if err != nil {
			return out, err
		}
		out = append(out, results...)
	}
	return out, nil
}

// Forget removes what was signed for a reference. The next Submit with it signs a new intent, so
// forget only what is settled or dropped: a height that is under way may hold an expired one.
// An intent that is refused as [intent.Pruned] may be settled: ask an archive first.
func (o *Outbox) Forget(reference string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if err := os.Remove(o.path(reference)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("client: forgetting %q: %w", reference, err)
	}
	return nil
}

// path returns the file of a reference, which may have any characters.
func (o *Outbox) path(reference string) string {
	name := sha256.Sum256([]byte(reference))
	return filepath.Join(o.dir, hex.EncodeToString(name[:])+keptSuffix)
}

// kept reads all intents of the outbox.
func (o *Outbox) kept() ([]*intent.Signed, error) {
	paths, err := filepath.Glob(filepath.Join(o.dir, "*"+keptSuffix))
	if err != nil {
		return nil, fmt.Errorf("client: reading an outbox: %w", err)
	}
	list := make([]*intent.Signed, len(paths))
	for i, path := range paths {
		if list[i], err = readKept(path); err != nil {
			return nil, fmt.Errorf("client: reading an outbox: %w", err)
		}
	}
	return list, nil
}

func readKept(path string) (*intent.Signed, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	s, err := intent.Decode(b)
	if err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", path, err)
	}
	return s, nil
}
