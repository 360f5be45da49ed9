package cli

import (
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/journal"
)

// noteSubmitted adds intents that a node has, or may have, to the journals of their wallets.
func (k *intentSubmitter) noteSubmitted(list ...*intent.Signed) {
	for _, s := range list {
		id, _ := s.ID(k.net) // it was signed over its text
		k.noteInJournal(s.From, journal.Submitted(id, &s.Intent))
	}
}

// noteIfDropped corrects the journal for an intent that has ended without using its nonce.
func (k *intentSubmitter) noteIfDropped(wallet intent.Key, r *submitResult) {
	if r.State == client.Dropped {
		k.noteInJournal(wallet, journal.Dropped(r.ID))
	}
}

// noteInJournal ignores errors, because a home may be read-only. A missing entry makes a payout ask once.
func (k *intentSubmitter) noteInJournal(wallet intent.Key, e journal.Entry) {
	_ = journal.Append(outboxDir(k.config.Home, k.net, wallet), e)
}
