package client

import "sync"

// A signingLock is a mutex that is held during callbacks, which may prompt a user or wait for an intent. So work
// that must not wait for those can be left to its holder.
type signingLock struct {
	held sync.Mutex

	// mu guards left, and is held while held is released, so that no work stays behind.
	mu sync.Mutex
	// left has one entry per wait that has ended while the lock was held.
	left []func() error
}

func (l *signingLock) Lock() { l.held.Lock() }

func (l *signingLock) Unlock() {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, work := range l.left {
		_ = work() // Its caller has returned, and the outbox keeps in memory what it cannot write.
	}

	l.left = nil
	l.held.Unlock()
}

// runSoon runs work under the lock: at once if that is free, and otherwise before its holder releases it.
func (l *signingLock) runSoon(work func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if !l.held.TryLock() {
		l.left = append(l.left, work)
		return nil
	}

	defer l.held.Unlock()

	return work()
}
