// Package events has the event bus of a node. It imports no other part of the node: the type of the events is the caller's.
package events

import "sync"

// buffer bounds the events that wait for a slow listener. The listener loses later ones, and can read the state again over HTTP.
const buffer = 64

// A Bus delivers events to all listeners without waiting for them. It is safe for concurrent use.
type Bus[E any] struct {
	mu        sync.Mutex
	listeners map[chan E]struct{}
}

// New makes a bus.
func New[E any]() *Bus[E] { return &Bus[E]{listeners: map[chan E]struct{}{}} }

// Subscribe returns a channel of all events from now on, and a function that stops the delivery and closes the channel.
func (b *Bus[E]) Subscribe() (<-chan E, func()) {
	ch := make(chan E, buffer)
	b.mu.Lock()
	b.listeners[ch] = struct{}{}
	b.mu.Unlock()

	var once sync.Once
	return ch, func() {
		once.Do(func() {
			b.mu.Lock()
			delete(b.listeners, ch)
			b.mu.Unlock()
			close(ch)
		})
	}
}

// Publish delivers an event to all listeners that have room for it.
func (b *Bus[E]) Publish(e E) { b.deliver(e, buffer) }

// Offer delivers a frequent event to the listeners whose buffer is less than half full. The other half
// stays free for Publish.
func (b *Bus[E]) Offer(e E) { b.deliver(e, buffer/2) }

// deliver sends an event to the listeners for which fewer than limit wait. The send cannot block,
// because all senders hold the lock.
func (b *Bus[E]) deliver(e E, limit int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for ch := range b.listeners {
		if len(ch) < limit {
			ch <- e
		}
	}
}

// Listeners returns the number of listeners.
func (b *Bus[E]) Listeners() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.listeners)
}
