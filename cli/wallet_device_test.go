package cli

import (
	"crypto/ed25519"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// asDevice is the variable that makes the test binary a signing program. Its value is the key's file.
const asDevice = "TEST_DEVICE_KEY"

// signAsDevice signs only legacy transactions and off-chain messages, as hardware wallets do. It returns the exit code.
func signAsDevice(request string) int {
	key, _ := loadWallet(os.Getenv(asDevice), nil)
	message, _ := io.ReadAll(os.Stdin)

	switch {
	case request == "text":
		message = slices.Concat([]byte("\xffsolana offchain\x01\x01"), key[ed25519.SeedSize:], message)
	case message[0] >= 0x80, 1+int(message[0])*ed25519.SignatureSize+len(message) > 1232:
		fmt.Fprintln(os.Stderr, "not a legacy transaction")
		return 1
	}

	fmt.Println(solana.Signature(ed25519.Sign(key, message)))

	return 0
}

// A device is a signing program that counts its requests.
type device struct {
	t          *testing.T
	path, flag string
}

func newDevice(t *testing.T, keyFile string) *device {
	needs.Unix(t)

	key, err := loadWallet(keyFile, nil)
	must(t, err)

	path := filepath.Join(t.TempDir(), "my device; $HOME") // A shell would not find it.
	script := fmt.Sprintf(`#!/bin/sh
[ $1 = address ] && exec echo %s
echo $1 >> "$0.log"
n=$(wc -l < "$0.log")
. "$0.fault"
%s=%q exec %q $1`, publicOf(key), asDevice, keyFile, self(t))

	// A process that another test forks now would hold the file open, and keep it from being run.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()

	must(t, os.WriteFile(path, []byte(script), 0o700))

	d := &device{t: t, path: path, flag: "--key=exec:" + path}
	d.reset("")

	return d
}

// reset forgets all requests, and has a line of shell run before each signature. $n is the request's number.
func (d *device) reset(fault string) {
	must(d.t, os.WriteFile(d.path+".log", nil, 0o600))
	must(d.t, os.WriteFile(d.path+".fault", []byte(fault), 0o600))
}

func (d *device) wantRequests(want int) {
	d.t.Helper()

	log, err := os.ReadFile(d.path + ".log")
	if got := strings.Fields(string(log)); err != nil || len(got) != want {
		d.t.Errorf("got the requests %v, %v, want %d", got, err, want)
	}

	d.reset("")
}
