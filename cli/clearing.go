package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
	"github.com/phantom-paradox/paradox/sheets/clearing"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

type clearingCmd struct {
	Plan   clearingPlanCmd   `cmd:"" help:"Show what each party must deposit, and write its payout sheet."`
	Status clearingStatusCmd `cmd:"" help:"Show who has signed, who is short, and what is settled."`
}

// roundFlags name a round. All parties must give the same files and flags.
type roundFlags struct {
	File    string   `arg:"" help:"CSV or .xlsx: debtor, creditor and amount; reference (public) and mint are optional."`
	More    []string `arg:"" optional:"" help:"More files of the same round."`
	Mint    string   `help:"The mint of rows that name none; default: the network's only one." placeholder:"SYMBOL"`
	Round   string   `help:"A name that tells this round from an earlier one with equal debts." placeholder:"NAME"`
	Without []string `sep:"none" help:"Parties to leave out, with all debts from and to them." placeholder:"PARTY"`
	Earlier []string `sep:"none" help:"The record.json of a round that another home has planned." placeholder:"FILE"`

	SkipOutsiders bool `help:"Leave out the rows that name a party which is not a contact."`

	debtFlags   `embed:""`
	answerFlags `embed:""`
	doubtFlag   `embed:""`
	nodeAddress `embed:""`
	Timeout     time.Duration `default:"10m" help:"Time limit for the command."`

	networkFlags `embed:""`
}

// A followedRound is a round with what the node knows of it.
type followedRound struct {
	*intentSubmitter
	*clearing.Round
	flags     roundFlags
	funds     clearing.Funds
	view      *clearing.View
	positions []*clearing.Position
	book      addressbook.Book
	names     map[intent.Key]string
	rounds    *paymenthistory.Rounds
	// answers has those for the rows of each list, by its path.
	answers map[string]paid.Answers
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

	r := &followedRound{intentSubmitter: k, flags: f, names: map[intent.Key]string{}}
	if r.book, err = addressbook.Read(k.config.Home); err != nil {
		return err
	}
	if err := r.read(); err != nil {
		return err
	}
	r.Date = a.now().UTC().Format(time.DateOnly)
	if err := r.follow(ctx); err != nil {
		return err
	}
	return fn(ctx, r)
}

// follow judges the debts, and applies the answers that flags and the mapping file give.
func (r *followedRound) follow(ctx context.Context) (err error) {
	if r.others, err = networks.Others(r.config.Home, r.file); err != nil {
		return err
	}

	r.rounds = paymenthistory.NewRounds(r.config.Home, r.net, r.others...)
	for _, path := range r.flags.Earlier {
		if err := r.rounds.Import(path); err != nil {
			return badInput("--earlier: %w", err)
		}
	}

	r.view, err = r.Follow(ctx, r.sources, r.rounds)
	if err != nil {
		return r.explainUnreachable(err)
	}

	for _, d := range r.Rows() {
		d.Answer(r.answers[cmp.Or(d.File, r.flags.File)].For(d.Names()...))
	}
	return checkAnswers(r.flags.answerFlags, r.Rows())
}

// paths returns those of the round's lists.
func (f roundFlags) paths() []string { return append([]string{f.File}, f.More...) }

func (f roundFlags) isSetOff() bool { return f.SetOff || f.Funds != "" }

// read reads the lists and the funds.
func (r *followedRound) read() error {
	f := r.flags
	options, err := f.options(f.paths()...)
	if err != nil {
		return err
	}

	var files []clearing.File
	r.answers = map[string]paid.Answers{}
	for k, path := range f.paths() {
		in, err := os.Open(path)
		if err != nil {
			return errInput.Wrap(err)
		}
		defer in.Close()

		if slices.ContainsFunc(f.paths()[:k], func(other string) bool { return isSameFile(path, other) }) {
			return badInput("%s is given twice", path)
		}
		files = append(files, clearing.File{Name: path, Reader: in, Options: options[k]})
		r.answers[path] = f.answers(options[k])
	}

	o := clearing.Options{Network: r.net, Contacts: r.book, Mint: f.Mint, Name: f.Round, AllowSimilar: f.AllowSimilar}
	o.SkipOutsiders = f.SkipOutsiders
	if f.Mint == "" && len(r.net.Mints) == 1 {
		o.Mint = r.net.Mints[0].Symbol
	}
	if r.Round, err = clearing.ReadAll(files, o); err != nil {
		return errInput.Wrap(err)
	}
	if err := r.readFunds(o, options[0]); err != nil {
		return badInput("--funds %s: %w", f.Funds, err)
	}
	return r.leaveOut()
}

func (r *followedRound) readFunds(o clearing.Options, file openitems.Options) error {
	if r.flags.Funds == "" {
		return nil
	}
	in, err := os.Open(r.flags.Funds)
	if err != nil {
		return err
	}
	defer in.Close()

	file.Sheet = r.flags.FundsSheet
	r.funds, err = r.ReadFunds(clearing.File{Name: r.flags.Funds, Reader: in, Options: file}, o)
	return err
}

// leaveOut removes the parties of --without. Commas separate them, except within a contact's name.
func (r *followedRound) leaveOut() (err error) {
	var absent []intent.Key
	for _, value := range r.flags.Without {
		texts := kong.SplitEscaped(value, ',')
		if _, err := r.book.Key(value); err == nil {
			texts = []string{value}
		}

		for _, text := range texts {
			key, err := r.book.Key(text)
			if err != nil {
				return fmt.Errorf("--without: %w", err)
			}
			absent = append(absent, key)
		}
	}

	r.Round, err = r.Without(absent)
	return err
}

// decide sets what each debt pays, and the positions that follow from that.
func (r *followedRound) decide() error {
	r.MoveCredits()
	if r.flags.isSetOff() {
		if err := r.SetOff(r.funds); err != nil {
			return err
		}
	}
	r.Warnings = slices.Concat(r.Warnings, r.Differences, r.Notes())

	r.positions = r.Positions(r.view)
	for _, p := range r.positions {
		p.Name = r.contact(p.Party)
	}
	slices.SortStableFunc(r.positions, func(p, q *clearing.Position) int {
		return strings.Compare(r.name(p.Party), r.name(q.Party))
	})
	return nil
}

// contact returns a party's name among the contacts, or "".
func (r *followedRound) contact(party intent.Key) string {
	if _, known := r.names[party]; !known {
		r.names[party] = sanitize.Line(r.book.Name(party))
	}
	return r.names[party]
}

// name returns a party's name among the contacts, or its address.
func (r *followedRound) name(party intent.Key) string {
	if name := r.contact(party); name != "" {
		return name
	}
	return party.String()
}

// partyRow returns the row of a table that begins with a party. Its key stands below its name.
func (r *followedRound) partyRow(party intent.Key, cells ...string) row {
	line := row{cells: append([]string{r.name(party)}, cells...)}
	if r.contact(party) != "" {
		line.details = [][2]string{{"key", party.String()}}
	}
	return line
}

// describe returns who owes a debt, and what is paid of it.
func (r *followedRound) describe(d *clearing.Debt) string {
	return sanitize.Line(r.Describe(d) + " (" + r.name(d.Debtor) + " to " + r.name(d.Creditor) + ")")
}

// showHead prints the round's id, how much of it is settled, each debt that is paid otherwise, and the notes.
func (r *followedRound) showHead(w io.Writer) {
	settled := 0
	for _, p := range r.positions {
		settled += p.Settled
	}
	fmt.Fprintf(w, "round    %s\ndebts    %d, of which %d are settled\n", r.ID, len(r.Debts), settled)

	for _, d := range r.Debts {
		if d.IsRemarkable() {
			fmt.Fprintf(w, "paid     %s\n", r.describe(d))
		}
	}
	for _, text := range r.Warnings {
		fmt.Fprintf(w, "note     %s\n", sanitize.Line(text))
	}
	if r.view.Incomplete != "" {
		fmt.Fprintf(w, "history  incomplete, so more may be signed or settled: %s\n", r.view.Incomplete)
	}
}
