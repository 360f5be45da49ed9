package node

import (
	"errors"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
)

func TestANodeOnMainnetRefusesAFaucet(t *testing.T) {
	file := &network.File{Cluster: intent.Hash(solana.MustHashFromBase58(clusters.Mainnet))}
	settings := &config.Config{API: config.API{Faucet: "http://127.0.0.1:8099"}}

	var refusal *config.Error
	_, err := New(t.Context(), Config{Settings: settings, File: file})
	if !errors.As(err, &refusal) || refusal.Field != "api.faucet" {
		t.Errorf("got %v, want an error about api.faucet", err)
	}
}
