package cli

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

type contactsCmd struct {
	List   contactsListCmd   `cmd:"" default:"withargs" help:"List all contacts."`
	Add    contactsAddCmd    `cmd:"" help:"Name a wallet's key."`
	Remove contactsRemoveCmd `cmd:"" help:"Remove a contact."`
}

func (contactsCmd) Help() string {
	return `Commands take a contact's name wherever they take a wallet's key, also as the issuer of an item, and show it
beside the key. The file is contacts.json in the home; nodes and other people never see it.`
}

type contacts = addressbook.Book

// contactsFlags are the flags of commands that work on the contacts.
type contactsFlags struct {
	Home string `help:"The home that has the contacts." placeholder:"DIR"`
}

type contactView struct {
	Name string     `json:"name"`
	Key  intent.Key `json:"key"`
}

type contactsListCmd struct {
	contactsFlags `embed:""`
}

func (l contactsListCmd) Run(a *app, c *config.Loaded) error {
	book, err := addressbook.Read(c.Home)
	if err != nil {
		return err
	}

	list := []contactView{}
	for _, name := range book.Names() {
		list = append(list, contactView{name, book[name]})
	}
	return a.print(list, func(w io.Writer) {
		if len(list) == 0 {
			fmt.Fprintln(w, "There are no contacts; `paradox contacts add NAME KEY` makes one.")
			return
		}
		tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		for _, v := range list {
			fmt.Fprintf(tw, "%s\t%s\n", v.Name, v.Key)
		}
		tw.Flush()
	})
}

type contactsAddCmd struct {
	contactsFlags `embed:""`
	Name          string `arg:"" help:"The name, such as bob or a company's, in up to 100 bytes."`
	Key           string `arg:"" help:"The wallet's key."`
}

func (n contactsAddCmd) Run(a *app, c *config.Loaded) error {
	key, err := intent.ParseKey(n.Key)
	if err != nil {
		return errInput.Wrap(err)
	}

	if err := addressbook.Add(c.Home, n.Name, key); err != nil {
		return err
	}
	return a.print(contactView{n.Name, key}, func(w io.Writer) { fmt.Fprintf(w, "%s is %s\n", n.Name, key) })
}

type contactsRemoveCmd struct {
	contactsFlags `embed:""`
	Name          string `arg:"" help:"The contact's name."`
}

func (r contactsRemoveCmd) Run(a *app, c *config.Loaded) error {
	key, err := addressbook.Remove(c.Home, r.Name)
	if err != nil {
		return err
	}

	return a.print(contactView{r.Name, key}, func(w io.Writer) {
		fmt.Fprintf(w, "%s was removed from the contacts\n",
			r.Name)
	})
}

// lookUpAddress returns the key that text is, or the key of the home's contact with that name.
func lookUpAddress(home, text string) (intent.Key, error) {
	book, err := addressbook.Read(home)
	if err != nil {
		return intent.Key{}, err
	}
	key, err := book.Key(text)
	if err != nil {
		return key, fmt.Errorf("the address: %w", err)
	}
	return key, nil
}
