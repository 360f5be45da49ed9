package ledger

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// On a network with prompt_sessions, a session signs in the batch that opens it, unless it replaces one of the opening.
// A selection counts only the sessions of the union under it, so none of its candidates depends on another.

// promptSessions are the sessions that a batch opens, by wallet and key.
type promptSessions map[keyPair][]Session

// promptSessions returns the sessions of a batch that sign in it.
func (c *checker) promptSessions(intents []*intent.Intent) promptSessions {
	if c.o.file.Params.PromptSessions == 0 {
		return nil
	}

	out := promptSessions{}
	for _, i := range intents {
		if i.Kind != intent.Session {
			continue
		}
		old, err := c.o.table.Get(sessionKey(i.From, *i.To, *i.Mint))
		if c.fail(err); old == nil {
			at := keyPair{i.From, *i.To}
			out[at] = append(out[at], sessionOf(i))
		}
	}
	return out
}

// sessionOf returns the session that an intent opens.
func sessionOf(i *intent.Intent) Session {
	return Session{Key: *i.To, Mint: *i.Mint, Max: i.MaxVolume, Expires: i.Expires, Actions: i.Actions}
}

// find returns the session of a wallet's key in a mint.
func (p promptSessions) find(wallet, key, mint intent.Key) (Session, bool) {
	list := p[keyPair{wallet, key}]
	if k := slices.IndexFunc(list, func(s Session) bool { return s.Mint == mint }); k >= 0 {
		return list[k], true
	}
	return Session{}, false
}

// Admitting returns the opening that admits an intent: o, or o with the union's sessions if the intent needs one of
// them. The union may be nil.
func (u *Union) Admitting(o *Opening, i *intent.Intent) *Opening {
	key := i.SigningKey()
	if i.Kind == intent.Revoke {
		key = *i.To
	}
	if u == nil || u.effects.prompt[keyPair{i.From, key}] == nil {
		return o
	}
	return &Opening{StateReader: o.StateReader, plain: o, under: effects{prompt: u.effects.prompt}}
}
