package network

import (
	"bytes"
	"errors"
	"testing"
	"time"
)

func TestANetworkWithoutAWindowHasNoSliceParameter(t *testing.T) {
	f := example()
	if bytes.Contains(f.JSON(), []byte("slice")) || bytes.Contains(f.Rest(), []byte("slice")) {
		t.Fatalf("got slice_ms in the file or its hash, want it left out:\n%s", f.JSON())
	}

	f.Params.SetWindow(5*time.Second, len(f.Members))
	with := f.Hash()
	if f.Params.Slice++; f.Hash() == with {
		t.Fatal("slice_ms does not change the hash, want that it does")
	}
}

func TestTheBoundsOfAWindow(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*File)
		field  string
	}{
		"the longest":            {func(*File) {}, ""},
		"too fast":               {func(f *File) { f.Params.Slice = MinSlice - 1 }, "params.slice_ms"},
		"negative":               {func(f *File) { f.Params.Slice = -1 }, "params.slice_ms"},
		"slower than the window": {func(f *File) { f.Params.Slice = 30_001 }, "params.slice_ms"},
		"under a second":         {func(f *File) { f.Params.SetWindow(999*time.Millisecond, 4) }, "params.max_wait_ms"},
		"a short withdraw delay": {func(f *File) { f.WithdrawDelay-- }, "params.max_wait_ms"},
		"a short drop time":      {func(f *File) { f.DropTime-- }, "params.max_wait_ms"},
		"short-lived intents":    {func(f *File) { f.MaxAge.Default = 149 }, "params.max_wait_ms"},
	} {
		f := example()

		f.WithdrawDelay, f.DropTime = 150, 150
		f.Params.SetWindow(30*time.Second, len(f.Members))
		c.change(f)

		_, err := Parse(f.JSON())
		if e, _ := errors.AsType[*Error](err); (err == nil) != (c.field == "") || e != nil && e.Field != c.field {
			t.Errorf("%s: got %v, want an error about %q", name, err, c.field)
		}
	}
}
