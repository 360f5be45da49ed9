package akash

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ErrNoOffer means that no bid satisfies the SDL.
var ErrNoOffer = errors.New("no provider offers what the deployment file requires")

// Offer is a bid with its evaluation.
type Offer struct {
	Bid   Bid     `json:"-"`
	ID    LeaseID `json:"id"`
	Price Coin    `json:"price"`                 // per block
	Month float64 `json:"usd_a_month,omitempty"` // 0: the value of its currency is not known
	Lacks string  `json:"lacks,omitempty"`       // why it cannot be accepted; "": it can be

	amount float64
}

// requirements are the sums of what a deployment file requires.
type requirements struct {
	cpu     float64            // thousandths
	memory  float64            // bytes
	volumes map[string]float64 // bytes by storage class; "" is the container's own disk
	price   float64            // per block, at most
	denom   string
}

const bytesPerGiB = 1 << 30

// requirementsOf adds up a valid SDL.
func requirementsOf(s *SDL) (*requirements, error) {
	n := &requirements{volumes: map[string]float64{}}
	for _, places := range s.Deployment {
		for place, d := range places {
			count := float64(d.Count)
			r := s.Profiles.Compute[d.Profile].Resources
			n.cpu += r.CPU.Units * 1000 * count
			memory, err := parseGiB(r.Memory.Size)
			if err != nil {
				return nil, err
			}

			n.memory += memory * bytesPerGiB * count
			for _, v := range r.Storage {
				size, err := parseGiB(v.Size)
				if err != nil {
					return nil, err
				}

				class := ""
				if v.Attributes.Persistent {
					class = v.Attributes.Class
				}

				n.volumes[class] += size * bytesPerGiB * count
			}

			p := s.Profiles.Placement[place].Pricing[d.Profile]
			n.price, n.denom = n.price+p.Amount*count, p.Denom
		}
	}

	return n, nil
}

// missing returns why a bid cannot be accepted, or "".
func (n *requirements) missing(b *Bid) string {
	price, err := b.Price.Value()
	switch {
	case b.State != stateOpen:
		return "is " + b.State
	case b.Price.Denom != n.denom && b.Price.Denom != consoleDenom:
		return "wants " + b.Price.Denom
	case err != nil || price < 0 || price > n.price:
		return "wants more than the file pays"
	case len(b.Offer) == 0: // the bid offers exactly what was requested
		return ""
	}

	var cpu, memory float64
	volumes := map[string]float64{}
	for _, o := range b.Offer {
		count := float64(o.Count)
		cpu += o.Resources.CPU.Units.value() * count
		memory += o.Resources.Memory.Quantity.value() * count

		for _, s := range o.Resources.Storage {
			class := ""
			persistent := false
			for _, a := range s.Attributes {
				switch a.Key {
				case "class":
					class = a.Value
				case "persistent":
					persistent = a.Value == "true"
				}
			}

			if !persistent {
				class = ""
			}

			volumes[class] += s.Quantity.value() * count
		}
	}

	if cpu < n.cpu {
		return "has too little CPU"
	}
	if memory < n.memory {
		return "has too little memory"
	}

	for _, class := range sortedKeys(n.volumes) {
		if volumes[class] < n.volumes[class] {
			return strings.TrimSpace("has too little disk " + class)
		}
	}

	return ""
}

// value returns a quantity as a number; 0 if it is malformed.
func (q quantity) value() float64 {
	n, err := strconv.ParseUint(q.Val, 10, 64)
	if err != nil {
		return 0
	}
	return float64(n)
}

// rankBids evaluates and sorts bids: acceptable ones first, by price. usd has the US dollars per millionth of each currency.
func rankBids(s *SDL, bids []Bid, usd map[string]float64) ([]Offer, error) {
	n, err := requirementsOf(s)
	if err != nil {
		return nil, err
	}

	var out []Offer
	for i := range bids {
		b := bids[i]
		amount, err := b.Price.Value()
		if err != nil {
			return nil, err
		}

		out = append(out, Offer{
			Bid: b, ID: b.ID, Price: b.Price, Lacks: n.missing(&b), amount: amount, Month: amount * usd[b.Price.Denom] * BlocksPerMonth,
		})
	}

	slices.SortFunc(out, func(a, b Offer) int {
		return cmp.Or(cmp.Compare(boolToInt(a.Lacks != ""), boolToInt(b.Lacks != "")), cmp.Compare(a.amount, b.amount), cmp.Compare(a.ID.Provider, b.ID.Provider))
	})

	return out, nil
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// choose returns the cheapest acceptable offer, or that of the named provider.
func choose(offers []Offer, provider string) (*Offer, error) {
	for i := range offers {
		o := &offers[i]
		if provider != "" && o.ID.Provider != provider {
			continue
		}
		if o.Lacks == "" {
			return o, nil
		}
		if provider != "" {
			return nil, fmt.Errorf("%w: the bid of %s %s", ErrNoOffer, provider, o.Lacks)
		}
	}

	if provider != "" {
		return nil, fmt.Errorf("%w: %s has not bid", ErrNoOffer, provider)
	}

	return nil, fmt.Errorf("%w: %d bids, none of which can be taken", ErrNoOffer, len(offers))
}
