package groupcommit

import (
	"errors"
	"runtime"
	"slices"
	"sync"
	"testing"
)

// waiting returns the size of the next group.
func (q *Queue[T]) waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next == nil {
		return 0
	}
	return len(q.next.items)
}

func TestItemsThatArriveDuringACommitShareTheNext(t *testing.T) {
	began, results, failure := make(chan []int), make(chan error), errors.New("the disk fails")
	q := New(func(items []int) error {
		began <- items
		return <-results
	})

	var writers sync.WaitGroup
	write := func(item int, want error) {
		writers.Go(func() {
			if got := q.Commit(item); !errors.Is(got, want) {
				t.Errorf("item %d: got %v, want %v", item, got, want)
			}
		})
	}

	write(0, nil)
	if got := <-began; !slices.Equal(got, []int{0}) {
		t.Errorf("the first group: got %v, want [0]", got)
	}
	for item := 1; item <= 3; item++ {
		write(item, failure)
		for q.waiting() < item {
			runtime.Gosched()
		}
	}

	results <- nil
	if got, want := <-began, []int{1, 2, 3}; !slices.Equal(got, want) {
		t.Errorf("the second group: got %v, want %v", got, want)
	}
	results <- failure
	writers.Wait()
}

// TestWritersShareCommitsOnOneProcessor has a commit that keeps the processor, as a short system call does.
func TestWritersShareCommitsOnOneProcessor(t *testing.T) {
	const writers = 64
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	commits := 0
	q := New(func([]int) error { commits++; return nil })

	var all sync.WaitGroup
	for n := range writers {
		all.Go(func() { _ = q.Commit(n) })
	}
	all.Wait()
	if commits > writers/2 {
		t.Errorf("got %d commits for %d writers that were ready at once, want at most half as many", commits, writers)
	}
}
