package chain_test

import (
	"context"
	"encoding/base64"
	"errors"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

// forgeAccounts gives the vault another member and a height, and every mint other decimals.
func forgeAccounts(_ string, answer []byte) []byte {
	const mintSize, decimals = 82, 44
	return regexp.MustCompile(`"[A-Za-z0-9+/=]{100,}"`).ReplaceAllFunc(answer, func(quoted []byte) []byte {
		data, _ := base64.StdEncoding.DecodeString(string(quoted[1 : len(quoted)-1]))
		if v, err := vault.DecodeVault(data); err == nil {
			v.Members[0].Key, v.Height = pub(firstWallet), 1
			data = v.Encode()
		} else if len(data) == mintSize {
			data[decimals]++
		}
		return []byte(`"` + base64.StdEncoding.EncodeToString(data) + `"`)
	})
}

func TestThePreferredEndpointAloneProvesNothingToAWallet(t *testing.T) {
	virtual(thePreferredEndpointAloneProvesNothingToAWallet)(t)
}

func vouchForAny([]vault.Member) bool { return true }

func thePreferredEndpointAloneProvesNothingToAWallet(t *testing.T) {
	w := newWorld(t, 4, 1)
	want, err := w.wallet.VouchedMembers(t.Context(), vouchForAny)
	must(t, err)

	urls := []string{w.proxy(rpctest.Faults{Rewrite: forgeAccounts}).URL()}
	for _, wantErr := range []error{chain.ErrDisagreement, nil} { // with one honest endpoint, and with two
		urls = append(urls, w.proxy(rpctest.Faults{}).URL())
		pool, err := endpoints.New(w.context(), endpoints.Config{Endpoints: urls})
		must(t, err)
		defer pool.Close()
		c := wallet.New(wallet.Config{RPC: pool, Addresses: w.addr})

		got, err := c.VouchedMembers(t.Context(), vouchForAny)
		if !errors.Is(err, wantErr) || err == nil && !slices.Equal(got, want) {
			t.Errorf("%d endpoints: got the members %v, %v, want the true ones or %v", len(urls), got, err, wantErr)
		}
		if _, ok, err := c.SettledDigest(t.Context(), chain.Founding(w.file), 1); ok || err != nil {
			t.Errorf("%d endpoints: got height 1 settled %t, %v, want it unsettled", len(urls), ok, err)
		}
		if err := inspect.CheckMints(t.Context(), pool, w.file.Mints); !errors.Is(err, wantErr) {
			t.Errorf("%d endpoints: got %v for the mints, want %v", len(urls), err, wantErr)
		}
	}
}

func TestAnEndpointGainsNothingByUsingUpTheOthersTime(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		liar := w.proxy(rpctest.Faults{Rewrite: forgeAccounts, Delay: 900 * time.Millisecond})
		other := w.proxy(rpctest.Faults{Delay: 200 * time.Millisecond})
		pool, err := endpoints.New(w.context(), endpoints.Config{Endpoints: []string{liar.URL(), other.URL()}})
		must(t, err)
		defer pool.Close()

		c := wallet.New(wallet.Config{RPC: pool, Addresses: w.addr})
		second := func() context.Context {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			t.Cleanup(cancel)
			return ctx
		}

		if got, err := c.VouchedMembers(second(), vouchForAny); err == nil {
			t.Errorf("got the members %v, want an error", got)
		}
		if _, ok, err := c.SettledDigest(second(), chain.Founding(w.file), 1); ok {
			t.Errorf("got height 1 settled, %v, want an error", err)
		}
		if err := inspect.CheckMints(second(), pool, w.file.Mints); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v for the mints, want %v", err, context.DeadlineExceeded)
		}
	})(t)
}
