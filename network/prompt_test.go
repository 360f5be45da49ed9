package network

import (
	"bytes"
	"errors"
	"testing"
	"time"
)

func TestPromptSessionsCountInTheHashOnlyWhenSet(t *testing.T) {
	f := example()
	f.Params.SetWindow(5*time.Second, len(f.Members))

	if bytes.Contains(f.JSON(), []byte("prompt")) || bytes.Contains(f.Rest(), []byte("prompt")) {
		t.Fatalf("got prompt_sessions in the file or its hash, want it left out:\n%s", f.JSON())
	}

	without := f.Hash()
	f.Params.PromptSessions = 1

	read, err := Parse(f.JSON())
	if err != nil || read.Hash() == without {
		t.Fatalf("a file with prompt_sessions: got %v or the hash of one without, want another hash", err)
	}
}

func TestPromptSessionsAreOneAndNeedAWindow(t *testing.T) {
	for name, change := range map[string]func(*Params){
		"two":       func(p *Params) { p.PromptSessions = 2 },
		"negative":  func(p *Params) { p.PromptSessions = -1 },
		"no window": func(p *Params) { p.Slice = 0 },
	} {
		f := example()
		f.Params.SetWindow(5*time.Second, len(f.Members))
		f.Params.PromptSessions = 1
		change(&f.Params)

		_, err := Parse(f.JSON())
		if e, _ := errors.AsType[*Error](err); e == nil || e.Field != "params.prompt_sessions" {
			t.Errorf("%s: got %v, want an error about params.prompt_sessions", name, err)
		}
	}
}
