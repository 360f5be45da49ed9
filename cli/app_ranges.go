package cli

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

// A flagRange has the values that flags with a number can have. Those of settings are in package config.
type flagRange struct {
	command     string   // command begins the names of the commands with these flags. It may be empty.
	flags       []string // flags are names without dashes.
	least, most float64  // The bounds of durations are seconds.
	rule        rangeRule
}

// A rangeRule determines how a range is enforced.
type rangeRule int

const (
	byParser     rangeRule = iota // checkRanges enforces the bounds.
	wholeSeconds                  // It also refuses fractions of a second, which would be dropped.
	byCommand                     // The command enforces the bounds, and explains them.
	byType                        // The flag takes all that its type holds.
)

// flagRanges returns all ranges. The first one that fits a flag applies. docs/cli.md lists them.
func flagRanges() []flagRange {
	const ages, many = 2e6 * 3600, 1e9 // Two million hours are about what a time.Duration holds.
	named := strings.Fields

	return []flagRange{
		{"akash", named("timeout"), 0, ages, byParser},
		{"akash", named("cpu"), 0.001, many, byParser},
		{"akash", named("price usd-cpu usd-memory usd-ephemeral usd-hdd usd-ssd usd-nvme usd-endpoint usd-ip"),
			0, many, byParser},
		{"akash", named("tail"), 0, math.MaxInt64, byCommand},
		{"bench load", named("rate"), 0.001, many, byParser},
		{"bench load", named("wallets"), 2, 100_000, byCommand},
		{"bench load", named("list"), 1, intent.MaxListLen, byCommand},
		{"bench load", named("sales"), 0, 100, byCommand},
		{"bench load", named("chain"), 0, 1000, byParser},
		{"bench", named("heights in-flight wallets"), 1, 1e6, byParser},
		{"bench", named("losses max-moves signature price units rent-per-byte sol"), 0, many, byParser},
		{"bench", named("interval"), 0.001, many, byParser},

		{"network", named("gap"), 0, network.MaxGap, byCommand},
		{"network", named("cut-margin"), 0, network.MaxCutMargin, byCommand},
		{"network", named("tick"), 0, network.MaxMillis / 1000, byParser},
		{"network", named("weight"), 1, math.MaxUint16, byCommand},
		{"network", named("founders"), 1, network.MaxMembers, byParser},
		{"network", named("for"), 60, membership.MaxLife, byCommand},
		{"network", named("input-bytes"), 0, network.MaxFileBytes, byParser},

		{"testnet", named("observers"), -1, 30, byParser},
		{"testnet", named("intents"), -1, many, byParser},
		{"testnet", named("rate"), 0, 1e6, byCommand},
		{"testnet", named("port"), 1, math.MaxUint16, byParser},
		{"testnet", named("decimals"), 0, 18, byCommand},
		{"testnet", named("every"), 1, ages, byParser},

		{"auction", named("for"), 1, network.MaxLife, wholeSeconds},
		{"auction", named("tries"), 1, ledger.MaxTries, byParser},
		{"vault settle", named("price"), 0, settle.HighestPrice, byParser},

		{"", named("withdraw-delay drop-time"), 1, network.MaxDelay, byCommand},
		{"", named("members"), 1, network.MaxMembers, byCommand},
		{"", named("min-intents max-intents"), 0, network.MaxIntents, byParser},
		{"", named("max-batch-bytes"), network.MinBatchBytes, network.MaxBatchBytes, byCommand},
		{"", named("fee-bps settler-share"), 0, network.MaxFeeBps, byCommand},
		{"", named("notice"), 1, ages, wholeSeconds},
		{"", named("max-items"), 1, network.MaxItems, byCommand},
		{"", named("network-version"), network.StrictVersion, network.Version, byCommand},
		{"", named("max-wallets"), 2, network.MaxWalletsLimit, byCommand},
		{"", named("akt-usd deposit limit per-ip faucet-per-ip"), 0, many, byParser},
		{"", named("faucet-units"), 1, many, byParser},
		{"", named("faucet-every"), 1, ages, byParser},
		{"", named("timeout duration"), 0.001, ages, byParser},
		{"", named("wait window settle"), 0, ages, byParser},
		{"", named("life"), 0, ages, wholeSeconds},
		{"", named("entry least-epoch"), 0, math.MaxUint32, byType},
		{"", named("nonce seed units"), 0, math.MaxUint64, byType},
	}
}

// rangeOf returns the range of a flag of a command.
func rangeOf(command, flag string) (flagRange, bool) {
	for _, r := range flagRanges() {
		if strings.HasPrefix(command, r.command) && slices.Contains(r.flags, flag) {
			return r, true
		}
	}
	return flagRange{}, false
}

// text returns the bounds as they are written for a flag of the given type.
func (r flagRange) text(t reflect.Type) string {
	bound := func(x float64) string {
		switch {
		case t == reflect.TypeFor[time.Duration]():
			return timetext.Duration(time.Duration(x * float64(time.Second)))
		case x >= math.MaxInt64:
			return "2^" + strconv.Itoa(int(math.Log2(x))) + "-1"
		}
		return strconv.FormatFloat(x, 'f', -1, 64)
	}

	if r.rule == wholeSeconds {
		return bound(r.least) + " to " + bound(r.most) + ", in whole seconds"
	}
	return bound(r.least) + " to " + bound(r.most)
}

// checkRanges refuses a number that is outside the range of its flag.
func checkRanges(k *kong.Context) error {
	for _, f := range k.Flags() {
		r, ok := rangeOf(k.Command(), f.Name)
		if !ok || r.rule == byCommand || r.rule == byType {
			continue
		}

		for v, x := range numbersOf(f.Target) {
			inside := x >= r.least && x <= r.most // NaN is not.
			if !inside || r.rule == wholeSeconds && x != math.Trunc(x) {
				return badInput("--%s %v: it must be %s", f.Name, v, r.text(v.Type()))
			}
		}
	}
	return nil
}

// numbersOf returns the numbers in the value of a flag, durations in seconds.
func numbersOf(value reflect.Value) iter.Seq2[reflect.Value, float64] {
	return func(yield func(reflect.Value, float64) bool) {
		list := []reflect.Value{reflect.Indirect(value)}
		if value.Kind() == reflect.Slice {
			list = list[:0]
			for _, element := range value.Seq2() {
				list = append(list, element)
			}
		}

		for _, v := range list {
			if !v.CanInt() && !v.CanUint() && !v.CanFloat() {
				continue
			}
			x := v.Convert(reflect.TypeFor[float64]()).Float()
			if d, ok := v.Interface().(time.Duration); ok {
				x = d.Seconds()
			}
			if !yield(v, x) {
				return
			}
		}
	}
}

// decodeInteger reads a flag that is a whole number. A leading zero does not make it octal.
func decodeInteger(text string, target reflect.Value) error {
	signed, errSigned := userfile.ParseInt[int64](text)
	unsigned, errUnsigned := userfile.ParseInt[uint64](text)
	switch {
	case target.CanInt() && errSigned == nil && !target.OverflowInt(signed):
		target.SetInt(signed)
	case target.CanUint() && errUnsigned == nil && !target.OverflowUint(unsigned):
		target.SetUint(unsigned)
	case errSigned != nil && !errors.Is(errSigned, userfile.ErrRange):
		return fmt.Errorf("%s %w", userfile.Quote(text), errSigned)
	case target.CanUint():
		return fmt.Errorf("%q is not 0 to %d", text, uint64(math.MaxUint64)>>(64-target.Type().Bits()))
	default:
		return fmt.Errorf("%q %w", text, userfile.ErrRange)
	}
	return nil
}
