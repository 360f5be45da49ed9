package liars

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
)

// A plot is everything that a seed draws for a client.
type plot struct {
	seed   uint64
	client string
	wish   string // wish is "pay" for a command without a reference.

	hasWindow  bool
	overPeers  bool
	isAlone    bool // isAlone means that the liar is the wallet's only node.
	isHasty    bool // isHasty means that the user's first repeat does not wait for the network.
	sellsEarly bool // sellsEarly means that open asks are bought between the calls, and not only after them.
	// hasShare means that a payment gives a tenth to another wallet.
	hasShare bool
	// missesAnswer means that the user repeats a new price although its first call has succeeded.
	missesAnswer bool
	// isCrowded means that the program also waits for other payments, so that its client asks for statuses in lists.
	isCrowded bool
	// liesOnlyOfRate means that a sole liar ends up passing signatures on, so that the wish must succeed.
	liesOnlyOfRate bool

	lies lies
}

// lies names what the liar says on each route. The functions of the liar define the names.
type lies struct {
	results []string // results has one for each submission. The last one repeats.
	status  string
	list    string // list is what it does to a list of statuses, whose entries have the lie of status.
	nonce   string
	history string
	rate    string // rate is the fee that it reports, in basis points, or "" for the true one.
	slander string // slander is what it says against the best bid on a lot.
	submits string // submits says when the liar passes signatures on.
	garbles int    // garbles is the percentage of answers in which it also falsifies a drawn field.
	hangsAt string // hangsAt is a part of the path of the one request that it never answers.
	lags    bool   // lags means that its first true answer to a request stays its answer.
}

const truth = "truth"

// hasPostgres reports whether the stories run under .ci/postgres, where the drivers keep their outboxes in its
// database. Those serve no asks or lots.
func hasPostgres() bool { return os.Getenv("PARADOX_TEST_POOLER") != "" }

func wishesOf(client string) []string {
	if hasPostgres() {
		served := map[string][]string{"python": {"refund"}, "js": {"refund", "charge"}}

		return append([]string{"reference"}, served[client]...)
	}

	own := map[string][]string{
		"go": {"refund", "lot"}, "python": {"refund"}, "js": {"refund", "charge", "lot"}, "cli": {"payout", "pay"},
	}

	return append([]string{"reference", "reprice"}, own[client]...)
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func oneIn(r *rand.Rand, n int) bool { return r.IntN(n) == 0 }

// drawPlot lets the wishes take turns, so that a few seeds have all of them.
func drawPlot(seed uint64, client string) plot {
	r := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(client)))))
	wishes := wishesOf(client)

	p := plot{
		seed: seed, client: client, wish: wishes[seed%uint64(len(wishes))],
		hasWindow: oneIn(r, 2), overPeers: oneIn(r, 2) && client != "python", isAlone: oneIn(r, 2), isHasty: oneIn(r, 2),
		lies: drawLies(r), sellsEarly: oneIn(r, 3),
	}

	isOddTurn := seed/uint64(len(wishes))%2 == 1
	p.hasShare = isOddTurn && slices.Contains([]string{"reference", "charge", "pay"}, p.wish)

	if p.wish == "lot" {
		p.isAlone = false
		p.sellsEarly = false
		p.lies.slander = pick(r, "no funds", "no funds", "withdrawn", "uncovered", "sold")
	}

	p.isCrowded = oneIn(r, 2) && client != "cli"
	p.lies.list = pick(r, listLies()...)
	p.lies.rate = pick(r, "", "", "0", "3", "100")

	return p
}

func drawLies(r *rand.Rand) lies {
	l := lies{
		status: pick(r, truth, "unknown", "unknown", "pruned", "pending", "stalled", "dropped", "dropped", "voided",
			"settled", "borrowed proof", "relabelled proof", "another intent"),
		nonce:   pick(r, truth, "fresh", "fresh", "fresh", "fresh", "fresh", "high floor", "high floor", "low", "far"),
		history: pick(r, truth, "hidden", "hidden", "empty", "decoys", "decoys", "settled", "incomplete", "endless"),
		submits: pick(r, "at once", "at once", "at any request", "between calls", "at the end", "at the end"),
		garbles: pick(r, 0, 0, 0, 20, 60),
		lags:    oneIn(r, 6),
	}

	for range 1 + r.IntN(3) {
		l.results = append(l.results, drawResult(r))
	}

	if oneIn(r, 16) {
		l.hangsAt = pick(r, "/nonce", "/intents", "/intents/", "/history")
	}

	return l
}

// drawResult prefers the answers that tempt a client to sign again.
func drawResult(r *rand.Rand) string {
	const otherRefusals = `bad_encoding bad_signature wrong_network not_yet_valid too_long_lived nonce_out_of_window
		no_entry unknown_session session_expired session_volume action_not_allowed too_many_sessions session_exists
		self_trade bad_amount bad_fee unknown_mint unknown_ask ask_taken ask_mismatch unknown_item item_exists
		not_the_owner rate_limited too_large pruned`

	return pick(r,
		"nonce_used", "nonce_used", "pending", "pending", "dropped", "settled",
		pick(r, "equivocation", "expired", "pool_full"),
		pick(r, "foreign", "rival", "another id", "silence"),
		pick(r, "400", "404", "429", "500", "503"),
		pick(r, strings.Fields(otherRefusals)...),
	)
}

// takesOneNode reports whether the client has a single URL, which only its user can change.
func (p plot) takesOneNode() bool {
	return p.client == "python" || (p.client == "cli" && !p.overPeers)
}

// readsEndlessly reports whether a sole liar can keep a command busy for minutes, so that its user kills it.
func (p plot) readsEndlessly() bool {
	return p.wish == "payout" && p.lies.history == "endless" && (p.isAlone || p.takesOneNode())
}

func (p plot) replay() string {
	command := fmt.Sprintf("make sim-liars CLIENTS=%s SEED=%d", p.client, p.seed)
	if hasPostgres() {
		return ".ci/postgres " + command
	}

	return command
}
