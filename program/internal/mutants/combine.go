package main

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// unpatched is the number that the program is built with: it is that of no mutant, so that the program does what its source says.
const unpatched = 0x6d75_7461_6e74_0000

// chooser returns the function by which the program knows its mutant. The number is read from the file's constants, where patch changes it.
func chooser() string {
	return fmt.Sprintf(`
/// The number of the mutant that runs.
#[inline(always)]
pub fn mutant() -> u64 {
    static NUMBER: u64 = %#x;
    // SAFETY: a static is valid.
    unsafe { (&raw const NUMBER).read_volatile() }
}
`, uint64(unpatched))
}

// patch returns the program with the mutant of this number switched on.
func patch(program []byte, number int) ([]byte, error) {
	old := binary.LittleEndian.AppendUint64(nil, unpatched)
	if n := bytes.Count(program, old); n != 1 {
		return nil, fmt.Errorf("the program has %d places for the number of a mutant, want one", n)
	}
	return bytes.Replace(program, old, binary.LittleEndian.AppendUint64(nil, uint64(number)), 1), nil
}

// combine returns a file's text with all the given mutants built in, so that the program is compiled only once. Each
// mutated expression becomes a match on the number of the active mutant, with the original as its default arm.
func combine(text, choose string, mutants map[int]mutant) string {
	for _, p := range places(text, mutants) {
		var arms strings.Builder
		for _, number := range p.numbers {
			m := mutants[number]
			fmt.Fprintf(&arms, "%d => { %s %s %s }\n", number, text[p.from:m.from], m.new, text[m.to:p.to])
		}

		old := text[p.from:p.to]
		choice := fmt.Sprintf("match %s() {\n%s_ => { %s }\n}", choose, arms.String(), old)
		if !strings.HasSuffix(old, ";") {
			choice = " (" + choice + ") "
		}
		text = text[:p.from] + choice + text[p.to:]
	}
	return text
}

// A place is an expression or a statement that some mutants change.
type place struct {
	from, to int
	numbers  []int
}

// places returns the places that the mutants change, from the end of the text to its start. In that order, replacing
// one place does not shift the offsets of the next.
func places(text string, mutants map[int]mutant) (out []place) {
	for _, number := range slices.Sorted(maps.Keys(mutants)) {
		m := mutants[number]
		p := place{m.from, m.to, []int{number}}
		if strings.HasPrefix(m.old, ".") {
			p.from = receiver(text, m.from)
		}
		out = append(out, p)
	}

	// Of two that overlap, one lies in the other.
	slices.SortStableFunc(out, func(a, b place) int { return cmp.Or(a.from-b.from, b.to-a.to) })
	last := 0
	for _, p := range out[1:] {
		if p.from < out[last].to {
			out[last].numbers = append(out[last].numbers, p.numbers...)
			continue
		}
		last++
		out[last] = p
	}

	out = out[:last+1]
	slices.Reverse(out)
	return out
}
