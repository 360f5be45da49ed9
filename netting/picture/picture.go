// Package picture draws what netting saves: on the left all payments, on the right, at the same scale,
// what is left to pay. It makes SVG text out of flows and is pure; files, browsers and terminals are elsewhere.
//
// It is a drawing, not an outcome: numbers are rounded to pixels, and floating point is at home here.
package picture

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/netting"
)

// MaxNamed is how many wallets are drawn by name; the others are one band. A dozen labels is what a reader takes in and
// what fits the height.
const MaxNamed = 12

// Labels are the texts beside the drawing's numbers. All are optional.
type Labels struct {
	Title    string                     // "Round 7", "obligations.csv"
	Unit     string                     // "USDC"; default: the asset of the flows
	Decimals int                        // of the mint: amounts are base units
	Name     func(wallet string) string // how a wallet is shown; default: itself, shortened
	Link     func(wallet string) string // address of a wallet's page; nil: no links
	NoFees   bool                       // the flows are debts, without the fees for paying them
	Narrow   bool                       // for a phone: the payments above what is left to pay
	Embedded bool                       // part of an HTML page whose style sheet has the colours of dark mode

	// Moved is what a settlement moved, if that is known. It can differ from the flows' net by the settlers' part of
	// the fees.
	Moved *netting.Int128
	// Payer and Payee are the wallets of a payment to mark. Both are drawn by name, however small they are.
	Payer, Payee string
}

// A layout is the page, in pixels.
type layout struct {
	width, height float64
	margin        float64
	top           float64 // of the headline
	text          float64 // size of texts, 1 on a wide page
	columnTop     float64 // where columns begin
	columnHeight  float64 // what the fuller column takes, gaps included
	slot          float64 // least distance of two labels
	grossLeft     float64 // inner edges of the columns: payers and payees of the gross panel
	grossRight    float64
	netLeft       float64
	netRight      float64
	netDrop       float64 // how far the net panel is below the other; 0: beside it
}

// wide is for screens and documents.
func wide() layout {
	return layout{
		width: 1200, height: 764, margin: 48, text: 1, columnTop: 262, columnHeight: 452, slot: 19,
		grossLeft: 198, grossRight: 486, netLeft: 884, netRight: 1000,
	}
}

// narrow is for phones, which show it at about 0.6 of its size.
func narrow() layout {
	return layout{
		width: 600, height: 1280, margin: 16, top: -52, text: 1.45, columnTop: 352, columnHeight: 400, slot: 28,
		grossLeft: 257, grossRight: 343, netLeft: 257, netRight: 343, netDrop: 508,
	}
}

const (
	gap        = 4.0   // between bars
	bar        = 12.0  // width of a column
	divider    = 685.0 // between the panels of a wide page
	others     = "others"
	fontFamily = "Inter,'Segoe UI',Helvetica,Arial,'DejaVu Sans',sans-serif"
)

// A tone is a colour that differs in dark mode. Its class is how a style sheet finds what has it.
type tone struct{ class, light, dark string }

// The tones of the drawing. Texts have a contrast of 4.5 to 1 at least, in both modes.
func paper() tone { return tone{"pic-paper", "#fbfaf7", "#1a1a26"} }
func ink() tone   { return tone{"pic-ink", "#1c2430", "#ececf6"} }
func faint() tone { return tone{"pic-faint", "#5f6874", "#a6a6bd"} }
func hair() tone  { return tone{"pic-hair", "#e4e1d8", "#34344a"} }
func owed() tone  { return tone{"pic-owed", "#c8ccd2", "#44445c"} }
func saved() tone { return tone{"pic-saved", "#0b7a5c", "#4fd3a0"} }

// fill returns the attributes of a filled shape or a text.
func (t tone) fill() string { return fmt.Sprintf(`class="%s" fill="%s"`, t.class, t.light) }

// stroke returns the attributes of a line.
func (t tone) stroke() string {
	return fmt.Sprintf(`class="%s-line" fill="none" stroke="%s"`, t.class, t.light)
}

// darkMode returns the style sheet that gives the tones their colours in dark mode.
func darkMode() string {
	var b strings.Builder
	for _, t := range []tone{paper(), ink(), faint(), hair(), owed(), saved()} {
		fmt.Fprintf(&b, ".%s{fill:%s}.%s-line{stroke:%s}", t.class, t.dark, t.class, t.dark)
	}
	return "@media (prefers-color-scheme:dark){" + b.String() + "}"
}

// palette colours the named wallets; neighbours differ in hue and in lightness. The others are grey.
func palette() [MaxNamed]string {
	return [MaxNamed]string{
		"#3566b8", "#e0812c", "#2f9e83", "#c4475d", "#7d5fb5", "#c9a227", "#3f97c2", "#a85f3b", "#6b9a36", "#d5739d", "#4a5f7a", "#8f8a3c",
	}
}

const othersColour = "#a9b0b9"

// SVG draws flows whose pairs were kept.
func SVG(f *netting.Flows, l Labels) []byte {
	if l.Unit == "" {
		l.Unit = f.Asset
	}
	if l.Name == nil {
		l.Name = shorten
	}

	d := &drawing{layout: wide(), flows: f, netted: f.Netted(), labels: l}
	if l.Moved != nil {
		d.netted.Moved = *l.Moved
	}
	if l.Narrow {
		d.layout = narrow()
	}
	d.grossHeight, d.netHeight = d.columnHeight, d.columnHeight

	d.choose()
	d.measure()
	if l.Narrow {
		d.shrink()
	}

	d.open()
	d.headline()
	d.comparison()
	d.gross()
	d.net()
	d.printf("</svg>\n")
	return []byte(d.b.String())
}

// A drawing is one picture in the making.
type drawing struct {
	layout
	b       strings.Builder
	flows   *netting.Flows
	netted  netting.Netted
	labels  Labels
	nodes   []node
	between [][]float64 // amounts from node to node
	scale   float64     // pixels a unit, the same on both sides

	grossHeight, netHeight float64 // of the room for the columns of each panel
}

// A node is a named wallet, or all others.
type node struct {
	wallet        string // wallet is empty for the others.
	label, colour string
	link          string // address of the wallet's page; "" if there is none
	wallets       int
	out, in       float64
	pays, gets    float64 // net: for the others, those of them that pay and those that get
	grossIn       netting.Int128
	grossOut      netting.Int128
	netPays       netting.Int128
	netGets       netting.Int128
}

func (d *drawing) printf(format string, args ...any) { fmt.Fprintf(&d.b, format, args...) }

// choose names the marked wallets and those with the largest turnover, and sums up the others.
func (d *drawing) choose() {
	positions := d.flows.Positions()
	for _, marked := range []string{d.labels.Payee, d.labels.Payer} {
		if at := slices.IndexFunc(positions, func(p netting.Position) bool { return p.Wallet == marked }); at > 0 {
			slices.Reverse(positions[:at]) // Two reversals move it to the front.
			slices.Reverse(positions[:at+1])
		}
	}

	named := len(positions)
	if named > MaxNamed {
		named = MaxNamed - 1
	}
	for i, p := range positions[:named] {
		n := node{wallet: p.Wallet, label: d.labels.Name(p.Wallet), colour: palette()[i]}
		if p.Wallet == d.flows.FeeAccount {
			n.label = "fee account"
		}
		if d.labels.Link != nil {
			n.link = d.labels.Link(p.Wallet)
		}
		d.nodes = append(d.nodes, n)
		d.nodes[i].add(p)
	}

	if named < len(positions) {
		rest := node{label: fmt.Sprintf("%s %s", Group(netting.FromUint64(uint64(len(positions)-named)), 0), others), colour: othersColour}
		for _, p := range positions[named:] {
			rest.add(p)
		}
		d.nodes = append(d.nodes, rest)
	}
	d.pairs(positions[:named])
}

func (n *node) add(p netting.Position) {
	n.wallets++
	n.grossOut, n.grossIn = n.grossOut.Add(p.Out), n.grossIn.Add(p.In)
	if net := p.Net(); net.Sign() > 0 {
		n.netGets = n.netGets.Add(net)
	} else {
		n.netPays = n.netPays.Sub(net)
	}
	n.out, n.in, n.gets, n.pays = n.grossOut.Float(), n.grossIn.Float(), n.netGets.Float(), n.netPays.Float()
}

// pairs looks up what named wallets pay each other; the difference to their sums goes to and comes from the others.
func (d *drawing) pairs(named []netting.Position) {
	d.between = make([][]float64, len(d.nodes))
	for i := range d.nodes {
		d.between[i] = make([]float64, len(d.nodes))
	}
	rest := len(named)
	var inRest netting.Int128 // flows among the others
	if rest < len(d.nodes) {
		inRest = d.nodes[rest].grossIn
	}

	for i, from := range named {
		left := from.Out
		for j, to := range named {
			amount := d.flows.Between(from.Wallet, to.Wallet)
			left = left.Sub(amount)
			d.between[i][j] = amount.Float()
		}
		if rest < len(d.nodes) {
			d.between[i][rest] = left.Float()
			inRest = inRest.Sub(left)
		}
	}

	if rest == len(d.nodes) {
		return
	}
	for j, to := range named {
		left := to.In
		for _, from := range named {
			left = left.Sub(d.flows.Between(from.Wallet, to.Wallet))
		}
		d.between[rest][j] = left.Float()
	}
	d.between[rest][rest] = inRest.Float()
}

// measure finds the one scale at which the fullest column fits.
func (d *drawing) measure() {
	gross := d.flows.Gross.Float()
	if gross == 0 {
		return
	}
	low, high := 0.0, d.columnHeight/gross
	for range 50 {
		middle := (low + high) / 2
		if d.heightAt(middle, outOf) <= d.columnHeight && d.heightAt(middle, inOf) <= d.columnHeight {
			low = middle
		} else {
			high = middle
		}
	}
	d.scale = low
}

// shrink ends a narrow page where its columns end.
func (d *drawing) shrink() {
	const foot, rest = 24, 108 // below the columns; between the panels, with the title of the second
	least := 5 * d.slot        // room for the mark that nothing is left
	d.grossHeight = math.Max(d.heightAt(d.scale, outOf), d.heightAt(d.scale, inOf))
	d.netHeight = math.Max(least, math.Max(d.heightAt(d.scale, paysOf), d.heightAt(d.scale, getsOf)))
	d.netDrop = d.grossHeight + rest
	d.height = d.columnTop + d.netDrop + d.netHeight + foot
}

func outOf(n *node) float64  { return n.out }
func inOf(n *node) float64   { return n.in }
func paysOf(n *node) float64 { return n.pays }
func getsOf(n *node) float64 { return n.gets }

// heightAt returns the height of a column at a scale.
func (d *drawing) heightAt(scale float64, of func(*node) float64) float64 {
	sum := 0.0
	for i := range d.nodes {
		if v := of(&d.nodes[i]); v > 0 {
			sum += math.Max(v*scale+gap, d.slot)
		}
	}
	return sum
}
