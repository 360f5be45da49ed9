package akash

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// Prices are US dollars a month. The defaults are those of the price script in Akash's own helm chart. Most providers charge about
// that, and each is free to charge anything.
type Prices struct {
	CPU       float64 `default:"1.60" name:"cpu" help:"US dollars per month for a CPU."`
	Memory    float64 `default:"0.80" help:"US dollars per month for a GiB of memory."`
	Ephemeral float64 `default:"0.02" help:"US dollars per month for a GiB of container disk."`
	HDD       float64 `default:"0.01" name:"hdd" help:"US dollars per month for a GiB of beta1 (hard disk)."`
	SSD       float64 `default:"0.03" name:"ssd" help:"US dollars per month for a GiB of beta2 (SSD)."`
	NVMe      float64 `default:"0.04" name:"nvme" help:"US dollars per month for a GiB of beta3 (NVMe) or default."`
	Endpoint  float64 `default:"0.05" help:"US dollars per month for an open port."`
	IP        float64 `default:"5" help:"US dollars per month for a leased IP address." name:"ip"`
}

// daysPerMonth is the average; Akash's price script uses the same.
const daysPerMonth = 365.25 / 12

// secondsPerBlock is Akash's block time: a price in an SDL is per block.
const secondsPerBlock = 6.117

// BlocksPerMonth is the number of times that a lease's price is paid in a month.
const BlocksPerMonth = daysPerMonth * 86_400 / secondsPerBlock

// CostLine is the cost of one resource of a service: Amount times Price is Month.
type CostLine struct {
	Resource string  `json:"resource"`
	Amount   float64 `json:"amount"`
	Unit     string  `json:"unit"`
	Price    float64 `json:"usd_a_month_each"`
	Month    float64 `json:"usd_a_month"`
}

// Cost is the cost of a deployment at given prices.
type Cost struct {
	Lines []CostLine `json:"lines"`
	Month float64    `json:"usd_a_month"`
	Day   float64    `json:"usd_a_day"`
}

func (c *Cost) add(resource string, amount float64, unit string, price float64) {
	if amount == 0 {
		return
	}
	c.Lines = append(c.Lines, CostLine{resource, amount, unit, price, amount * price})
	c.Month += amount * price
	c.Day = c.Month / daysPerMonth
}

// CostOf returns the cost of a valid deployment.
func CostOf(s *SDL, p Prices) (*Cost, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}

	c := new(Cost)
	ips := map[string]bool{}
	ports := 0
	for _, name := range sortedKeys(s.Services) {
		for _, e := range s.Services[name].Expose {
			for _, to := range e.To {
				if to.IP != "" {
					ips[to.IP] = true
				}

				ports++
			}
		}

		for _, d := range s.Deployment[name] {
			if err := c.compute(s.Profiles.Compute[d.Profile], p); err != nil {
				return nil, err
			}
		}
	}

	c.add("open ports", float64(ports), "", p.Endpoint)
	c.add("own addresses", float64(len(ips)), "", p.IP)
	return c, nil
}

func (c *Cost) compute(of Compute, p Prices) error {
	r := of.Resources
	c.add("CPU", r.CPU.Units, "", p.CPU)
	memory, err := parseGiB(r.Memory.Size)
	if err != nil {
		return err
	}

	c.add("memory", memory, "GiB", p.Memory)
	for _, v := range r.Storage {
		size, err := parseGiB(v.Size)
		if err != nil {
			return err
		}

		class, price := "container's disk", p.Ephemeral
		if v.Attributes.Persistent {
			class = "volume " + v.Attributes.Class
			price = map[string]float64{"beta1": p.HDD, "beta2": p.SSD, "beta3": p.NVMe, "default": p.NVMe}[v.Attributes.Class]
		}

		c.add(class, size, "GiB", price)
	}

	return nil
}

// sizeText matches a size in the units of chain-sdk's go/sdl/units.go.
var sizeText = regexp.MustCompile(`^([0-9]{1,15}(?:\.[0-9]{1,15})?)(k|Ki|[MGTPE]i?)$`)

// parseGiB parses a size as written in an SDL. It is at least one byte.
func parseGiB(s string) (float64, error) {
	if m := sizeText.FindStringSubmatch(s); m != nil {
		n, _ := strconv.ParseFloat(m[1], 64) // The pattern admits only numbers.
		base := 1000.0
		if strings.HasSuffix(s, "i") {
			base = 1024
		}

		power := strings.Index("KMGTPE", strings.ToUpper(m[2][:1])) + 1
		if size := math.Floor(n * math.Pow(base, float64(power))); size > 0 {
			return size / bytesPerGiB, nil
		}
	}

	return 0, fmt.Errorf("SDL: size %q; use for example 10Gi", s)
}

// ReplacedServiceCost returns the cost of what the service that Paradox replaces had planned: half a CPU, 1 GiB of memory and 10 GiB of disk,
// for half a dollar a day. It is priced as a container without a volume or an address of its own.
func ReplacedServiceCost(p Prices) (at *Cost, planned float64) {
	at = new(Cost)
	at.add("CPU", 0.5, "", p.CPU)
	at.add("memory", 1, "GiB", p.Memory)
	at.add("container's disk", 10, "GiB", p.Ephemeral)
	return at, plannedDay
}

// plannedDay is the price in that plan, in US dollars a day.
const plannedDay = 0.50
