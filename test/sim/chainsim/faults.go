package chainsim

import "slices"

// A Fault is one way in which an endpoint fails. The empty one is none.
type Fault string

// Faults of an endpoint that tells the truth.
const (
	Down   Fault = "endpoint that is down"
	Hangs  Fault = "endpoint that hangs"
	Flaky  Fault = "endpoint that fails at times"
	Limits Fault = "endpoint with a rate limit"
	Lags   Fault = "endpoint that lags"
	Stands Fault = "endpoint whose finalised slot stands still"
	Prunes Fault = "endpoint that has pruned its history"
	Hides  Fault = "endpoint that lists transactions and does not show them"
	Drops  Fault = "endpoint that drops transactions"

	LagsAccounts Fault = "endpoint whose accounts lag behind its statuses"
)

// Lies to a watcher.
const (
	Garbles Fault = "endpoint with a false hash"
	Forges  Fault = "endpoint that forges a deposit"
	Hurries Fault = "endpoint that shows a slot of the future"
	Omits   Fault = "endpoint that leaves transactions out"
	Shifts  Fault = "endpoint that shows transactions in other slots"
	Invents Fault = "endpoint that lists made-up transactions"
	Endless Fault = "endpoint whose list has no end"

	Foreign   Fault = "endpoint that names another cluster"
	Withholds Fault = "endpoint that shows an old vault as the present one"
	Backdates Fault = "endpoint that shows a time of the past"
	Misstates Fault = "endpoint with a false height, epoch, generation or floor"
)

// Lies to a settler. An endpoint that tells one of them also names the highest prices, and keeps what it is sent. It
// has all of that executed just before it expires, so that each transaction pays its fee.
const (
	Rejects  Fault = "endpoint that rejects good transactions"
	Confirms Fault = "endpoint that calls every transaction confirmed"
	Expires  Fault = "endpoint that calls every transaction expired"
	Misleads Fault = "endpoint with a false blockhash"
)

func mishaps() []Fault {
	return []Fault{Down, Hangs, Flaky, Limits, Lags, Stands, Prunes, Hides, Drops, LagsAccounts}
}

func liesToWatchers() []Fault {
	return []Fault{Garbles, Forges, Hurries, Omits, Shifts, Invents, Endless, Foreign, Withholds, Backdates, Misstates}
}

func liesToSettlers() []Fault { return []Fault{Rejects, Confirms, Expires, Misleads} }

// liesToWatcher reports whether the fault is a lie to a watcher.
func (f Fault) liesToWatcher() bool { return slices.Contains(liesToWatchers(), f) }

// misleadsSettler reports whether an endpoint with the fault can waste its whole turn at a settler.
func (f Fault) misleadsSettler() bool { return f.hoards() || f == Stands }

// hoards reports whether an endpoint with the fault keeps transactions.
func (f Fault) hoards() bool { return f == Rejects || f == Confirms || f == Expires || f == Misleads }

// spoilsAccount reports whether an endpoint with the fault fails to show the newest finalised vault.
func (f Fault) spoilsAccount() bool {
	return slices.Contains([]Fault{Down, Hangs, Stands, Garbles, Forges, Foreign, Withholds, Backdates, Misstates}, f)
}

// postdates reports whether an endpoint with the fault shows a vault at a moment at which it is not known to be so.
func (f Fault) postdates() bool { return f == Hurries || f == Withholds || f == Forges }
