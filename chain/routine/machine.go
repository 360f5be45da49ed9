// Package routine turns sequential code into a pure machine. Answers, signals and the time go in, and requests and the
// next wake-up come out.
//
// The code runs as coroutines, which continue only within [Machine.Step], one at a time and in a fixed order. So it
// needs no lock, and the same inputs always give the same outputs. Package drive performs the requests.
package routine

import (
	"iter"
	"runtime/debug"
	"slices"
	"time"
)

// A Request is work for the machine's driver.
type Request struct {
	ID   uint64
	What any
	// Deadline is when the machine stops waiting for the answer. It is zero if that is not known beforehand.
	Deadline time.Time
}

// An Answer is the result of a request. After a partial one, the request waits for its [Reply].
type Answer struct {
	ID      uint64
	Value   any
	Err     error
	Partial bool
}

// A Reply accepts a partial answer, or refuses it with an error.
type Reply struct {
	ID  uint64
	Err error
}

// Signals is a set of wake-ups, one per bit.
type Signals uint8

// Input is what has happened since the last step.
type Input struct {
	Now     time.Time
	Answers []Answer
	Signals Signals
	// Stop ends all scopes. The driver goes on until the machine is done.
	Stop bool
}

// Output is what a step asks of the driver.
type Output struct {
	Requests []Request
	Replies  []Reply
	// Cancelled has the requests whose answers are no longer needed.
	Cancelled []uint64
	// Wake is when the next step is due if nothing happens before, and zero if the machine waits for no time.
	Wake time.Time
	// Done is set once all routines have returned.
	Done bool
}

// A Machine runs routines. Its zero value has none.
type Machine struct {
	now     time.Time
	root    *Scope
	tasks   []*task
	current *task

	lastID uint64
	// inbox has a key for each open request, with the answer that its routine has not taken yet.
	inbox   map[uint64]*Answer
	signals Signals
	out     Output
}

// A task is a routine, with what it waits for: a condition, a time, or the end of a scope.
type task struct {
	resume func() (struct{}, bool)
	yield  func(struct{}) bool

	ready func() bool
	until time.Time
	scope *Scope
}

// Start makes main the routine that the next step begins. The machine must be new or done.
func (m *Machine) Start(main func(*Scope)) {
	root := &Scope{m: m}
	m.root = root
	m.inbox = map[uint64]*Answer{}
	m.spawn(func() { main(root) })
}

// Now returns the time of the present step.
func (m *Machine) Now() time.Time { return m.now }

// Step runs the routines until each of them waits.
func (m *Machine) Step(in Input) Output {
	m.now = in.Now
	m.signals |= in.Signals
	m.out = Output{}

	if in.Stop {
		m.root.CancelAfter(0)
	}

	for i, a := range in.Answers {
		if _, open := m.inbox[a.ID]; open {
			m.inbox[a.ID] = &in.Answers[i]
		}
	}

	for t := m.runnable(); t != nil; t = m.runnable() {
		m.current = t
		if _, waits := t.resume(); !waits {
			m.tasks = slices.DeleteFunc(m.tasks, func(other *task) bool { return other == t })
		}
	}

	for _, t := range m.tasks {
		m.out.Wake = earlier(m.out.Wake, earlier(t.until, t.scope.end()))
	}

	m.out.Done = len(m.tasks) == 0

	return m.out
}

// runnable returns the oldest task whose wait is over, or nil.
func (m *Machine) runnable() *task {
	for _, t := range m.tasks {
		if t.ready() || m.reached(t.until) || t.scope.Err() != nil {
			return t
		}
	}

	return nil
}

// reached reports whether a time has come. The zero time never does.
func (m *Machine) reached(t time.Time) bool { return !t.IsZero() && !m.now.Before(t) }

func (m *Machine) spawn(run func()) {
	t := &task{ready: func() bool { return true }}
	t.resume, _ = iter.Pull(func(yield func(struct{}) bool) { // It needs no stop: a driver steps until Done.
		defer printStack()

		t.yield = yield

		run()
	})
	m.tasks = append(m.tasks, t)
}

// printStack prints the stack of a routine that panics, because iter.Pull raises the panic again on that of Step.
func printStack() {
	if cause := recover(); cause != nil {
		debug.PrintStack()
		panic(cause)
	}
}

// wait suspends the current routine. The scope can be nil, and the time zero.
func (m *Machine) wait(scope *Scope, until time.Time, ready func() bool) {
	t := m.current
	t.scope = scope
	t.until = until
	t.ready = ready
	t.yield(struct{}{})
}

// request puts a request out, and returns its final answer unless the scope ends first. It passes partial answers to
// take.
func (m *Machine) request(scope *Scope, what any, take func(any) error) (any, error) {
	if err := scope.Err(); err != nil {
		return nil, err
	}

	m.lastID++
	id := m.lastID
	m.inbox[id] = nil

	defer delete(m.inbox, id)

	m.out.Requests = append(m.out.Requests, Request{ID: id, What: what, Deadline: scope.deadline()})

	for {
		m.wait(scope, time.Time{}, func() bool { return m.inbox[id] != nil })

		a := m.inbox[id]
		if a == nil {
			m.out.Cancelled = append(m.out.Cancelled, id)

			return nil, scope.Err()
		}

		if !a.Partial {
			return a.Value, a.Err
		}

		m.inbox[id] = nil
		verdict := take(a.Value) // It can take steps, so m.out is read after it.
		m.out.Replies = append(m.out.Replies, Reply{ID: id, Err: verdict})
	}
}

// Do makes a request that cannot be given up, such as a write, and returns its error.
func (m *Machine) Do(what any) error {
	_, err := m.request(nil, what, nil)

	return err
}

// earlier returns the earlier of two times, of which the zero time is never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}

	return a
}
