package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

const (
	sample = `package a

func (t *thing) pay(n int) error {
	if err := check(n); err != nil {
		return err
	}
	if n == 0 { // rare
		t.skip()
	}
	return nil
}

func unused() { panic(0) }
`
	sampleProfile = "mode: set\n" +
		module + "a/a.go:4.2,4.33 1 1\n" +
		"mode: set\n" +
		module + "a/a.go:4.2,4.33 1 0\n" +
		module + "a/a.go:5.3,6.1 1 0\n" +
		module + "a/a.go:7.2,7.12 1 1\n" +
		module + "a/a.go:8.3,9.1 1 0\n" +
		module + "a/a.go:13.17,13.27 1 0\n"

	rare   = "a/a.go thing.pay: if n == 0 {\n"
	unused = "a/a.go unused\n"
)

func TestEveryUnreachedBlockNeedsAReason(t *testing.T) {
	const whole = "# Why.\n" + forwarding + "\n" + rare + unused

	for name, c := range map[string]struct{ list, output, failure string }{
		"all are listed": {whole, "40.0 % of a", ""},
		"a branch":       {strings.Replace(whole, rare, "", 1), "not listed:\n" + rare, "no seed reaches"},
		"a function":     {strings.Replace(whole, unused, "", 1), "not listed:\n" + unused, "no seed reaches"},
		"an error":       {"# Why.\n" + rare + unused, "not listed:\na/a.go thing.pay: if err :=", "no seed reaches"},
		"no reason":      {whole + "\n" + rare, "", "line 6 has no reason"},
		"an old entry":   {whole + "a/a.go gone\n", "", `"a/a.go gone" names no block`},
	} {
		var out strings.Builder

		root := fstest.MapFS{"a/a.go": {Data: []byte(sample)}, "list": {Data: []byte(c.list)}}
		err := run(&out, root, sampleProfile, "list")

		if (err == nil) != (c.failure == "") || (err != nil && !strings.Contains(err.Error(), c.failure)) {
			t.Errorf("%s: got the error %v, want %q", name, err, c.failure)
		}

		if !strings.Contains(out.String(), c.output) {
			t.Errorf("%s: got the report %q, want %q in it", name, &out, c.output)
		}
	}
}
