package netting

import "strconv"

// MaxItemMoves is the largest number of moves of one item in a netting; the others are deferred. It bounds the work for a popular item, since
// every removal may cost a walk over all moves of its item.
const MaxItemMoves = 256

// Kind is the kind of a move.
type Kind uint8

// The kinds.
const (
	Pay  Kind = iota // from -> to, an amount of a mint, and the fee
	Sale             // buyer (from) -> seller (to) the price and the fee; seller -> buyer the item or quantity
)

// A Move is the effect of an intent: all of its transfers or none. A Pay does not use the last four fields. The fields that every move has come
// first, so that they share the cache lines that netting reads.
type Move struct {
	ID   string
	Kind Kind
	// Negative marks a move that had a number below zero in its case file. The move is INVALID and its amounts are
	// not counted.
	Negative bool

	From   string // who pays: the payer, the buyer
	Signer string // the key that signs for From; empty: From itself
	To     string // who is paid: the payee, the seller
	Asset  string // the mint of amount and fee
	Amount uint64
	Fee    uint64 // on top of Amount, to the fee account
	Nonce  uint64

	// Shares come out of Amount, and To receives the rest. Their order means nothing.
	Shares []Share

	Item        string // what a sale delivers: unique if the case lists it, else a fungible asset
	Quantity    uint64 // base units of a fungible Item; 1 for a unique one
	SellerNonce uint64 // orders the seller's queue
	Ask         string // the ask that a sale takes; empty: none
}

// A Balance is the opening balance of an account. Accounts that are not listed open with 0.
type Balance struct {
	Wallet, Asset string
	Amount        uint64
}

// A Limit is the remaining volume of a session in one mint.
type Limit struct {
	Wallet, Signer, Asset string
	Max                   uint64
}

// A Holding is a unique item and its opening owner.
type Holding struct{ Item, Owner string }

// A NonceMark is a nonce of (wallet, signer): a floor, at and below which all are used, or one that is used above it. An
// empty signer is the wallet itself.
type NonceMark struct {
	Wallet, Signer string
	Nonce          uint64
}

// A Case is the whole input of netting. The order within its lists has no effect. If an account, item, limit or floor is listed twice, balances
// add up, and the smallest owner (as bytes), the smallest limit and the highest floor apply.
type Case struct {
	Seed       []byte // rank = SHA-256(seed || id); empty: the id itself
	FeeAccount string
	Limits     []Limit
	Balances   []Balance
	Items      []Holding
	Floors     []NonceMark
	Used       []NonceMark
	Moves      []Move
}

// A Reason is why a move was not selected. All reasons except Invalid and Replay apply to this selection only.
type Reason uint8

// The reasons.
const (
	Accepted     Reason = iota // not a reason: the move was accepted
	Invalid                    // nothing moves, payer is payee, negative, an item as a mint, or shares that leave nothing
	Replay                     // nonce at or below the floor, or used
	Equivocation               // another move of the same from, signer and nonce has the smaller rank
	AskTaken                   // another buy of the same ask has the smaller rank
	Deferred                   // more than MaxItemMoves of one item
	OverLimit                  // the session's volume would be exceeded
	Possession                 // the item cannot come to its seller
	ItemConflict               // the seller would sell the item more often than it gets it
	Insolvent                  // an account would end below zero
)

// String returns the name that outcomes contain.
func (r Reason) String() string {
	names := [...]string{"TAKEN", "INVALID", "REPLAY", "EQUIVOCATION", "ASK_TAKEN", "DEFERRED", "LIMIT", "POSSESSION", "ITEM_CONFLICT",
		"INSOLVENT"}
	if int(r) < len(names) {
		return names[r]
	}
	return "REASON_" + strconv.Itoa(int(r))
}

// MarshalText returns the name that outcomes contain.
func (r Reason) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// A Rejection is a move that was not accepted.
type Rejection struct {
	ID          string
	Reason      Reason
	Explanation *Explanation // the account and the numbers that made it so; nil if the engine has NoExplanations
}

// A Delta is the change of one account by an outcome. It is never zero.
type Delta struct {
	Wallet, Asset string
	Amount        Int128
}

// An Owner is the owner of an item after the batch. The item has a new owner if Owner is not Before.
type Owner struct{ Item, Owner, Before string }

// A Volume is an amount of one mint. It is never zero.
type Volume struct {
	Asset  string
	Amount Int128
}

// An Outcome is the result of netting. Every list is sorted as bytes: ids; (wallet, asset); item; asset.
type Outcome struct {
	Accepted []string
	Rejected []Rejection
	Deltas   []Delta  // of fungible accounts, zeros left out
	Owners   []Owner  // of every item of the case
	Gross    []Volume // submitted amounts without fees, exact duplicates once, rejected ones included
	Net      []Volume // the sum of positive deltas
}
