package picture

import (
	"fmt"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/netting"
)

func (d *drawing) open() {
	role := `role="img"`
	if d.labels.Link != nil {
		role = `role="group"` // an image would hide its links from a screen reader
	}
	namespace := ` xmlns="http://www.w3.org/2000/svg"`
	if d.labels.Embedded {
		namespace = "" // HTML knows it
	}
	d.printf(`<svg%s viewBox="0 0 %g %g" width="%g" height="%g" font-family="%s" %s aria-label="%s">`+"\n",
		namespace, d.width, d.height, d.width, d.height, fontFamily, role, escape(d.summary()))
	d.printf("<title>%s</title>\n", escape(d.summary()))
	if !d.labels.Embedded {
		d.printf("<style>%s</style>\n", darkMode())
	}
	d.printf(`<rect width="100%%" height="100%%" %s/>`+"\n", paper().fill())
}

func (d *drawing) summary() string {
	n := d.netted

	return fmt.Sprintf("%s owed, %s moved, %s saved (%s %%)",
		d.amount(n.Owed), d.amount(n.Moved), d.amount(n.Saved()), n.Percent())
}

func (d *drawing) amount(v netting.Int128) string {
	return strings.TrimSpace(Group(v, d.labels.Decimals) + " " + d.labels.Unit)
}

func (d *drawing) write(x, y float64, size float64, colour tone, anchor, weight, s string) {
	d.printf(`<text x="%.1f" y="%.1f" font-size="%g" %s text-anchor="%s" font-weight="%s">%s</text>`+"\n",
		x, y, size*d.text, colour.fill(), anchor, weight, escape(s))
}

// at returns the y of a line of the headline.
func (d *drawing) at(y float64) float64 { return d.top + y*d.text }

func (d *drawing) headline() {
	title := d.labels.Title
	if title == "" {
		title = "Netting"
	}
	const letter, percentage = 0.65, 190 // the widths of a bold letter of size 1, and of the figure beside the title
	room := (d.width-2*d.margin)/d.text - percentage
	size := math.Floor(min(28, room/(letter*float64(utf8.RuneCountInString(title)))))
	d.write(d.margin, d.at(68), size, ink(), "start", "600", title)
	d.write(d.margin, d.at(96), 15, faint(), "start", "400", d.subtitle())

	caption := d.at(98)
	if d.labels.Narrow {
		caption = d.at(118) // there is no room beside the number of payments
	}
	switch {
	case d.flows.Gross.Sign() == 0:
		d.write(d.width-d.margin, caption, 15, faint(), "end", "400", "nothing was owed")
	case d.netted.Saved().Sign() == 0:
		d.write(d.width-d.margin, caption, 15, faint(), "end", "400", "nothing cancels: all of it moves")
	default:
		d.write(d.width-d.margin, d.at(76), 46, saved(), "end", "700", d.netted.Percent()+" %")
		d.write(d.width-d.margin, caption, 15, faint(), "end", "400", d.amount(d.netted.Saved())+" need not move")
	}
}

// subtitle counts the payments, the deliveries and their wallets, and names the fees apart.
func (d *drawing) subtitle() string {
	text := plural(d.flows.Payments, "payment")
	if n := d.flows.Deliveries; n > 0 {
		text += " and the goods of " + plural(n, "sale")
	}

	if d.flows.Deliveries == 0 || !d.labels.Narrow { // A phone has no room for both.
		text += " between " + plural(d.flows.Wallets(), "wallet")
	}

	switch {
	case d.flows.Fees.Sign() == 0:
		return text
	case d.labels.Narrow:
		return text + ", plus fees"
	}

	return text + ", plus " + d.amount(d.flows.Fees) + " in fees"
}

// comparison is the saving as two bars of one scale.
func (d *drawing) comparison() {
	k := d.text
	left, right, top, thick := d.margin+60*k, d.width-d.margin, d.at(126), 16*k
	if d.labels.Narrow {
		top = d.at(134)
	}
	gross, full := d.flows.Gross.Float(), right-left
	net := 0.0
	if gross > 0 {
		net = full * d.netted.Moved.Float() / gross
	}
	if d.netted.Moved.Sign() > 0 {
		net = math.Max(net, 1)
	}

	d.write(d.margin, top+13*k, 14, ink(), "start", "600", "owed")
	d.printf(`<rect x="%g" y="%g" width="%.1f" height="%g" rx="3" %s/>`+"\n", left, top, full, thick, owed().fill())
	d.write(right-8, top+12.5*k, 12.5, ink(), "end", "600", d.amount(d.flows.Gross))
	d.write(d.margin, top+37*k, 14, saved(), "start", "600", "moved")
	d.printf(`<rect x="%g" y="%g" width="%.1f" height="%g" rx="3" %s/>`+"\n", left, top+24*k, net, thick, saved().fill())
	if net > full*0.6 {
		d.write(left+net-8, top+36.5*k, 12.5, paper(), "end", "600", d.amount(d.netted.Moved))
		return
	}
	d.write(left+net+8, top+36.5*k, 12.5, saved(), "start", "600", d.amount(d.netted.Moved))
}

// A side is one column of bars: where each node's bar begins, and how much of it ribbons have used.
type side struct {
	top, used []float64
	centre    []float64 // of the label
	bottom    float64
}

// stack lays out a column in the middle of the panel's room.
func (d *drawing) stack(of func(*node) float64, room float64) side {
	s := side{top: make([]float64, len(d.nodes)), used: make([]float64, len(d.nodes)), centre: make([]float64, len(d.nodes))}
	y := d.columnTop + (room-d.heightAt(d.scale, of))/2
	for i := range d.nodes {
		v := of(&d.nodes[i])
		if v <= 0 {
			continue
		}
		place := math.Max(v*d.scale+gap, d.slot)
		s.centre[i] = y + place/2
		s.top[i] = y + (place-v*d.scale)/2
		y += place
	}
	s.bottom = y
	return s
}

func (d *drawing) gross() {
	title := "All that is owed, with fees"
	if d.labels.NoFees {
		title = "All that is owed"
	}
	d.panelTitle(d.grossLeft-bar, d.grossRight+bar, title, d.amount(d.flows.Gross), ink())
	if d.flows.Gross == (netting.Int128{}) {
		return
	}
	left, right := d.stack(outOf, d.grossHeight), d.stack(inOf, d.grossHeight)
	marked := ""
	for i := range d.nodes {
		for j := range d.nodes {
			if d.between[i][j] <= 0 {
				continue
			}

			path := d.ribbon(i, j, d.between[i][j], &left, &right, d.grossLeft, d.grossRight)
			if d.labels.Payer != "" && d.nodes[i].wallet == d.labels.Payer && d.nodes[j].wallet == d.labels.Payee {
				marked = path
			}
		}
	}
	if marked != "" { // The outline comes last, so that no ribbon covers it.
		d.printf(`<path data-marked="" d="%s" %s stroke-width="2.5"><title>the marked payment</title></path>`+"\n",
			marked, ink().stroke())
	}
	d.column(&left, outOf, func(n *node) netting.Int128 { return n.grossOut }, d.grossLeft, true)
	d.column(&right, inOf, func(n *node) netting.Int128 { return n.grossIn }, d.grossRight, false)
}

// net draws the net result: the wallets that pay in the end, and those that receive.
func (d *drawing) net() {
	middle, net := (d.netLeft+d.netRight)/2, d.netted.Moved
	d.printf(`<g transform="translate(0 %g)">`+"\n", d.netDrop)
	defer d.printf("</g>\n")
	d.panelTitle(d.netLeft-bar, d.netRight+bar, "What is left to pay", d.amount(net), saved())

	if d.netDrop == 0 {
		d.printf(`<line x1="%g" y1="%g" x2="%g" y2="%g" %s stroke-width="1"/>`+"\n", divider, d.columnTop-56, divider, d.columnTop+d.columnHeight, hair().stroke())
	}
	if net == (netting.Int128{}) {
		if d.flows.Gross.Sign() > 0 {
			d.nothingLeft(middle, d.columnTop+d.netHeight/2)
		}
		return
	}

	left, right := d.stack(paysOf, d.netHeight), d.stack(getsOf, d.netHeight)
	d.match(&left, &right)
	d.column(&left, paysOf, func(n *node) netting.Int128 { return n.netPays }, d.netLeft, true)
	d.column(&right, getsOf, func(n *node) netting.Int128 { return n.netGets }, d.netRight, false)
}

// match pairs payers with payees, from the top: after netting it no longer matters who pays whom, so the drawing has the fewest
// bands cross.
func (d *drawing) match(left, right *side) {
	i, j := 0, 0
	var paid, got float64
	for i < len(d.nodes) && j < len(d.nodes) {
		owes, gets := d.nodes[i].pays-paid, d.nodes[j].gets-got
		part := math.Min(owes, gets)
		if part*d.scale > 0.01 { // less is what is left of rounding
			d.ribbon(i, j, part, left, right, d.netLeft, d.netRight)
		}

		paid, got = paid+part, got+part
		if owes <= gets {
			i, paid = i+1, 0
		}
		if gets <= owes {
			j, got = j+1, 0
		}
	}
}

func (d *drawing) nothingLeft(x, y float64) {
	d.printf(`<circle cx="%g" cy="%g" r="44" %s stroke-width="5"/>`+"\n", x, y-20, saved().stroke())
	d.printf(`<path d="M%g %g l13 14 l26 -30" %s stroke-width="6" stroke-linecap="round" stroke-linejoin="round"/>`+"\n",
		x-19, y-19, saved().stroke())
	d.write(x, y+56, 16, ink(), "middle", "600", "Nothing")
	d.write(x, y+78*d.text, 14, faint(), "middle", "400", "every payment cancels")
}

func (d *drawing) panelTitle(left, right float64, title, amount string, colour tone) {
	x := (left + right) / 2
	d.write(x, d.columnTop-44*d.text, 17, colour, "middle", "600", title)
	d.write(x, d.columnTop-23*d.text, 14, faint(), "middle", "400", amount)
}

func (d *drawing) column(s *side, of func(*node) float64, amount func(*node) netting.Int128, edge float64, leftSide bool) {
	for i := range d.nodes {
		n := &d.nodes[i]
		v := of(n)
		if v <= 0 {
			continue
		}
		x, labelX, anchor := edge, edge+bar+8, "start"
		if leftSide {
			x, labelX, anchor = edge-bar, edge-bar-8, "end"
		}
		d.printf(`<rect x="%g" y="%.2f" width="%g" height="%.2f" rx="2" fill="%s"/>`+"\n", x, s.top[i], bar, math.Max(v*d.scale, 0.75), n.colour)
		d.label(n, labelX, s.centre[i]+4.5*d.text, anchor, Compact(amount(n), d.labels.Decimals))
	}
}

// label writes a wallet's name and its amount beside a column, as a link if the wallet has a page.
func (d *drawing) label(n *node, x, y float64, anchor, amount string) {
	if n.link != "" {
		d.printf(`<a href="%s">`, escape(n.link))
		defer d.printf("</a>\n")
	}
	d.printf(`<text x="%g" y="%.1f" font-size="%g" %s text-anchor="%s"><tspan font-weight="600">%s</tspan><tspan %s font-size="%g" dx="6">%s</tspan></text>`+"\n",
		x, y, 13*d.text, ink().fill(), anchor, escape(n.label), faint().fill(), 12*d.text, escape(amount))
}

// ribbon draws one flow in the payer's colour, and returns its path.
func (d *drawing) ribbon(i, j int, amount float64, from, to *side, left, right float64) string {
	h := amount * d.scale
	y0, y1 := from.top[i]+from.used[i], to.top[j]+to.used[j]
	from.used[i] += h
	to.used[j] += h
	drawn, opacity := math.Max(h, 0.4), 0.5
	if h < 0.4 {
		opacity = math.Max(0.5*h/0.4, 0.12) // thinner than a line can be: paler instead
	}
	bend := (right - left) * 0.45
	path := fmt.Sprintf("M%g %.2fC%g %.2f %g %.2f %g %.2fv%.2fC%g %.2f %g %.2f %g %.2fz",
		left, y0, left+bend, y0, right-bend, y1, right, y1, drawn,
		right-bend, y1+drawn, left+bend, y0+drawn, left, y0+drawn)
	d.printf(`<path d="%s" fill="%s" fill-opacity="%.2f"><title>%s</title></path>`+"\n",
		path, d.nodes[i].colour, opacity, escape(d.nodes[i].label+" to "+d.nodes[j].label))
	return path
}

func plural(n int, what string) string {
	s := Group(netting.FromUint64(uint64(n)), 0) + " " + what
	if n != 1 {
		s += "s"
	}
	return s
}

// Group writes a number of base units in groups of three digits, and very long ones with a power of ten.
func Group(v netting.Int128, decimals int) string {
	const mostDigits = 15
	digits := v.String()
	sign := ""
	if digits[0] == '-' {
		sign, digits = "−", digits[1:]
	}
	for len(digits) <= decimals {
		digits = "0" + digits
	}

	whole, part := digits[:len(digits)-decimals], strings.TrimRight(digits[len(digits)-decimals:], "0")
	if len(whole) > mostDigits {
		return sign + whole[:1] + "." + whole[1:4] + "×10" + superscript(len(whole)-1)
	}
	for at := len(whole) - 3; at > 0; at -= 3 {
		whole = whole[:at] + "," + whole[at:]
	}
	if part != "" {
		whole += "." + part
	}
	return sign + whole
}

// Compact writes about three digits of a number, for labels.
func Compact(v netting.Int128, decimals int) string {
	x := v.Float() / math.Pow10(decimals)
	if math.Abs(x) < 100_000 && len(Group(v, decimals)) <= 7 {
		return Group(v, decimals)
	}

	for _, unit := range []struct {
		size float64
		name string
	}{{1e12, "tn"}, {1e9, "bn"}, {1e6, "m"}, {1e3, "k"}} {
		if y := math.Abs(x) / unit.size; y >= 1e6 {
			whole := Group(v, 0)
			if at := strings.Index(whole, "×"); at > 0 {
				exponent := len(v.String()) - 1 - decimals
				return whole[:4] + "×10" + superscript(exponent)
			}
		} else if y >= 0.9995 {
			return significant(x/unit.size) + " " + unit.name
		}
	}
	return significant(x)
}

func significant(x float64) string {
	switch y := math.Abs(x); {
	case y >= 99.95:
		return fmt.Sprintf("%.0f", x)
	case y >= 9.995:
		return fmt.Sprintf("%.1f", x)
	case y > 0 && y < 0.005:
		return "<0.01"
	}
	return fmt.Sprintf("%.2f", x)
}

func superscript(n int) string {
	const digits = "⁰¹²³⁴⁵⁶⁷⁸⁹"
	var b strings.Builder
	for _, c := range fmt.Sprint(n) {
		b.WriteString(string([]rune(digits)[c-'0']))
	}
	return b.String()
}

// shorten keeps both ends of a long name; a raw key is shown in hex.
func shorten(wallet string) string {
	const longest = 12
	for _, r := range wallet {
		if r < ' ' || r == '\uFFFD' {
			wallet = fmt.Sprintf("%x", wallet)
			break
		}
	}
	runes := []rune(wallet)
	if len(runes) <= longest {
		return wallet
	}
	return string(runes[:6]) + "…" + string(runes[len(runes)-4:])
}

// escape makes text safe between tags and drops what XML cannot hold.
func escape(s string) string {
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0xFFFE || r == 0xFFFF {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s, "?"))
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;").Replace(s)
}
