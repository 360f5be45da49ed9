package chain_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

const keyStranger = 5000

// send1 sends a version-1 transaction and waits until it is final.
func (w *world) send1(from solana.PrivateKey, ixs ...solana.Instruction) solana.Signature {
	w.t.Helper()
	limits := solana.TransactionConfig{}.WithComputeUnitLimit(200_000).WithLoadedAccountsDataSizeLimit(1 << 20)
	h, err := chain.LatestBlockhash(w.t.Context(), w.rpc)
	must(w.t, err)
	tx, err := solana.NewTransaction(ixs, h.Blockhash, solana.TransactionPayer(from.PublicKey()),
		solana.TransactionMessageVersion(solana.MessageVersionV1), solana.TransactionV1Config(limits))

	must(w.t, err)
	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &from })
	must(w.t, err)
	raw, err := tx.MarshalBinary()
	must(w.t, err)
	sig, err := w.rpc.SendRawTransactionWithOpts(w.t.Context(), raw, rpc.TransactionOpts{})
	must(w.t, err)
	w.poll("the transaction is final", func() bool {
		st, err := w.rpc.GetSignatureStatuses(w.t.Context(), false, sig)
		return err == nil && st.Value[0] != nil && st.Value[0].ConfirmationStatus == rpc.ConfirmationStatusFinalized
	})
	return sig
}

// stranger sends a version-1 memo of 2,500 bytes that names the vault.
func (w *world) stranger() solana.Signature {
	w.t.Helper()
	k := key(keyStranger)
	if b, err := w.rpc.GetBalance(w.t.Context(), k.PublicKey(), rpc.CommitmentConfirmed); err != nil || b.Value == 0 {
		must(w.t, w.wallet.Airdrop(w.t.Context(), solana.LAMPORTS_PER_SOL, k.PublicKey()))
	}
	return w.send1(k, system.NewTransferInstruction(1, k.PublicKey(), w.addr.Vault).Build(),
		solana.NewInstruction(solana.MemoProgramID, nil, []byte(strings.Repeat("m", 2500))))
}

// deposit1 is a deposit inside a version-1 transaction, of tokens that the wallet is given first.
func (w *world) deposit1(amount uint64) solana.Signature {
	w.t.Helper()
	who := key(firstWallet)
	must(w.t, w.wallet.Airdrop(w.t.Context(), solana.LAMPORTS_PER_SOL, who.PublicKey()))
	must(w.t, w.wallet.Mint(w.t.Context(), key(keyPayer), w.mint, []wallet.Grant{{Owner: who.PublicKey(), Amount: amount}}))
	source, _, err := solana.FindAssociatedTokenAddress(who.PublicKey(), solana.PublicKey(w.mint))
	must(w.t, err)
	return w.send1(who, w.addr.Deposit(who.PublicKey(), source, w.mint, w.entry[pub(firstWallet)], amount))
}

func (w *world) seen(x *watch.Watcher, number uint64) {
	w.t.Helper()
	w.until(x, fmt.Sprintf("event %d is seen", number), func() bool { c, _ := x.Head(); return c.Number == number && x.Err() == nil })
}

// TestStrangersVersion1: a version-1 memo that names the vault stops no watcher, and a deposit inside a version-1 transaction, whose
// amount an inner instruction says, counts.
func TestStrangersVersion1(t *testing.T) { virtual(strangersVersion1)(t) }

func strangersVersion1(t *testing.T) {
	w := newWorld(t, 4, 1)
	x := w.watcher(&memStore{})
	w.run(x.Run)
	w.seen(x, 3)
	w.stranger()
	sig := w.deposit1(77)
	w.seen(x, 4)
	es, err := x.Events(3, 4)
	must(t, err)
	if e := es[0]; e.Tag != ledger.EventDeposit || e.Amount != 77 || e.Signature != sig.String() {
		t.Errorf("got event %+v, want a deposit of 77 by %s", e, sig)
	}
	if n := x.UnreadCount(); n != 0 {
		t.Errorf("%d transactions are set aside, want 0", n)
	}
}

// TestUnreadIsSetAside: a stranger's transaction that an endpoint can show in no form is set aside and named; the events go on, behind
// a restart too, and with the next settled height it is forgotten.
func TestUnreadIsSetAside(t *testing.T) { virtual(unreadIsSetAside)(t) }

func unreadIsSetAside(t *testing.T) {
	for what, faults := range map[string]func(solana.Signature) rpctest.Faults{
		"malformed": func(s solana.Signature) rpctest.Faults {
			return rpctest.Faults{Garbled: map[solana.Signature]bool{s: true}}
		},
		"a version of no one": func(s solana.Signature) rpctest.Faults {
			return rpctest.Faults{Versions: map[solana.Signature]int{s: 200}}
		},
	} {
		w := newWorld(t, 11, 2)
		bad := w.stranger()

		p := w.proxy(faults(bad))
		store := &memStore{}
		x := w.watcherOf(store, nil, w.sources(p)...)
		stop := w.run(x.Run)
		w.more(1)
		w.seen(x, 6)
		w.poll(what+" is named", func() bool {
			us := x.Unread()
			return len(us) == 1 && us[0].Signature == bad && us[0].Slot > 0 && us[0].Reason != ""
		})
		stop()

		x = w.watcherOf(store, nil, w.sources(p)...)
		z := w.settler(&memStore{}, x)
		w.run(x.Run, z.Run)
		w.seen(x, 6)
		w.poll(what+" is named again", func() bool { us := x.Unread(); return len(us) == 1 && us[0].Signature == bad })
		cut, _ := x.Head()
		must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transfer(firstWallet, firstWallet+1, 5), 9)))
		w.seen(x, 7)
		w.poll(what+" is forgotten", func() bool { return x.UnreadCount() == 0 })
	}
}

// TestVersionOfTheFuture: a deposit in a version that this release does not decode counts, by the parts that the endpoint shows.
func TestVersionOfTheFuture(t *testing.T) { virtual(versionOfTheFuture)(t) }

func versionOfTheFuture(t *testing.T) {
	w := newWorld(t, 4, 1)
	sig := w.deposit1(77)
	p := w.proxy(rpctest.Faults{Versions: map[solana.Signature]int{sig: 2}})
	x := w.watcherOf(&memStore{}, nil, w.sources(p)...)
	w.run(x.Run)
	w.seen(x, 4)
	if es, err := x.Events(3, 4); err != nil || es[0].Amount != 77 || x.UnreadCount() != 0 {
		t.Errorf("got %+v, %v, %d set aside, want a deposit of 77 and none", es, err, x.UnreadCount())
	}
}

// TestNeededAndUnread: what the events do not prove without the transaction is a gap, which names it; other nodes fill it, another
// endpoint does, or the endpoint itself later.
func TestNeededAndUnread(t *testing.T) { virtual(neededAndUnread)(t) }

func neededAndUnread(t *testing.T) {
	w := newWorld(t, 4, 1)
	sig := w.deposit1(77)
	w.more(1)
	full := w.watcher(&memStore{})
	w.run(full.Run)
	w.seen(full, 5)
	garbled := rpctest.Faults{Garbled: map[solana.Signature]bool{sig: true}}

	p := w.proxy(garbled)
	alone := w.watcherWith(watch.Config{Store: &memStore{}, Sources: w.sources(p), RetryPause: time.Millisecond})
	w.run(alone.Run)
	w.until(alone, "the gap is named", func() bool {
		return errors.Is(alone.Err(), watch.ErrGap) && strings.Contains(alone.Err().Error(), sig.String())
	})
	if head, _ := alone.Head(); head.Number != 0 {
		t.Errorf("event %d is believed, want none", head.Number)
	}

	filled := w.watcherOf(&memStore{}, &peers{of: full}, w.sources(w.proxy(garbled))...)
	w.run(filled.Run)
	w.seen(filled, 5)

	q := w.proxy(rpctest.Faults{})
	two := w.watcherOf(&memStore{}, nil, w.sources(w.proxy(garbled), q)...)
	w.run(two.Run)
	w.seen(two, 5)
	if ds := two.Dissents(); len(ds) != 0 {
		t.Errorf("contradicted: %+v, want none", ds)
	}

	p.Set(rpctest.Faults{})
	w.seen(alone, 5)
}

// TestEachShowsAnother: neither endpoint shows both of two deposits; together they do, and neither is held to lie.
func TestEachShowsAnother(t *testing.T) { virtual(eachShowsAnother)(t) }

func eachShowsAnother(t *testing.T) {
	w := newWorld(t, 4, 1)
	one, two := w.deposit1(77), w.deposit1(78)
	a := w.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{one: true}})
	b := w.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{two: true}})
	x := w.watcherOf(&memStore{}, nil, w.sources(a, b)...)
	w.run(x.Run)
	w.seen(x, 5)
	if ds := x.Dissents(); len(ds) != 0 || x.UnreadCount() != 0 {
		t.Errorf("contradicted: %+v, %d set aside, want none", ds, x.UnreadCount())
	}
}

// forgetful is a client that does not find one transaction.
type forgetful struct {
	chain.Client
	sig   solana.Signature
	asked atomic.Int32
	down  atomic.Bool // it finds no transaction at all
}

func (f *forgetful) GetTransaction(ctx context.Context, sig solana.Signature, o *rpc.GetTransactionOpts) (*rpc.GetTransactionResult, error) {
	if f.down.Load() || sig == f.sig {
		f.asked.Add(1)
		return nil, rpc.ErrNotFound
	}
	return f.Client.GetTransaction(ctx, sig, o)
}

// TestNotFoundIsSetAside: a transaction that is listed and never found is set aside, but not while the endpoint finds no transaction at
// all: that is the endpoint's fault, and every transaction would be.
func TestNotFoundIsSetAside(t *testing.T) { virtual(notFoundIsSetAside)(t) }

func notFoundIsSetAside(t *testing.T) {
	w := newWorld(t, 4, 1)
	c := &forgetful{Client: w.rpc}
	x := w.watcherOf(&memStore{}, nil, chain.Source{Name: "a", RPC: c})
	stop := w.run(x.Run)
	w.seen(x, 3)
	stop()

	c.sig = w.stranger()
	c.down.Store(true)
	w.more(1)
	stop = w.run(x.Run)
	w.poll("it is asked for again and again", func() bool { return c.asked.Load() > 8 })
	stop()
	if n := x.UnreadCount(); n != 0 {
		t.Errorf("%d transactions are set aside for an endpoint that is down, want none", n)
	}

	c.down.Store(false)
	w.run(x.Run)
	w.seen(x, 4)
	if us := x.Unread(); len(us) != 1 || us[0].Signature != c.sig {
		t.Errorf("set aside: %+v, want %s", us, c.sig)
	}
}

// TestUnreadCertificate: a certificate that could not be read makes no event, so the deposits behind it are proved; when the height
// goes on, it is missing, and following is mended as soon as it can be read, behind a restart too.
func TestUnreadCertificate(t *testing.T) {
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprintf("restart %v", restart),
			virtual(func(t *testing.T) { unreadCertificate(t, restart) }))
	}
}

func unreadCertificate(t *testing.T, restart bool) {
	w := newWorld(t, 11, 2)
	full := w.watcher(&memStore{})
	w.run(full.Run)
	w.seen(full, 5)
	cut, _ := full.Head()
	one := w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transferInPieces(firstWallet, firstWallet+1, pieces), 9)
	certified := w.firstTransaction(full, one)
	p := w.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{certified: true}})
	store := &memStore{}
	x := w.watcherWith(watch.Config{Store: store, Sources: w.sources(p), RetryPause: time.Millisecond})
	stop := w.run(x.Run)
	w.more(1)
	w.seen(x, 6)
	w.poll("it is named", func() bool { return x.UnreadCount() == 1 })

	rest := w.settler(&memStore{}, full)
	must(t, rest.Submit(one))
	w.run(rest.Run)
	w.until(x, "it is missing", func() bool {
		return errors.Is(x.Err(), watch.ErrGap) && strings.Contains(x.Err().Error(), certified.String())
	})

	if restart {
		stop()
		x = w.watcherWith(watch.Config{Store: store, Sources: w.sources(p), RetryPause: time.Millisecond})
		w.run(x.Run)
		w.until(x, "it is missing again", func() bool { return errors.Is(x.Err(), watch.ErrGap) })
	}
	p.Set(rpctest.Faults{})
	w.seen(x, 7)
	w.poll("none is set aside any more", func() bool { return x.UnreadCount() == 0 })
	want, _ := full.Settled(1)
	if e, ok := x.Settled(1); !ok || len(e.Signatures) < inPieces || !slices.Equal(e.Signatures, want.Signatures) {
		t.Errorf("settled %v by %q, want %q", ok, e.Signatures, want.Signatures)
	}
}

// firstTransaction submits a job's first transaction only, and waits until it is final.
func (w *world) firstTransaction(x *watch.Watcher, j settle.Job) solana.Signature {
	w.t.Helper()
	first := &few{Client: w.rpc}
	first.left.Store(1)
	z, err := settle.New(settle.Config{File: w.file, RPC: first, Store: &memStore{}, Payer: key(keyPayer), Watcher: x, Poll: time.Millisecond})
	must(w.t, err)
	must(w.t, z.Submit(j))
	stop := w.run(z.Run)
	w.poll("the first is confirmed", func() bool { st, _ := z.Status(j.Header.Height); return st.Confirmed == 1 })
	stop()
	var sig solana.Signature

	w.poll("it is final", func() bool {
		limit := 1
		list, err := w.rpc.GetSignaturesForAddressWithOpts(w.t.Context(), w.addr.Vault, &rpc.GetSignaturesForAddressOpts{Limit: &limit, Commitment: rpc.CommitmentFinalized})
		if err != nil || len(list) != 1 {
			return false
		}
		tx, err := chain.FetchListed(w.t.Context(), w.rpc, txid.OfKey(list[0].Signature))
		sig = list[0].Signature
		return err == nil && tx.Top[0].Program == solana.PublicKey(w.file.ProgramID) && tx.Top[0].Data[0] == byte(vault.TagCertify)
	})
	return sig
}

// TestNamingCostsNothing: transactions that merely name the vault are not read while the account is at the event that is known; then
// all are, so many at once, and what is left is shown.
func TestNamingCostsNothing(t *testing.T) { virtual(namingCostsNothing)(t) }

func namingCostsNothing(t *testing.T) {
	w := newWorld(t, 4, 1)
	p, store := w.proxy(rpctest.Faults{}), &memStore{}
	x := w.watcherOf(store, nil, w.sources(p)...)
	stop := w.run(x.Run)
	w.seen(x, 3)
	before := p.Calls("getTransaction")
	const named, burst = 12, 4
	for range named {
		w.stranger()
	}
	looks := p.Calls("getMultipleAccounts") + 5
	w.until(x, "it has looked again", func() bool { return p.Calls("getMultipleAccounts") >= looks })
	if got := p.Calls("getTransaction"); got != before {
		t.Errorf("%d transactions were read, want none", got-before)
	}

	stop()
	x = w.watcherWith(watch.Config{Store: store, Sources: w.sources(p), ReadRate: 1e-6, ReadBurst: burst})
	stop = w.run(x.Run)
	w.more(1)
	w.poll("the bound holds, and the backlog is shown", func() bool { return x.Backlog() == named+1-burst })
	if got := p.Calls("getTransaction") - before; got != burst {
		t.Errorf("%d transactions were read, want %d", got, burst)
	}
	stop()
	x = w.watcherOf(store, nil, w.sources(p)...)
	w.run(x.Run)
	w.seen(x, 4)
	if n := x.Backlog(); n != 0 {
		t.Errorf("backlog %d, want 0", n)
	}
}

// TestAPageIsReadInSeveralAttempts: strangers fill pages, and an endpoint fails one request in five. The watcher comes to the newest event all the same,
// because it asks again only for what it lacks.
func TestAPageIsReadInSeveralAttempts(t *testing.T) { virtual(aPageIsReadInSeveralAttempts)(t) }

func aPageIsReadInSeveralAttempts(t *testing.T) {
	w := newWorld(t, 4, 1)
	p, store := w.proxy(rpctest.Faults{}), &memStore{}
	x := w.watcherOf(store, nil, w.sources(p)...)
	w.run(x.Run)
	w.seen(x, 3)

	const named = 100
	for range named {
		w.stranger()
	}
	before := p.Calls("getTransaction")
	p.Set(rpctest.Faults{Cut: 0.2, Methods: []string{"getTransaction"}, Seed: 1})
	w.more(1)
	w.seen(x, 4)
	if got := p.Calls("getTransaction") - before; got > 3*named {
		t.Errorf("%d requests for %d transactions, want each that was answered to be kept", got, named+1)
	}
}

// FuzzParts: no parts of a transaction that an endpoint shows make the client panic.
func FuzzParts(f *testing.F) {
	f.Add([]byte(`{"slot":5,"version":2,"meta":{"err":null,"innerInstructions":[{"index":0,"instructions":[]}]},"transaction":{"signatures":["1111111111111111111111111111111111111111111111111111111111111111"],"message":{"accountKeys":["11111111111111111111111111111111"],"header":{"numRequiredSignatures":1},"recentBlockhash":"11111111111111111111111111111111","instructions":[{"programIdIndex":0,"accounts":[0],"data":"3Bx"}]}}}`))
	f.Add([]byte(`{"transaction":["gQ==","base64"],"meta":{}}`))
	f.Fuzz(func(_ *testing.T, answer []byte) { _, _ = chain.ParseAnswer(answer) })
}
