package testnet

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// agaveAnswers has the answers of Agave 4.2.2 to the questions. TestConformanceOnAValidator checks
// it, and writes it with -update-files.
const agaveAnswers = "testdata/agave.json"

// A question is a request, and the parts of its result that are compared. In params, $name stands
// for a value of the scene. A part is a path with dots, in which * is each element of a list; one
// that begins with ~ is compared by its type only. Of an error, the code and data.err are compared.
type question struct{ name, method, params, parts string }

// questionsOfHistory ask for transactions that have happened.
func questionsOfHistory() []question {
	const (
		list, get = "getSignaturesForAddress", "getTransaction"
		bytes1    = `{"encoding":"base64","maxSupportedTransactionVersion":1}`
	)

	return []question{
		{"list", list, `[$payee]`, "*.signature *.err *.confirmationStatus ~*.slot ~*.blockTime *.memo"},
		{"list one", list, `[$payee,{"limit":1}]`, "*.signature"},
		{"list none", list, `[$payee,{"limit":0}]`, "*.signature"},
		{"list too many", list, `[$payee,{"limit":1001}]`, "*.signature"},

		{"list before", list, `[$payee,{"before":$failed}]`, "*.signature"},
		{"list until", list, `[$payee,{"until":$legacy}]`, "*.signature"},
		{"list between", list, `[$payee,{"before":$failed,"until":$legacy}]`, "*.signature"},
		{"list before an unknown one", list, `[$payee,{"before":$unknown}]`, "*.signature"},
		{"list until an unknown one", list, `[$payee,{"until":$unknown}]`, "*.signature"},
		{"list one until an unknown one", list, `[$payee,{"until":$unknown,"limit":1}]`, "*.signature"},
		{"list before another address's", list, `[$payee,{"before":$elsewhere}]`, "*.signature"},
		{"list until another address's", list, `[$payee,{"until":$elsewhere}]`, "*.signature"},
		{"list until no signature", list, `[$payee,{"until":"x"}]`, "*.signature"},
		{"list at processed", list, `[$payee,{"commitment":"processed"}]`, "*.signature"},
		{"list of nobody", list, `[$nobody]`, "*.signature"},

		{"get", get, `[$legacy,` + bytes1 + `]`, "version meta.err meta.fee ~slot ~blockTime transaction.1"},
		{"get version 1", get, `[$version1,` + bytes1 + `]`, "version meta.err meta.fee"},
		{"get version 1 without asking for it", get, `[$version1,{"encoding":"base64"}]`, "version"},
		{"get version 1 as parts", get, `[$version1,{"encoding":"json","maxSupportedTransactionVersion":127}]`,
			"version transaction.signatures transaction.message.instructions.*.data"},
		{"get a failed one", get, `[$failed,` + bytes1 + `]`, "meta.err meta.fee"},
		{"get an unknown one", get, `[$unknown,` + bytes1 + `]`, "~"},
		{"get no signature", get, `["x"]`, "~"},
		{"get at processed", get, `[$legacy,{"commitment":"processed"}]`, "~"},

		{"statuses", "getSignatureStatuses", `[[$legacy,$failed,$unknown],{"searchTransactionHistory":true}]`,
			"~value.* value.*.err value.*.confirmationStatus value.*.confirmations"},
		{"too many statuses", "getSignatureStatuses", `[[` + strings.Repeat("$legacy,", 256) + `$legacy]]`, "~"},
		{"the status of no signature", "getSignatureStatuses", `[["x"]]`, "~"},
	}
}

// questionsOfState ask for accounts and fees, and send transactions that must not land.
func questionsOfState() []question {
	const (
		send, simulate, b64 = "sendTransaction", "simulateTransaction", `{"encoding":"base64"}`
		future              = `{"encoding":"base64","minContextSlot":1000000000}`
	)

	return []question{
		{"no such method", "getNothing", `[]`, "~"},
		{"account", "getAccountInfo", `[$payee,` + b64 + `]`, "value.lamports value.owner value.data value.space"},
		{"no account", "getAccountInfo", `[$nobody,` + b64 + `]`, "value ~context.slot"},
		{"no key", "getAccountInfo", `["x"]`, "~"},
		{"an account of the future", "getAccountInfo", `[$payee,` + future + `]`, "~"},
		{"accounts", "getMultipleAccounts", `[[$payee,$nobody],` + b64 + `]`, "~value.* value.0.lamports"},
		{"accounts of the future", "getMultipleAccounts", `[[$payee],` + future + `]`, "~"},
		{"too many accounts", "getMultipleAccounts", `[[` + strings.Repeat("$payee,", 100) + `$payee]]`, "~"},

		{"balance", "getBalance", `[$payee]`, "value"},
		{"no balance", "getBalance", `[$nobody]`, "value"},
		{"tokens of no account", "getTokenAccountBalance", `[$nobody]`, "~"},
		{"rent", "getMinimumBalanceForRentExemption", `[165]`, "."},
		{"blockhash", "getLatestBlockhash", `[]`, "~value.blockhash ~value.lastValidBlockHeight"},
		{"an unknown blockhash", "isBlockhashValid", `[$nobody]`, "value"},
		{"fee", "getFeeForMessage", `[$message,{"commitment":"confirmed"}]`, "value"},
		{"prices", "getRecentPrioritizationFees", `[[$payee]]`, "~"},
		{"too many prices", "getRecentPrioritizationFees", `[[` + strings.Repeat("$payee,", 128) + `$payee]]`, "~"},

		{"send no transaction", send, `["AAAA",` + b64 + `]`, "~"},
		{"send with a wrong signature", send, `[$forged,` + b64 + `]`, "~"},
		{"send with an unknown blockhash", send, `[$stale,` + b64 + `]`, "~"},
		{"send with an unknown blockhash unchecked", send, `[$stale,{"encoding":"base64","skipPreflight":true}]`, "~"},
		{"send what fails", send, `[$overdrawn,{"encoding":"base64","preflightCommitment":"processed"}]`, "~"},
		{"send without funds for the fee", send, `[$unfunded,{"encoding":"base64","preflightCommitment":"processed"}]`, "~"},
		{"send again", send, `[$landed,{"encoding":"base64","preflightCommitment":"processed"}]`, "~"},

		{"simulate what fails", simulate, `[$overdrawn,{"encoding":"base64","commitment":"processed"}]`, "value.err"},
		{"simulate with an unknown blockhash", simulate, `[$stale,` + b64 + `]`, "value.err"},
		{"simulate with a new blockhash", simulate, `[$stale,{"encoding":"base64","replaceRecentBlockhash":true}]`,
			"value.err ~value.unitsConsumed"},
		{"simulate a wrong signature", simulate,
			`[$forged,{"encoding":"base64","sigVerify":true,"commitment":"processed"}]`, "value.err"},
	}
}

// A scene is the same short history on any chain.
type scene struct {
	t      *testing.T
	url    string
	client *rpc.Client
	payer  solana.PrivateKey
	values map[string]string
}

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// transfer returns a signed transfer with the newest blockhash, after change has been applied to it.
func (s *scene) transfer(from solana.PrivateKey, to string, amount uint64, change func(*solana.Transaction)) []byte {
	hash, err := s.client.GetLatestBlockhash(s.t.Context(), rpc.CommitmentConfirmed)
	s.must(err)
	ix := system.NewTransferInstruction(amount, from.PublicKey(), solana.MustPublicKeyFromBase58(s.values[to])).Build()
	tx, err := solana.NewTransaction([]solana.Instruction{ix}, hash.Value.Blockhash)
	s.must(err)
	if change != nil {
		change(tx)
	}

	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &from })
	s.must(err)
	raw, err := tx.MarshalBinary()
	s.must(err)
	return raw
}

// land sends a transaction and waits until it has a status.
func (s *scene) land(name string, raw []byte, status rpc.ConfirmationStatusType) {
	ctx := s.t.Context()
	var sig solana.Signature
	for again := time.Tick(50 * time.Millisecond); ; <-again {
		var err error
		sig, err = s.client.SendRawTransactionWithOpts(ctx, raw, rpc.TransactionOpts{SkipPreflight: true})
		s.must(err)
		got, err := s.client.GetSignatureStatuses(ctx, false, sig)
		s.must(err)
		if is := got.Value[0]; is != nil && (is.ConfirmationStatus == status || is.Confirmations == nil) {
			break
		}
	}
	s.values[name] = sig.String()
}

// newScene plays the history on a chain.
func newScene(t *testing.T, url string) *scene {
	key := func(n byte) solana.PrivateKey {
		return solana.PrivateKey(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{n}, 32)))
	}
	s := &scene{t: t, url: url, client: rpc.New(url), payer: key(1), values: map[string]string{
		"payee": key(2).PublicKey().String(), "other": key(3).PublicKey().String(),
		"nobody": key(4).PublicKey().String(), "unknown": solana.Signature{7}.String(),
	}}
	t.Cleanup(func() { _ = s.client.Close() })
	const sol, confirmed = solana.LAMPORTS_PER_SOL, rpc.ConfirmationStatusConfirmed
	s.must(wallet.New(wallet.Config{RPC: s.client}).Airdrop(t.Context(), 10*sol, s.payer.PublicKey()))

	s.land("legacy", s.transfer(s.payer, "payee", sol, nil), confirmed)
	s.land("version1", s.transfer(s.payer, "payee", 1, func(tx *solana.Transaction) {
		ix := system.NewTransferInstruction(1, s.payer.PublicKey(), key(2).PublicKey()).Build()
		v1, err := vault.NewTransaction(s.payer.PublicKey(), tx.Message.RecentBlockhash, 100, ix)
		s.must(err)
		*tx = *v1
	}), confirmed)
	s.land("elsewhere", s.transfer(s.payer, "other", sol, nil), confirmed)
	failed := s.transfer(s.payer, "payee", 100*sol, nil)
	s.land("failed", failed, rpc.ConfirmationStatusFinalized)

	forged := s.transfer(s.payer, "payee", 2, nil)
	forged[1]++
	for name, raw := range map[string][]byte{
		"landed": failed, "forged": forged, "message": forged[1+solana.SignatureLength:],
		"overdrawn": s.transfer(s.payer, "payee", 200*sol, nil), "unfunded": s.transfer(key(4), "payee", 1, nil),
		"stale": s.transfer(s.payer, "payee", 3, func(tx *solana.Transaction) { tx.Message.RecentBlockhash[0]++ }),
	} {
		s.values[name] = base64.StdEncoding.EncodeToString(raw)
	}
	return s
}

// ask returns the compared parts of the answer to a question, with names in place of the scene's values.
func (s *scene) ask(q question) string {
	params := os.Expand(q.params, func(name string) string { return strconv.Quote(s.values[name]) })
	body := fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`, q.method, params)
	resp, err := http.Post(s.url, "application/json", strings.NewReader(body))
	s.must(err)
	defer resp.Body.Close()
	raw, err := io.ReadAll(resp.Body)
	s.must(err)
	for name, value := range s.values {
		raw = bytes.ReplaceAll(raw, []byte(value), []byte("$"+name))
	}

	var answer struct{ Result, Error any }
	s.must(json.Unmarshal(raw, &answer))
	from, parts := answer.Result, q.parts
	if answer.Error != nil {
		from, parts = answer.Error, "code data.err"
	}

	var out []string
	for part := range strings.FieldsSeq(parts) {
		path, onlyType := strings.CutPrefix(part, "~")
		text, err := json.Marshal(pick(from, strings.FieldsFunc(path, func(r rune) bool { return r == '.' }), onlyType))
		s.must(err)
		out = append(out, part+"="+strings.ReplaceAll(string(text), `"`, ""))
	}
	return strings.Join(out, " ")
}

// pick returns the value at a path, or its type.
func pick(v any, path []string, onlyType bool) any {
	if len(path) == 0 {
		if onlyType && v != nil {
			return strings.NewReplacer("map[string]interface {}", "object", "[]interface {}", "list", "float64", "number").
				Replace(fmt.Sprintf("%T", v))
		}
		return v
	}

	switch v := v.(type) {
	case map[string]any:
		return pick(v[path[0]], path[1:], onlyType)
	case []any:
		all := make([]any, len(v))
		for i := range v {
			if all[i] = pick(v[i], path[1:], onlyType); path[0] == strconv.Itoa(i) {
				return all[i]
			}
		}
		return all
	}
	return nil
}

// answersOf returns a chain's answers, by the names of the questions.
func answersOf(t *testing.T, url string) map[string]string {
	s, out := newScene(t, url), map[string]string{}
	for _, q := range append(questionsOfState(), questionsOfHistory()...) {
		out[q.name] = s.ask(q)
	}
	return out
}

// conforms compares a chain's answers with a validator's.
func conforms(t *testing.T, got, want map[string]string) {
	t.Helper()
	if len(got) != len(want) {
		t.Errorf("got %d answers, want %d", len(got), len(want))
	}
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if got[name] != want[name] {
			t.Errorf("%s:\n got %s\nwant %s", name, got[name], want[name])
		}
	}
}

// testChainsConform compares the answers of both test chains with a validator's.
func testChainsConform(t *testing.T, want map[string]string) {
	// Both keep the code of older validators here. Clients must tell it from QuickNode's rate limit.
	want = maps.Clone(want)
	want["send with a wrong signature"] = "code=-32003 data.err=null"

	const slot = 100 * time.Millisecond // A blockhash then lasts 15 s.
	t.Run("localnet", func(t *testing.T) {
		model, err := localnet.Start(t.Context(), localnet.Config{SlotTime: slot})
		if err != nil {
			t.Fatal(err)
		}
		defer model.Close()
		conforms(t, answersOf(t, model.URL()), want)
	})

	t.Run("svm", func(t *testing.T) {
		needs.SVM(t)

		machine, err := svm.Start(t.Context(), svm.Config{Dir: "../program/svm", SlotTime: slot, Finality: 1})
		if err != nil {
			t.Fatal(err)
		}
		defer machine.Close()
		conforms(t, answersOf(t, machine.URL()), want)
	})
}

// recordedAnswers returns the content of agaveAnswers.
func recordedAnswers(t *testing.T) (answers map[string]string) {
	t.Helper()
	raw, err := os.ReadFile(agaveAnswers)
	if err == nil {
		err = json.Unmarshal(raw, &answers)
	}
	if err != nil {
		t.Fatal(err)
	}
	return answers
}

func TestTestChainsAnswerAsAgaveDid(t *testing.T) { testChainsConform(t, recordedAnswers(t)) }
