//go:build compat

package compat

import (
	"archive/zip"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

const (
	// archiveName and recordName are the two files of a frozen folder.
	archiveName = "files.zip"
	recordName  = "answers.json"
	// frozenDir stands for the fixture's directory in the settings of frozen homes.
	frozenDir = "/frozen"

	member     = "net/nodes/member1"
	wallet     = " --home net/you"
	passphrase = " --passphrase-file passphrase"
)

// A fixture is a directory in which a release has stored data, and what the release said about them.
type fixture struct {
	record

	dir string
	// isLive reports whether the release has stored it in this run, so that no payment has expired.
	isLive bool
}

// A record is the content of answers.json.
type record struct {
	Version string `json:"version"`
	// Time is the end of the freezing, in Unix seconds. No stored payment had expired by then.
	Time int64 `json:"time"`

	// Offline has the answers that need no network, and Online those of a network on which nothing was pending.
	Offline []exchange `json:"offline"`
	Online  []exchange `json:"online"`

	Outboxes []outbox `json:"outboxes,omitempty"`
	// ShowsRefusals reports whether all outboxes tell a refused reference from an uncertain one. Up to 0.10.0, only
	// PostgreSQL does.
	ShowsRefusals bool `json:"shows_refusals,omitempty"`
	// SellerHost is the header Host of the requests whose answers the seller in JavaScript has stored.
	SellerHost string `json:"seller_host,omitempty"`
	// Sales has, by language, the id of an x402 payment whose answer never reached its payer.
	Sales map[string]string `json:"sales,omitempty"`
	// Purchases are the x402 calls that were made with a reference.
	Purchases []purchase `json:"purchases,omitempty"`
	// Agent has the payments of an agent's two calls whose results its host has not received.
	Agent []string `json:"agent,omitempty"`
	// Budget is a partly spent standing session, as a node has listed it.
	Budget json.RawMessage `json:"budget,omitempty"`
	// Subscriptions has one subscription for each kind of outbox.
	Subscriptions []subscription `json:"subscriptions,omitempty"`
	// Unfinished is the reference that a failed command has made for itself.
	Unfinished string `json:"unfinished,omitempty"`
	// Webhook is how far the member that has moved had come with its calls.
	Webhook *webhookProgress `json:"webhook,omitempty"`
	// Stock is what the game has read from stock.csv.
	Stock string `json:"stock,omitempty"`
}

func (f *fixture) path(name string) string { return filepath.Join(f.dir, name) }

func (f *fixture) has(name string) bool {
	_, err := os.Stat(f.path(name))
	return err == nil
}

func (f *fixture) read(t *testing.T, name string) []byte {
	t.Helper()

	data, err := os.ReadFile(f.path(name))
	must(t, err)

	return data
}

func (f *fixture) write(t *testing.T, name, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(f.path(name)), 0o700))
	must(t, os.WriteFile(f.path(name), []byte(text), 0o600))
}

func (f *fixture) network(t *testing.T) *network.File {
	t.Helper()

	file, err := network.Parse(f.read(t, "net/network.json"))
	must(t, err)

	return file
}

// paradox runs a command line of a tree's binary in the fixture's directory.
func (f *fixture) paradox(t *testing.T, tr tree, line string) string {
	t.Helper()

	return run(t, f.dir, tr.binary(), strings.Fields(line)...)
}

// address returns the address of the key file name.json.
func (f *fixture) address(t *testing.T, tr tree, name string) string {
	t.Helper()

	return f.paradox(t, tr, "wallet address --key "+name+".json")
}

// newWallet makes the key file name.json, deposits 50 TUSD for it, and returns its address.
func (f *fixture) newWallet(t *testing.T, tr tree, name string) string {
	t.Helper()

	key := " --key " + name + ".json" + wallet
	address := f.field(t, tr, "wallet new"+key, "wallet")
	f.paradox(t, tr, "testnet fund --home net "+address)
	f.paradox(t, tr, "wallet deposit 50 TUSD --yes"+key)

	return address
}

// freeze writes the fixture to a new folder.
func (f *fixture) freeze(t *testing.T, folder string) {
	must(t, os.Mkdir(folder, 0o755))

	text, err := json.MarshalIndent(f.record, "", " ")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, recordName), append(text, '\n'), 0o644))

	// Logs are not stored data, and they have the paths of this machine.
	must(t, filepath.WalkDir(f.dir, func(path string, _ fs.DirEntry, err error) error {
		if err == nil && strings.HasPrefix(path, f.path("net/logs")+"/") {
			return os.Remove(path)
		}

		return err
	}))

	f.relocate(t, f.dir, frozenDir)

	file, err := os.Create(filepath.Join(folder, archiveName))
	must(t, err)

	archive := zip.NewWriter(file)
	must(t, archive.AddFS(os.DirFS(f.dir)))
	must(t, archive.Close())
	must(t, file.Close())
}

// thaw returns a copy of a frozen folder.
func thaw(t *testing.T, folder string) *fixture {
	f := &fixture{dir: t.TempDir()}

	text, err := os.ReadFile(filepath.Join(folder, recordName))
	must(t, err)
	must(t, json.Unmarshal(text, &f.record))

	archive, err := zip.OpenReader(filepath.Join(folder, archiveName))
	must(t, err)

	defer archive.Close()

	must(t, os.CopyFS(f.dir, archive))

	// CopyFS keeps neither modes nor times. Keys must be private, and some outboxes date a record by its file.
	for _, entry := range archive.File {
		must(t, os.Chmod(f.path(entry.Name), entry.Mode().Perm()))
		must(t, os.Chtimes(f.path(entry.Name), entry.Modified, entry.Modified))
	}

	f.relocate(t, frozenDir, f.dir)

	return f
}

// relocate rewrites the path of the network file in the settings of the testnet's homes.
func (f *fixture) relocate(t *testing.T, from, to string) {
	for _, home := range []string{"net/you", member, movedMember, "net/nodes/observer1"} {
		if name := home + "/config.toml"; f.has(name) {
			f.write(t, name, strings.ReplaceAll(string(f.read(t, name)), from, to))
		}
	}
}
