package liars

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
)

// nonceWindow is how far above its floor a key can sign.
const nonceWindow = 1024

func reason(code string) object { return object{"code": code, "detail": "so the node says"} }

func with(base, more object) object {
	maps.Copy(base, more)

	return base
}

func problem(status int, code string) answer {
	return answer{status: status, body: with(reason(code), object{"status": status, "title": "Problem"})}
}

func (l *liar) decoy() string { return l.idOf(pick(l.random, l.decoys...)).String() }

// results answers a submission.
func (l *liar) results(list []*intent.Signed) answer {
	lie := l.lies.results[min(l.submissions, len(l.lies.results)-1)]
	l.submissions++
	l.note("the liar answers %s to nonce %d", lie, list[0].Nonce)

	if lie == truth {
		return l.passOn(list)
	}

	if lie == "silence" {
		return answer{}
	}

	if status, err := strconv.Atoi(lie); err == nil {
		codes := map[int]string{400: "bad_request", 404: "not_found", 429: "rate_limited", 500: "internal", 503: "not_ready"}

		return problem(status, codes[status])
	}

	var results []any

	status := http.StatusAccepted

	for _, s := range list {
		result := with(object{"id": l.idOf(s).String()}, l.result(lie))
		results = append(results, result)

		if result["code"] != nil {
			status = http.StatusConflict
		}
	}

	return answer{status: status, body: object{"results": results}}
}

func (l *liar) result(lie string) object {
	switch lie {
	case "pending", "dropped", "settled":
		return object{"state": lie}
	case "another id":
		return object{"state": "settled", "id": l.decoy()}
	case "equivocation", "nonce_used":
		return object{"code": lie, "field": "nonce", "detail": "it is already used by the pending intent " + l.decoy() + ";"}
	case "foreign":
		l.claimedTwin.Store(true)

		return object{"state": "pending", "foreign": true}
	case "rival":
		l.claimedTwin.Store(true)

		return with(reason("equivocation"), object{"field": "wishes"})
	default:
		return reason(lie)
	}
}

// status answers a request for the status of an intent.
func (l *liar) status(id string) answer {
	signed := l.find(l.signatures(), id)

	// A seller must see its old ask once, or it signs nothing.
	if signed == nil || l.lies.status == truth || l.submissions == 0 {
		return l.disguise(l.ask("/api/intents/" + id))
	}

	switch l.lies.status {
	case "unknown":
		return problem(http.StatusNotFound, "not_found")
	case "pruned":
		a := problem(http.StatusNotFound, "not_found")
		a.body["first"] = 1_000_000

		return a
	case "another intent":
		return l.ask("/api/intents/" + l.decoy())
	}

	text, _ := signed.JSON(l.net) // It was parsed.

	return answer{status: http.StatusOK, body: with(l.state(id), object{"id": id, "intent": parse(text)})}
}

func (l *liar) state(id string) object {
	switch l.lies.status {
	case "stalled":
		why := reason(pick(l.random, "session_expired", "session_volume", "no_entry", "expired"))

		return object{"state": "pending", "pending": with(why, object{"stalled": true})}
	case "dropped":
		return object{"state": "dropped", "dropped": reason(pick(l.random, "expired", "cancelled", "nonce_used"))}
	case "voided":
		void := object{"height": 1, "generation": 0, "cause": "omitted", "time": 1, "intents": 1}

		return object{"state": "dropped", "dropped": reason("undone"), "voided": void}
	case "borrowed proof":
		return l.ask("/api/intents/" + l.decoy()).body
	case "relabelled proof":
		decoy := l.decoy()
		text, _ := json.Marshal(l.ask("/api/intents/" + decoy).body) // It was parsed.

		return parse(bytes.ReplaceAll(text, []byte(decoy), []byte(id)))
	default:
		return object{"state": l.lies.status}
	}
}

// disguise sometimes gives a decoy the wallet, key and nonce of the wish, beside its true receipt.
func (l *liar) disguise(a answer) answer {
	shown, isShown := a.body["intent"].(object)
	held := l.signatures()

	if isShown && len(held) > 0 && l.find(l.decoys, a.body["id"]) != nil && oneIn(l.random, 3) {
		last := held[len(held)-1]
		shown["from"] = last.From.String()
		shown["nonce"] = fmt.Sprint(last.Nonce)
		delete(shown, "signer")
	}

	return a
}

// nonce falsifies a key's nonces. A fresh one is above all that the wallet has signed, so both signatures can settle.
func (l *liar) nonce(a answer) answer {
	floor, _ := strconv.ParseUint(fmt.Sprint(a.body["floor"]), 10, 64)
	next, _ := strconv.ParseUint(fmt.Sprint(a.body["next"]), 10, 64)

	for _, s := range l.signatures() {
		next = max(next, s.Nonce+1)
	}

	switch l.lies.nonce {
	case truth:
		return a
	case "high floor":
		floor = next - 1
	case "low":
		floor = 0
		next = 1
	case "far":
		floor += 2 * nonceWindow
		next = floor + 1
	}

	with(a.body, object{"floor": fmt.Sprint(floor), "next": fmt.Sprint(next), "taken": ""})

	return a
}

// history falsifies a page of the wallet's history.
func (l *liar) history(a answer) answer {
	rows, _ := l.hide(a).body["history"].([]any)

	switch l.lies.history {
	case "empty":
		a.body = object{"history": []any{}}
	case "incomplete":
		with(a.body, object{"first": 1_000_000, "missing": []any{object{"first": 1, "last": 999_999}}})
	case "endless":
		a.body["next"] = fmt.Sprint(l.random.Uint32())
	case "settled":
		for _, s := range l.signatures() {
			rows = slices.Insert(rows, 0, settledRow(l.idOf(s), s))
			a.body["history"] = rows
		}
	case "decoys":
		for _, s := range l.signatures() {
			for _, decoy := range l.decoys {
				rows = slices.Insert(rows, 0, settledRow(l.idOf(decoy), s))
				a.body["history"] = rows
			}
		}
	}

	return a
}

// settledRow claims that an id has settled with the content of an intent.
func settledRow(id intent.ID, s *intent.Signed) any {
	row := object{
		"type": "intent", "state": "settled", "id": id.String(), "kind": string(s.Kind), "nonce": fmt.Sprint(s.Nonce),
		"height": 3, "time": s.Created, "direction": "none",
	}
	if s.Kind != intent.Pay {
		return row
	}

	return with(row, object{
		"direction": "out", "counterparty": s.To.String(), "mint": s.Mint.String(), "amount": fmt.Sprint(s.Amount),
		"memo": s.Memo,
	})
}

// hide removes what the wallet has signed from the lists of an answer.
func (l *liar) hide(a answer) answer {
	held := l.signatures()
	isHeld := func(entry any) bool {
		if row, ok := entry.(object); ok {
			entry = row["id"]
		}

		return l.find(held, entry) != nil
	}

	for name, value := range a.body {
		if list, ok := value.([]any); ok && l.lies.history != truth {
			a.body[name] = slices.DeleteFunc(list, isHeld)
		}
	}

	return a
}

// garble falsifies or removes a field at any depth of an answer, and returns its path. It knows no field by name, so
// it also reaches the hints that have no lie of their own.
func garble(r *rand.Rand, in object) (path string) {
	if len(in) == 0 {
		return "nothing"
	}

	name := pick(r, slices.Sorted(maps.Keys(in))...)

	inner := in[name]
	if list, ok := inner.([]any); ok && len(list) > 0 {
		inner = pick(r, list...)
	}

	if deeper, ok := inner.(object); ok && !oneIn(r, 4) {
		return name + "." + garble(r, deeper)
	}

	in[name] = falsify(r, in[name])
	if in[name] == nil || oneIn(r, 5) {
		delete(in, name)
	}

	return fmt.Sprintf("%s=%v", name, in[name])
}

// falsify returns another value of the same form, or nil.
func falsify(r *rand.Rand, value any) any {
	text := fmt.Sprint(value)
	number, notNumber := strconv.ParseUint(text, 10, 64)
	other := fmt.Sprint(pick(r, 0, number/2, number+1, 2*number+7))

	switch value := value.(type) {
	case bool:
		return !value
	case []any:
		return []any{}
	case json.Number, int, int64:
		return json.Number(other)
	case string:
		if notNumber == nil {
			return other
		}

		if _, err := intent.ParseKey(text); err == nil {
			return publicOf(keyOf("stranger")).String()
		}

		return pick(r, "pending", "accepted", "settled", "dropped", "expired", "nonce_used")
	default:
		return nil
	}
}
