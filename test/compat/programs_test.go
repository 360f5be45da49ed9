//go:build compat

package compat

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The languages of the programs in testdata/programs.
const (
	goLanguage = "Go"
	javaScript = "JavaScript"
	python     = "Python"
)

// A job is the one argument of a program in testdata/programs, as JSON.
type job struct {
	Node    string `json:"node"`
	Network string `json:"network"`
	Key     string `json:"key"`
	// Store is a path, or the URL of a database.
	Store string `json:"store"`
	// Clock is the Unix time at which the program believes to start, or 0 for the true time.
	Clock int64 `json:"clock"`

	// Resume asks for what the store has left to be sent. Otherwise the program makes the payment below.
	Resume    bool   `json:"resume"`
	To        string `json:"to"`
	Amount    string `json:"amount"`
	Reference string `json:"reference"`
	// Continues makes the program take an equal payment without a reference for its own, if an error names one.
	Continues bool `json:"continues"`

	// Host is the header Host that an x402 seller sees.
	Host string `json:"host"`
	// Crash makes an x402 program end between the seller's answer and its arrival. JavaScript's program "outbox" is
	// killed instead of closing its store.
	Crash bool `json:"crash"`
	// Metered makes an x402 seller charge half of its ceiling, under the scheme upto.
	Metered bool `json:"metered"`
	// Database is the URL of the database that has an x402 payer's purchases, unless those are in Store.
	Database string `json:"database"`
	// Wallet is the address for which an agent's key pays.
	Wallet string `json:"wallet"`
	// Secret is the secret of a merchant's subscriptions.
	Secret string `json:"secret"`
}

// program returns the command that runs a program of testdata/programs against the client of a tree.
func program(ctx context.Context, t *testing.T, tr tree, language, name string, j job) *exec.Cmd {
	t.Helper()

	argument, err := json.Marshal(j)
	must(t, err)

	source := checkout(t).path("test", "compat", "testdata", "programs", name)

	switch language {
	case goLanguage:
		return command(ctx, tr.path(), "go", "run", filepath.Join(source, "main.go"), string(argument))
	case python:
		interpreter := checkout(t).path("clients", "python", ".venv", "bin", "python")
		cmd := command(ctx, tr.path(), interpreter, "-B", source+".py", string(argument))
		cmd.Env = append(cmd.Env, "PYTHONPATH="+tr.path("clients", "python"))

		return cmd
	}

	// A script from standard input imports the packages of its working directory.
	text, err := os.ReadFile(source + ".mjs")
	must(t, err)

	cmd := command(ctx, tr.path("clients", "js"), "node", "--input-type=module", "-", string(argument))
	cmd.Stdin = strings.NewReader(string(text))
	cmd.Env = append(cmd.Env, "NODE_PATH="+checkout(t).path("clients", "js", "test", "postgres", "node_modules"))

	return cmd
}
