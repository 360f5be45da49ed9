package testnet

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/program"
)

var updateFiles = flag.Bool("update-files", false, "write the network files that ship anew")

const (
	devnetProgram = "deploy program/vault.so, make it final, let members hand in their keys, and found the network " +
		"with `paradox network create`; docs/founding.md has the commands"
	localProgram = "run `paradox testnet up`: it founds a network like this on this machine, with keys that it " +
		"draws, and prints where its own network file is"

	devnetUSDC = "4zMMC9srt5Ri5X14GAgXhaHii3GnPAEERYPJgZJDncDU" // Circle's
	devnetRPC  = "https://api.devnet.solana.com"
)

// TestFilesThatShip: they are what the code makes, and no node takes them for a network.
func TestFilesThatShip(t *testing.T) {
	devnet, err := devnetTemplate()
	if err != nil {
		t.Fatal(err)
	}
	for path, c := range map[string]struct {
		want []byte
		says string
	}{"devnet.json": {devnet, "docs/founding.md"}, "local.json": {localTemplate(), "paradox testnet up"}} {
		if *updateFiles {
			if err := os.WriteFile(path, c.want, 0o644); err != nil {
				t.Fatal(err)
			}
		}

		got, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got, c.want) {
			t.Errorf("%s is not what the code makes; go test ./testnet -run TestFilesThatShip -update-files writes it", path)
		}
		_, err = network.Parse(got)
		e, ok := errors.AsType[*network.Error](err)
		if !ok || e.Field != "template" || !strings.Contains(e.Error(), c.says) {
			t.Errorf("parsing %s: got %v, want an error of field template that names %s", path, err, c.says)
		}
	}
}

// devnetTemplate returns the contents of devnet.json.
func devnetTemplate() ([]byte, error) {
	f := &network.File{Name: "paradox-devnet", CodeHash: program.Hash(), WithdrawDelay: network.DefaultWithdrawDelay, DropTime: network.DefaultDropTime, Gap: network.DefaultGap,
		Params: network.DefaultParams(), RPC: []string{devnetRPC}}
	if err := f.Cluster.UnmarshalText([]byte(DevnetGenesis)); err != nil {
		return nil, fmt.Errorf("devnet's genesis hash: %w", err)
	}
	usdc := intent.Mint{Symbol: "USDC", Decimals: 6}
	if err := usdc.Mint.UnmarshalText([]byte(devnetUSDC)); err != nil {
		return nil, fmt.Errorf("devnet's USDC: %w", err)
	}
	f.Mints = []intent.Mint{usdc}
	return template("this network is not founded: "+devnetProgram, f), nil
}

// localTemplate returns the contents of local.json.
func localTemplate() []byte { return template(localProgram, localFile()) }
