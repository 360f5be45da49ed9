package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/cometbft/cometbft/crypto/ed25519"
)

// maxAmount is the largest amount of a payment, as in `paradox bench load`.
const maxAmount = 1000

// newWallets returns the same keys in every run.
func newWallets(count int) []ed25519.PrivKey {
	wallets := make([]ed25519.PrivKey, count)
	for i := range wallets {
		wallets[i] = ed25519.GenPrivKeyFromSecret([]byte(strconv.Itoa(i)))
	}
	return wallets
}

// transactions returns all transactions of a run. Like `paradox bench load --weights zipf`, it draws the n-th
// wallet with the weight 1/n, and lets no wallet pay more often than it can have nonces pending.
func (l load) transactions(wallets []ed25519.PrivKey) ([][]byte, error) {
	if l.form == formKVStore {
		return entries(l.payments), nil
	}

	random := rand.New(rand.NewPCG(1, 2))
	sums, total := make([]float64, len(wallets)), 0.0
	for i := range sums {
		total += 1 / float64(i+1)
		sums[i] = total
	}

	draw := func() int {
		i, _ := slices.BinarySearch(sums, random.Float64()*total)
		return i
	}

	var txs [][]byte
	nonces := make([]uint64, len(wallets))
	for len(txs) < l.payments {
		from, to := draw(), draw()
		if from == to || nonces[from] >= nonceWindow {
			continue
		}

		p := payment{
			from: publicOf(wallets[from]), to: publicOf(wallets[to]),
			amount: 1 + random.Uint64N(maxAmount), nonce: nonces[from],
		}
		tx, err := p.sign(wallets[from])
		if err != nil {
			return nil, fmt.Errorf("signing a payment: %w", err)
		}

		txs = append(txs, tx)
		nonces[from]++
	}
	return txs, nil
}

// entries returns transactions for the kvstore that are as long as payments.
func entries(count int) [][]byte {
	txs := make([][]byte, count)
	for i := range txs {
		name := strconv.Itoa(i) + "="
		txs[i] = []byte(name + strings.Repeat("x", paymentBytes-len(name)))
	}
	return txs
}

func publicOf(wallet ed25519.PrivKey) key { return key(wallet.PubKey().Bytes()) }
