package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/addressbook"
	"github.com/phantom-paradox/paradox/cli/internal/clearing"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/netting/picture"
)

type clearingCmd struct {
	Plan   clearingPlanCmd   `cmd:"" help:"Show what each party must deposit, and write its payout sheet."`
	Status clearingStatusCmd `cmd:"" help:"Show who has signed, who is short, and what is settled."`
}

// roundFlags name a round. All parties must give the same file, --mint and --round.
type roundFlags struct {
	File    string   `arg:"" help:"A CSV file of debtor, creditor and amount; reference and mint are optional."`
	Mint    string   `help:"The mint of rows that name none; default: the network's only one." placeholder:"SYMBOL"`
	Round   string   `help:"A name that tells this round from an earlier one with equal debts." placeholder:"NAME"`
	Without []string `help:"Parties to leave out, with all debts from and to them." placeholder:"PARTY"`

	IgnoreColumn []string `sep:"none" help:"A column that is neither read nor checked." placeholder:"TITLE"`

	nodeAddress `embed:""`
	Network     string        `help:"The network file; default: network.json in the home." placeholder:"FILE"`
	Timeout     time.Duration `default:"10m" help:"Time limit for the command."`
}

// A followedRound is a round with what the node knows of it.
type followedRound struct {
	*intentSubmitter
	*clearing.Round
	view      *clearing.View
	positions []*clearing.Position
	book      addressbook.Book
	names     map[intent.Key]string
}

// withRound reads the round, asks the node about it, and calls fn.
func (f roundFlags) withRound(ctx context.Context, a *app, fn func(context.Context, *followedRound) error) error {
	if f.Timeout <= 0 {
		return badInput("--timeout %s: it must be positive", f.Timeout)
	}
	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()

	k, err := submitFlags{nodeAddress: f.nodeAddress}.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()

	r := &followedRound{intentSubmitter: k, names: map[intent.Key]string{}}
	if r.book, err = addressbook.Read(k.config.Home); err != nil {
		return err
	}
	if r.Round, err = f.read(k.net, r.book); err != nil {
		return err
	}
	if r.view, err = r.Follow(ctx, k.node); err != nil {
		return k.explainUnreachable(err)
	}

	r.positions = r.Positions(r.view)
	slices.SortStableFunc(r.positions, func(p, q *clearing.Position) int {
		return strings.Compare(r.name(p.Party), r.name(q.Party))
	})
	return fn(ctx, r)
}

func (f roundFlags) read(n *intent.Network, book addressbook.Book) (*clearing.Round, error) {
	in, err := os.Open(f.File)
	if err != nil {
		return nil, errInput.Wrap(err)
	}
	defer in.Close()

	if f.Mint == "" && len(n.Mints) == 1 {
		f.Mint = n.Mints[0].Symbol
	}
	r, err := clearing.Read(in, clearing.Options{
		Network: n, Contacts: book, Mint: f.Mint, Name: f.Round, Mapping: userfile.Mapping{Ignore: f.IgnoreColumn},
	})
	if err != nil {
		return nil, badInput("%s: %w", f.File, err)
	}

	absent := make([]intent.Key, len(f.Without))
	for k, text := range f.Without {
		if absent[k], err = book.Key(text); err != nil {
			return nil, fmt.Errorf("--without: %w", err)
		}
	}
	return r.Without(absent)
}

// name returns a party's name among the contacts, or its address.
func (r *followedRound) name(party intent.Key) string {
	if r.names[party] == "" {
		r.names[party] = cmp.Or(r.book.Name(party), party.String())
	}
	return r.names[party]
}

func (r *followedRound) amount(base uint64, mint intent.Key) string {
	m, _ := r.net.MintOf(mint) // the round has only the network's mints
	return formatAmount(base, m)
}

// showHead prints the round's id, how much of it is settled, and the notes.
func (r *followedRound) showHead(w io.Writer) {
	settled := 0
	for _, p := range r.positions {
		settled += p.Settled
	}
	fmt.Fprintf(w, "round    %s\ndebts    %d, of which %d are settled\n", r.ID, len(r.Debts), settled)

	for _, text := range r.Warnings {
		fmt.Fprintf(w, "note     %s\n", text)
	}
	if r.view.Incomplete != "" {
		fmt.Fprintf(w, "history  incomplete, so more may be signed or settled: %s\n", r.view.Incomplete)
	}
}

type clearingPlanCmd struct {
	roundFlags `embed:""`
	Out        string `required:"" help:"The directory for the sheets and the picture." placeholder:"DIR"`
}

// Help returns the text that --help adds.
func (clearingPlanCmd) Help() string {
	return `Parties are addresses or contacts. It needs no key. Each debtor deposits what the plan says, and pays its
sheet with paradox payout SHEET --wait-for-funds --deadline TIME. The sums leave out what is settled.`
}

func (c clearingPlanCmd) Run(ctx context.Context, a *app) error {
	return c.withRound(ctx, a, func(_ context.Context, r *followedRound) error {
		var files []string
		err := r.Check(r.file.Params)
		if err == nil {
			files, err = c.write(r)
		}

		answer := map[string]any{
			"round": r.ID, "parties": r.positions, "files": files, "incomplete": r.view.Incomplete, "warnings": r.Warnings,
		}
		return cmp.Or(a.print(answer, func(w io.Writer) { c.show(w, r, files) }), err)
	})
}

// write writes the sheets and one picture per mint, and returns their paths.
func (c clearingPlanCmd) write(r *followedRound) (paths []string, err error) {
	files := map[string][]byte{}
	for debtor, sheet := range r.Sheets() {
		files[r.name(debtor)+".csv"] = sheet
	}
	for _, m := range r.net.Mints {
		if f := r.Flows(m, r.name); f.Wallets() > 0 {
			labels := picture.Labels{Title: filepath.Base(c.File), Decimals: int(m.Decimals)}
			files["netting-"+filepath.Base(m.Symbol)+".svg"] = picture.SVG(f, labels)
		}
	}

	if err := os.MkdirAll(c.Out, 0o700); err != nil {
		return nil, fmt.Errorf("--out: %w", err)
	}
	list, _ := os.Stat(c.File) // it has just been read
	for name, content := range files {
		path := filepath.Join(c.Out, name)
		if old, err := os.Stat(path); err == nil && os.SameFile(list, old) {
			return nil, badInput("--out: %s is the list of debts; name another directory", path)
		}
		if err := atomicfile.Write(path, content, 0o600); err != nil {
			return nil, fmt.Errorf("--out: %w", err)
		}
		paths = append(paths, path)
	}

	slices.Sort(paths)
	return paths, nil
}

func (c clearingPlanCmd) show(w io.Writer, r *followedRound, files []string) {
	r.showHead(w)
	for _, m := range r.net.Mints {
		if f := r.Flows(m, r.name); f.Wallets() > 0 { // Read has bounded the sums to 64 bits
			fmt.Fprintf(w, "gross    %s\nnet      %s\nsaving   %s\n",
				formatAmount(f.Gross.Lo, m), formatAmount(f.Net().Lo, m), f.Saving())
		}
	}

	var rows []row
	for _, p := range r.positions {
		cells := []string{r.name(p.Party)}
		for _, base := range []uint64{p.Owes, p.Owed, p.Fees, p.Deposit} {
			cells = append(cells, r.amount(base, p.Mint))
		}
		rows = append(rows, row{cells: cells})
	}
	fmt.Fprintln(w)
	printRows(w, []string{"party", "owes", "is owed", "fees", "must deposit"}, rows)

	if len(files) > 0 {
		fmt.Fprintf(w, "\nWrote %s to %s.\n", count(len(files), "file"), c.Out)
	}
}

type clearingStatusCmd struct {
	roundFlags `embed:""`
	CSV        string `help:"Write each debt with its state and height to a file; - prints them." placeholder:"FILE"`
	Receipts   string `help:"Verify the receipts of settled debts, and save them here." placeholder:"DIR"`
}

func (c clearingStatusCmd) Run(ctx context.Context, a *app) error {
	if c.CSV == "-" && a.json {
		return badInput("--csv - and --json both print the answer; give one of them")
	}

	return c.withRound(ctx, a, func(ctx context.Context, r *followedRound) error {
		if err := c.saveReceipts(ctx, r); err != nil {
			return err
		}
		if c.CSV == "-" {
			r.showHead(a.err)
			_, err := a.out.Write(r.Report(r.node.Address()))
			return err
		}
		if err := c.saveReport(r); err != nil {
			return err
		}

		answer := map[string]any{"round": r.ID, "parties": r.positions, "debts": r.Debts, "incomplete": r.view.Incomplete}
		return a.print(answer, func(w io.Writer) { c.show(w, r) })
	})
}

func (c clearingStatusCmd) saveReport(r *followedRound) error {
	if c.CSV == "" {
		return nil
	}

	list, _ := os.Stat(c.File) // it has just been read
	if old, err := os.Stat(c.CSV); err == nil && os.SameFile(list, old) {
		return badInput("--csv: %s is the list of debts", c.CSV)
	}
	if err := atomicfile.Write(c.CSV, r.Report(r.node.Address()), 0o600); err != nil {
		return fmt.Errorf("--csv: %w", err)
	}
	return nil
}

// saveReceipts writes one file for receipt verify per settled debt, named after its line.
func (c clearingStatusCmd) saveReceipts(ctx context.Context, r *followedRound) error {
	if c.Receipts == "" {
		return nil
	}
	if err := os.MkdirAll(c.Receipts, 0o700); err != nil {
		return fmt.Errorf("--receipts: %w", err)
	}

	for _, d := range r.Debts {
		if d.State != client.Settled {
			continue
		}
		b, err := r.receipt(ctx, d)
		if err == nil {
			err = os.WriteFile(filepath.Join(c.Receipts, fmt.Sprintf("line-%d.json", d.Line)), b, 0o600)
		}
		if err != nil {
			return fmt.Errorf("the receipt of line %d: %w", d.Line, err)
		}
	}
	return nil
}

// receipt returns the node's proof that a debt is paid, after checking it.
func (r *followedRound) receipt(ctx context.Context, d *clearing.Debt) ([]byte, error) {
	s, err := r.node.Intent(ctx, *d.ID)
	if err != nil {
		return nil, err
	}
	i, err := r.verifyIntent(s, *d.ID)
	if err != nil {
		return nil, err
	}

	if s.ID != *d.ID || !d.PaidBy(&i.Intent) {
		return nil, fmt.Errorf("%w: the node lists %s for it, which pays something else", errMismatch, d.ID)
	}
	if _, err := s.Verify(r.file); err != nil {
		return nil, err
	}
	return json.Marshal(s)
}

func (clearingStatusCmd) show(w io.Writer, r *followedRound) {
	r.showHead(w)
	heights := map[uint64]int{}
	for _, d := range r.Debts {
		if d.State == client.Settled {
			heights[d.Height]++
		}
	}
	for _, height := range slices.Sorted(maps.Keys(heights)) {
		fmt.Fprintf(w, "settled  %s in height %d\n", count(heights[height], "debt"), height)
	}

	var rows []row
	for _, p := range r.positions {
		var lacks []string
		if p.Signed < p.Debts {
			lacks = append(lacks, "has not signed "+count(p.Debts-p.Signed, "debt"))
		}
		if p.Deposit > 0 {
			lacks = append(lacks, "is short by "+r.amount(p.Deposit, p.Mint))
		}

		m, _ := r.net.MintOf(p.Mint) // the round has only the network's mints
		rows = append(rows, row{cells: []string{
			r.name(p.Party), m.Symbol, fmt.Sprintf("%d of %d", p.Signed, p.Debts), fmt.Sprint(p.Settled),
			strings.Join(lacks, ", and "),
		}})
	}
	fmt.Fprintln(w)
	printRows(w, []string{"party", "mint", "signed", "settled", "missing"}, rows)
}
