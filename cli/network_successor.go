package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

type networkSuccessorCmd struct {
	nodeFlags      `embed:""`
	File           string `arg:"" optional:"" help:"The successor's network file; - for standard input."`
	URL            string `help:"The address from which wallets download that file." placeholder:"URL"`
	Since          string `help:"From when wallets should move, such as 2027-01-31T12:00:00Z; default: the time in the file." placeholder:"TIME"`
	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`
	Undo           bool   `help:"Revoke the statement."`

	deployedFlags `embed:""`
	inputFlags    `embed:""`
}

func (networkSuccessorCmd) Help() string {
	return `Each operator runs the same command at the home of their member. Once a quorum has, nodes show the successor on their pages and in paradox status, and
paradox wallet move finds it by itself. This network goes on: what wallets do not move stays in its vault.`
}

func (n networkSuccessorCmd) Run(ctx context.Context, a *app, home *config.Loaded) error {
	next, err := n.successor(ctx, a)
	if err != nil {
		return err
	}
	k, err := keys.Load(home.KeyDir(), a.passphrase(ctx, home.PassphraseFile))
	if err != nil {
		return err
	}

	c, err := n.connectOwn(a)
	if err != nil {
		return err
	}
	defer c.Close()
	net, err := c.Network(ctx)
	if err != nil {
		return n.explainUnreachable(err)
	}

	if next.Hash == net.Hash {
		return badInput("%s is the file of this network itself", n.File)
	}

	stated, err := c.NameSuccessor(ctx, succession.Sign(k.Member, net.Hash, succession.Statement{Successor: next, Made: a.now().Unix()}).Encode())
	if err != nil {
		return n.explainUnreachable(err)
	}
	return a.print(stated, func(w io.Writer) {
		if n.Undo {
			fmt.Fprintln(w, "the statement is taken back")
			return
		}

		fmt.Fprintf(w, "%s succeeds %s, according to %s: weight %d, ",
			next.Name, net.Name, strings.Join(stated.Members, ", "), stated.Weight)
		if stated.Weight > stated.Threshold {
			fmt.Fprintln(w, "which is enough: wallets are told")
			return
		}
		fmt.Fprintf(w, "more than %d is needed\nThe other operators name the same, each at their own home: paradox network successor FILE --url %s --since %s\n",
			stated.Threshold, next.URL, time.Unix(next.Since, 0).UTC().Format(time.RFC3339))
	})
}

// successor returns what the operator names.
func (n networkSuccessorCmd) successor(ctx context.Context, a *app) (s succession.Successor, err error) {
	if n.Undo {
		if n.File != "" || n.URL != "" || n.Since != "" {
			return s, badInput("--undo takes back what was named, and needs no file, --url or --since")
		}
		return s, nil
	}
	if n.File == "" || n.URL == "" {
		return s, badInput("name the successor's network file and, with --url, the address at which wallets get it")
	}
	f, err := n.readFile(ctx, a)
	if err != nil {
		return s, err
	}

	s = succession.Successor{Hash: f.Hash(), Name: f.Name, URL: n.URL, Since: f.Time}
	if n.Since != "" {
		t, err := time.Parse(time.RFC3339, n.Since)
		if err != nil {
			return s, badInput("--since %s: write a time such as 2027-01-31T12:00:00Z", n.Since)
		}
		s.Since = t.Unix()
	}
	if err := s.Check(); err != nil {
		return s, errInput.Wrap(err)
	}
	return s, nil
}

// readFile reads the successor's network file. With InputBytes, its sender has checked the founders' signatures.
func (n networkSuccessorCmd) readFile(ctx context.Context, a *app) (*network.File, error) {
	text, err := n.document(ctx, a, n.File, network.MaxFileBytes)
	if err != nil {
		return nil, badInput("the successor's network file: %w", err)
	}

	f, err := network.Parse(text)
	if err == nil && n.InputBytes == 0 {
		err = f.CheckFounders()
	}
	if err != nil {
		return nil, badInput("%s: %w", n.File, err)
	}

	return f, nil
}
