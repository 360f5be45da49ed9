package api

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// The JSON types of answers. Amounts, nonces and event numbers are decimal strings. Heights, views, slots and times (unix seconds) are
// numbers. Keys are base58, ids and CIDs text, and digests lower-case hex, except for the network's hash, which is base58.

// A Decimal is an integer that is sent as a decimal string, because JSON numbers are exact only up to 2^53.
type Decimal uint64

// MarshalText implements encoding.TextMarshaler.
func (d Decimal) MarshalText() ([]byte, error) { return strconv.AppendUint(nil, uint64(d), 10), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Decimal) UnmarshalText(b []byte) error {
	n, err := strconv.ParseUint(string(b), 10, 64)
	if err != nil {
		return errors.New("not a decimal integer of 64 bits")
	}
	*d = Decimal(n)
	return nil
}

// A Digest is 32 bytes in lower-case hex.
type Digest [32]byte

// MarshalText implements encoding.TextMarshaler.
func (d Digest) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, d[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Digest) UnmarshalText(b []byte) error {
	h, err := intent.ParseHex(string(b))
	*d = Digest(h)
	return err
}

// Hex is bytes in lower-case hex.
type Hex []byte

// MarshalText implements encoding.TextMarshaler.
func (h Hex) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *Hex) UnmarshalText(b []byte) (err error) {
	*h, err = hex.DecodeString(string(b))
	return err
}

// An IntentJSON is an intent as intent.Signed.JSON writes it.
type IntentJSON json.RawMessage

// MarshalJSON implements json.Marshaler.
func (j IntentJSON) MarshalJSON() ([]byte, error) { return json.RawMessage(j).MarshalJSON() }

// UnmarshalJSON implements json.Unmarshaler.
func (j *IntentJSON) UnmarshalJSON(b []byte) error {
	return (*json.RawMessage)(j).UnmarshalJSON(b)
}

// A Result is the answer to one submitted intent.
type Result struct {
	ID     *intent.ID    `json:"id" nullable:"true" doc:"CID of the signed text; null where no text can be rendered"`
	State  outcome.State `json:"state,omitempty" enum:"pending,accepted,settled,dropped" doc:"of an intent that is taken or known"`
	Code   intent.Code   `json:"code,omitempty" doc:"why it is refused"`
	Detail string        `json:"detail,omitempty" doc:"the same for people, and what would be right"`
	Field  string        `json:"field,omitempty" doc:"the field at fault"`
	Remedy string        `json:"remedy,omitempty" doc:"what to do, where the payer can"`

	Closing bool `json:"closing,omitempty" doc:"with no_entry: the wallet has an entry, and is closing it. It can cancel that, or open another one afterwards"`

	Pending *Why `json:"pending,omitempty" doc:"of an intent that is taken and cannot be settled with what the wallet has now"`
}

// Results are in the order of the submitted intents.
type Results struct {
	Results []Result `json:"results"`
}

// The states of an intent.
const (
	Pending  = outcome.Pending
	Accepted = outcome.Accepted // revocable until settled
	Settled  = outcome.Settled
	Dropped  = outcome.Dropped
)

// IntentStatus is the status of an intent, with its result if it has one.
type IntentStatus struct {
	ID       intent.ID     `json:"id"`
	State    outcome.State `json:"state" enum:"pending,accepted,settled,dropped"`
	Intent   IntentJSON    `json:"intent,omitempty"`
	Received int64         `json:"received,omitempty" doc:"when this node had it; left out where it came with a batch"`
	Pending  *Why          `json:"pending,omitempty" doc:"why it waits"`
	Accepted *Acceptance   `json:"accepted,omitempty" doc:"revocable until settled"`
	Settled  *Transactions `json:"settled,omitempty"`
	Dropped  *Why          `json:"dropped,omitempty"`
	Progress *Progress     `json:"progress,omitempty" doc:"how far it has come, and what it waits for"`
}

// Why is a reason as a code, with a text for people.
type Why struct {
	Code      intent.Code `json:"code"`
	Detail    string      `json:"detail,omitempty"`
	BlockedBy *intent.ID  `json:"blocked_by,omitempty" doc:"of an intent that is uncovered: the earlier one of the same wallet that it waits behind; a cancel with that one's nonce frees the others"`
}

// Acceptance is the height that accepted an intent.
type Acceptance struct {
	Height uint64 `json:"height"`
	View   uint32 `json:"view" doc:"of the certificate"`
	Time   int64  `json:"time" doc:"the header's"`
	Batch  string `json:"batch" doc:"CID of the batch's root block"`
	Proof  *Proof `json:"proof,omitempty"`
}

// Transactions are the transactions that settled a height.
type Transactions struct {
	Transactions []string `json:"transactions" doc:"signatures of the transactions that brought the height on chain"`
	Slot         uint64   `json:"slot" doc:"of the last one, finalised"`
	Time         int64    `json:"time" doc:"when this node saw it settled"`
}

// Proof is the Merkle proof that connects an accepted intent with a certified header.
type Proof struct {
	ID          intent.ID   `json:"id"`
	Height      uint64      `json:"height"`
	Leaf        Hex         `json:"leaf" doc:"data of the leaf"`
	Index       uint64      `json:"index"`
	Size        uint64      `json:"size" doc:"leaves of the tree"`
	Path        []Digest    `json:"path" doc:"RFC 6962, SHA-256"`
	OutcomeRoot Digest      `json:"outcome_root"`
	Header      Header      `json:"header"`
	HeaderBody  Hex         `json:"header_body" doc:"canonical dag-cbor"`
	Certificate Certificate `json:"certificate"`
	Epochs      []Epoch     `json:"epochs,omitempty" doc:"after a change of members: the certificates that made the changes, from the first on"`
}

// Header has the fields of a header body, and the header's digest.
type Header struct {
	Network        intent.Hash `json:"network"`
	Epoch          uint32      `json:"epoch"`
	Height         uint64      `json:"height"`
	Generation     uint32      `json:"generation"`
	Time           int64       `json:"time"`
	View           uint32      `json:"view" doc:"of its first proposal"`
	Leader         intent.Key  `json:"leader" doc:"of its first proposal"`
	VRFOutput      Digest      `json:"vrf_output"`
	VRFProof       Hex         `json:"vrf_proof"`
	Previous       Digest      `json:"previous"`
	Batch          string      `json:"batch"`
	Count          uint64      `json:"count" doc:"intents"`
	Bytes          uint64      `json:"bytes"`
	OutcomeRoot    Digest      `json:"outcome_root"`
	StateDigest    Digest      `json:"state_digest"`
	CutNumber      Decimal     `json:"cut_number"`
	CutHash        Digest      `json:"cut_hash"`
	SettlementHead Digest      `json:"settlement_head"`
	Members        []Member    `json:"members,omitempty" doc:"where they change"`
	Digest         Digest      `json:"digest" doc:"what commits sign"`
}

// Certificate has the commits of a quorum in one view.
type Certificate struct {
	View       uint32      `json:"view"`
	Signatures []Signature `json:"signatures"`
}

// Signature is one member's signature.
type Signature struct {
	Member intent.Key       `json:"member"`
	Sig    intent.Signature `json:"sig"`
}

// Epoch is a change of the members, with its certificate by the members before the change.
type Epoch struct {
	Members     []Member    `json:"members"`
	HeaderBody  Hex         `json:"header_body"`
	Certificate Certificate `json:"certificate"`
}

// Member is a node with a vote.
type Member struct {
	Name   string     `json:"name"`
	Key    intent.Key `json:"key"`
	VRF    Hex        `json:"vrf"`
	Weight uint16     `json:"weight"`
}

// Nonce is the next free nonce of a wallet's signing key.
type Nonce struct {
	Wallet intent.Key `json:"wallet"`
	Signer intent.Key `json:"signer"`
	Next   Decimal    `json:"next" doc:"the lowest free one, what is pending on this node counted; 0 where the window is full"`
	Floor  Decimal    `json:"floor" doc:"all up to it are used"`

	SignIn string `json:"sign_in,omitempty" doc:"the text of GET /api/sign-in for the signer; not for web pages"`
}

// Wallet is the state of a wallet as of the last settled height, with its pending intents.
type Wallet struct {
	Wallet   intent.Key  `json:"wallet"`
	Entries  []Entry     `json:"entries"`
	Items    []string    `json:"items" doc:"a page of them"`
	Sessions []Session   `json:"sessions"`
	Pending  []intent.ID `json:"pending" doc:"at most 200"`
	Height   uint64      `json:"height"`
	Next     string      `json:"next,omitempty" doc:"of the items"`
}

// Entry is a wallet's account of one mint.
type Entry struct {
	Mint      intent.Key `json:"mint"`
	Symbol    string     `json:"symbol"`
	Number    uint32     `json:"number"`
	Balance   Decimal    `json:"balance"`
	Requested Decimal    `json:"requested" doc:"asked for on chain"`
	Spendable Decimal    `json:"spendable"`
}

// Session is a wallet's permission for another key to act for it in one mint.
type Session struct {
	Key       intent.Key      `json:"key"`
	Mint      intent.Key      `json:"mint"`
	Symbol    string          `json:"symbol"`
	MaxVolume Decimal         `json:"max_volume"`
	Used      Decimal         `json:"used"`
	Expires   int64           `json:"expires"`
	Actions   []intent.Action `json:"actions"`
}

// Rounds is a page of heights, newest first.
type Rounds struct {
	Rounds []Round `json:"rounds"`
	Next   string  `json:"next,omitempty"`
	Incomplete
}

// Round is a decided height.
type Round struct {
	Header      Header      `json:"header"`
	Certificate Certificate `json:"certificate"`
	Outcome     Outcome     `json:"outcome"`
	Settlement  Settlement  `json:"settlement"`
	Decided     int64       `json:"decided" doc:"when this node knew"`
}

// Outcome summarises the effects of a batch.
type Outcome struct {
	Accepted int               `json:"accepted" doc:"intents"`
	Legs     int               `json:"legs" doc:"transfers that they mean"`
	Changes  int               `json:"changes" doc:"balances that change"`
	Items    int               `json:"items" doc:"items that change hands"`
	Gross    map[string]string `json:"gross" doc:"by mint: what would move one by one"`
	Net      map[string]string `json:"net" doc:"by mint: what moves"`
}

// Settlement is the progress of a height on chain.
type Settlement struct {
	State        settle.Stage `json:"state" enum:"waiting,certifying,applying,undoing,settled,dropped,passed"`
	Transactions []string     `json:"transactions"`
	Slot         uint64       `json:"slot,omitempty" doc:"finalised"`
	Time         int64        `json:"time,omitempty" doc:"when this node saw it settled"`
	Chunks       int          `json:"chunks"`
	Applied      int          `json:"applied" doc:"chunks, as last seen"`
	Milliseconds int64        `json:"milliseconds,omitempty" doc:"from the decision to the settlement, as this node saw them"`
	Error        string       `json:"error,omitempty" doc:"of this node's last attempt"`
}

// Final reports whether the settlement of the height has ended.
func (s *Settlement) Final() bool {
	return s.State == settle.StageSettled || s.State == settle.StageDropped
}

// A RoundStep is the kind of a height's event: decided, settled or undone.
type RoundStep string

// What happens to a height.
const (
	RoundDecided RoundStep = "decided"
	RoundSettled RoundStep = "settled"
	RoundUndone  RoundStep = "undone" // by the vault, which moved to another generation
)

// RoundEvent reports that a height was decided, settled or undone.
type RoundEvent struct {
	State      RoundStep `json:"state" enum:"decided,settled,undone"`
	Height     uint64    `json:"height"`
	Generation uint32    `json:"generation"`
	Round      *Round    `json:"round,omitempty" doc:"left out where it was undone"`
}

// WalletEvent reports that a height which concerns a wallet was decided, settled or undone.
type WalletEvent struct {
	Wallet  intent.Key        `json:"wallet"`
	State   RoundStep         `json:"state" enum:"decided,settled,undone"`
	Height  uint64            `json:"height"`
	Intents []StatementIntent `json:"intents" doc:"that the wallet signed, or that moved anything of its; none of an undone height"`
}

// Batch has a batch's root, and a page of the intents that it accepts.
type Batch struct {
	CID      string        `json:"cid"`
	Network  intent.Hash   `json:"network"`
	Height   uint64        `json:"height"`
	Previous *string       `json:"previous" doc:"CID of the batch before; null for the first"`
	Count    int           `json:"count" doc:"intents"`
	Bundles  []Bundle      `json:"bundles"`
	Intents  []BatchIntent `json:"intents" doc:"a page of them, in batch order"`
	Next     string        `json:"next,omitempty"`
}

// Bundle is a block of intents, some of which the batch accepts.
type Bundle struct {
	CID   string `json:"cid"`
	Taken []int  `json:"taken" doc:"places in the bundle"`
}

// BatchIntent is an intent of a batch.
type BatchIntent struct {
	ID     intent.ID  `json:"id"`
	Intent IntentJSON `json:"intent"`
}

// Item is a unique item with its owner.
type Item struct {
	Item    string      `json:"item"`
	Issuer  intent.Key  `json:"issuer"`
	Owner   intent.Key  `json:"owner"`
	OnChain bool        `json:"on_chain" doc:"whether its token lies in the vault: then the owner can withdraw it; any other item is gone if the network stops"`
	Leaving bool        `json:"leaving,omitempty" doc:"whether the owner has asked the vault for it: then it is not sold"`
	History []ItemOwner `json:"history" doc:"a page of the owners, the newest first, as far as this node has seen them"`
	Next    string      `json:"next,omitempty" doc:"of the owners"`
	Incomplete
}

// ItemOwner is an owner of an item, with the height at which it became theirs and the intent by which it did.
type ItemOwner struct {
	Height uint64      `json:"height"`
	Owner  intent.Key  `json:"owner"`
	Time   int64       `json:"time,omitempty" doc:"the header's"`
	ID     *intent.ID  `json:"id,omitempty" doc:"of the purchase or the issue; left out where this node no longer has it"`
	From   *intent.Key `json:"from,omitempty" doc:"the seller, or the issuer"`
	Mint   *intent.Key `json:"mint,omitempty" doc:"of the price"`
	Price  *Decimal    `json:"price,omitempty" doc:"left out where the item was issued"`
}

// Asks is a page of open asks, sorted by id.
type Asks struct {
	Asks []OpenAsk `json:"asks"`
	Next string    `json:"next,omitempty"`
}

// OpenAsk is an ask that waits for a buyer.
type OpenAsk struct {
	ID     intent.ID  `json:"id"`
	Intent IntentJSON `json:"intent"`
}

// Network has the content of the network file, and the network's current state.
type Network struct {
	Name       string        `json:"name"`
	Hash       intent.Hash   `json:"hash"`
	Mints      []intent.Mint `json:"mints"`
	FeeBps     uint64        `json:"fee_bps"`
	FeeOwner   intent.Key    `json:"fee_owner"`
	MaxAge     intent.MaxAge `json:"max_age" doc:"seconds"`
	Members    []Member      `json:"members" doc:"of the next height"`
	Threshold  uint32        `json:"threshold" doc:"a quorum weighs more"`
	Epoch      uint32        `json:"epoch"`
	Changes    []Change      `json:"changes,omitempty" doc:"of the members, which operators have approved and the committee has not decided"`
	Successor  *Successor    `json:"successor,omitempty" doc:"the network to which wallets should move"`
	Time       int64         `json:"time" doc:"of the founding"`
	Parameters Parameters    `json:"parameters"`
	Chain      NetworkChain  `json:"chain"`
	Bootstrap  []string      `json:"bootstrap" doc:"multiaddrs of peers to dial first, this node's among them"`
}

// Parameters are the consensus parameters; durations are milliseconds.
type Parameters struct {
	MinIntents     int    `json:"min_intents"`
	MaxIntents     int    `json:"max_intents"`
	MaxBatchBytes  int    `json:"max_batch_bytes"`
	Tick           int64  `json:"tick_ms"`
	MaxWait        int64  `json:"max_wait_ms"`
	BundleAge      int64  `json:"bundle_age_ms"`
	ViewTimeout    int64  `json:"view_timeout_ms"`
	ViewTimeoutMax int64  `json:"view_timeout_max_ms"`
	TakeoverDelay  int64  `json:"takeover_delay_ms"`
	CutMargin      uint64 `json:"cut_margin_slots"`
	MaxWallets     int    `json:"max_wallets"`
	MaxItems       int    `json:"max_items"`
}

// NetworkChain identifies a network's vault on Solana.
type NetworkChain struct {
	Cluster       intent.Hash `json:"cluster" doc:"genesis hash"`
	ProgramID     intent.Key  `json:"program_id"`
	CodeHash      intent.Hash `json:"code_hash"`
	Vault         intent.Key  `json:"vault"`
	WithdrawDelay uint64      `json:"withdraw_delay" doc:"seconds"`
	DropTime      uint64      `json:"drop_time" doc:"seconds"`
	Gap           uint64      `json:"gap" doc:"slots that the vault stays free after a height"`
}

// Peers lists the nodes that this one is connected to, and the reasons why there are not more.
type Peers struct {
	ID        string      `json:"id" doc:"this node's"`
	Addresses []string    `json:"addresses" doc:"this node's, as told to others"`
	Peers     []Peer      `json:"peers" doc:"with a direct connection"`
	Bootstrap []Bootstrap `json:"bootstrap"`
	Limits    PeerLimits  `json:"limits"`
	Next      string      `json:"next,omitempty"`

	Versions     Versions           `json:"versions" doc:"of the node protocol that this node speaks"`
	Incompatible []IncompatiblePeer `json:"incompatible,omitempty" doc:"nodes of this network that are refused because they share no version with this one"`
	Reachability Reachability       `json:"reachability"`
}

// Versions is a range of versions of the node protocol.
type Versions struct {
	Min uint32 `json:"min"`
	Max uint32 `json:"max"`
}

// IncompatiblePeer is a node that shares no version of the node protocol with this one.
type IncompatiblePeer struct {
	ID       string   `json:"id"`
	Agent    string   `json:"agent"`
	Versions Versions `json:"versions" doc:"that it speaks"`
	Since    int64    `json:"since" doc:"unix seconds of the first refusal"`
	Member   string   `json:"member,omitempty" doc:"name, of a member"`
}

// Reachability is how others can connect to this node, as they found out.
type Reachability struct {
	State     string   `json:"state" enum:"local,unknown,direct,relayed,none" doc:"local: not on the internet; relayed: only through other nodes, whose connections carry no gossip; none: not at all"`
	Confirmed []string `json:"confirmed,omitempty" doc:"addresses that peers could dial"`
	Refuted   []string `json:"refuted,omitempty" doc:"addresses that peers could not dial"`
	Untested  []string `json:"untested,omitempty" doc:"public addresses that no peer has tried yet"`
	Relayed   []string `json:"relayed,omitempty" doc:"addresses through relays"`
	Mapped    []string `json:"mapped,omitempty" doc:"addresses whose ports the router forwards to this node"`

	RelayedPeers []string `json:"relayed_peers,omitempty" doc:"ids of peers that are connected through relays only; they are not among peers"`
	Punched      uint64   `json:"hole_punches" doc:"relayed connections that became direct since the start"`
	Unpunched    uint64   `json:"hole_punches_failed" doc:"relayed connections that did not become direct"`
}

// PeerLimits are the limits on inbound connections, and how many were refused because of them.
type PeerLimits struct {
	Connections     int               `json:"connections" doc:"above which connections of peers that are not members are trimmed"`
	ConnsPerAddress int               `json:"conns_per_address" doc:"from one IPv4 address or IPv6 /64; members have places of their own beside these"`
	Refused         map[string]uint64 `json:"refused" doc:"inbound connections refused since the start, by reason: address, rate, full, banned"`
}

// Peer is a connected node.
type Peer struct {
	ID      string  `json:"id"`
	Address string  `json:"address"`
	Inbound bool    `json:"inbound"`
	Agent   string  `json:"agent"`
	Version uint32  `json:"version" doc:"of the node protocol that both use; 0: no node of this network"`
	Latency float64 `json:"latency_ms,omitempty" doc:"left out until measured"`
	Score   float64 `json:"score" doc:"below -1000 it is not listened to"`
	Since   int64   `json:"since"`
	Member  string  `json:"member,omitempty" doc:"name, of a member"`

	Versions *Versions `json:"versions,omitempty" doc:"of the node protocol that the peer speaks; left out where version is 0"`
}

// Bootstrap is the result of dialling a bootstrap address.
type Bootstrap struct {
	Address   string `json:"address"`
	Connected bool   `json:"connected"`
	Attempts  int    `json:"attempts"`
	Last      int64  `json:"last,omitempty"`
	Error     string `json:"error,omitempty"`
}

// PeerEvent reports that a peer connected or disconnected.
type PeerEvent struct {
	ID     string `json:"id"`
	State  string `json:"state" enum:"connected,ready,incompatible,banned,disconnected"`
	Detail string `json:"detail,omitempty"`
	Peers  int    `json:"peers" doc:"connected now"`
}

// A Voting is the node's role in the committee's votes.
type Voting string

// What a node does with its vote.
const (
	VotingVotes    Voting = "voting"
	VotingSilent   Voting = "silent"   // a member that does not vote
	VotingObserver Voting = "observer" // it has no vote
)

// A Phase is how far the committee is with a height, as the node sees it, by the name that package agreement gives it.
type Phase string

// Status is a summary of the node.
type Status struct {
	Version     string        `json:"version"`
	Network     string        `json:"network"`
	NetworkHash intent.Hash   `json:"network_hash"`
	Member      string        `json:"member,omitempty" doc:"name of the member that this node is"`
	Voting      Voting        `json:"voting" enum:"voting,silent,observer"`
	Height      uint64        `json:"height" doc:"the last decided; provisional while the chain's is less"`
	Deciding    uint64        `json:"deciding" doc:"the height that is being decided, or waits to be settled"`
	Epoch       uint32        `json:"epoch"`
	Generation  uint32        `json:"generation"`
	View        uint32        `json:"view"`
	Leader      string        `json:"leader" doc:"key of the view's leader; empty while there is none"`
	LeaderName  string        `json:"leader_name,omitempty"`
	Phase       Phase         `json:"phase,omitempty"`
	Pool        int           `json:"pool" doc:"intents"`
	Peers       int           `json:"peers"`
	Synced      bool          `json:"synced"`
	Quorum      bool          `json:"quorum" doc:"this node, if it is a member, and the members that it is connected to are a quorum"`
	Why         string        `json:"why,omitempty" doc:"it is not synced or does not vote"`
	Changes     []Change      `json:"changes,omitempty" doc:"of the members, which operators have approved and the committee has not decided"`
	Successor   *Successor    `json:"successor,omitempty" doc:"the network to which wallets should move"`
	Chain       StatusChain   `json:"chain"`
	History     StatusHistory `json:"history"`

	Settling *StatusSettling `json:"settling,omitempty" doc:"of a member that submits settlements: what that costs and earns"`

	StateDigest Digest `json:"state_digest" doc:"of the last settled height"`
	Started     int64  `json:"started"`
	Time        int64  `json:"time" doc:"this node's clock"`
}

// StatusHistory has the settled heights that the node keeps, and the disk that they take.
type StatusHistory struct {
	First   uint64  `json:"first" doc:"the height from which on all are kept; older ones are at archives"`
	Archive bool    `json:"archive" doc:"it keeps all heights, for others too"`
	Used    Decimal `json:"used" doc:"bytes of the data directory"`
	Bound   Decimal `json:"bound" doc:"bytes above which the oldest heights are deleted; 0: none"`
	Limits  string  `json:"limits" doc:"the operator's bounds, for people; all where there is none"`

	Snapshot       string `json:"snapshot,omitempty" doc:"the CID of an archive's newest snapshot on IPFS, for paradox snapshot import"`
	SnapshotHeight uint64 `json:"snapshot_height,omitempty" doc:"the height of that snapshot"`
}

// StatusSettling has a member's costs and earnings from landing settlements, since the node first read its fee payer's balance.
type StatusSettling struct {
	Payer    intent.Key `json:"payer" doc:"the fee payer, which the network pays for landing settlements"`
	Lamports Decimal    `json:"lamports" doc:"what it has"`
	Since    int64      `json:"since" doc:"unix seconds"`
	Heights  uint64     `json:"heights" doc:"settled since then, by any member"`
	Spent    Decimal    `json:"spent" doc:"lamports"`
	Lasts    int64      `json:"lasts,omitempty" doc:"seconds for which the lamports are enough at that pace; left out until it is known"`
	Earned   []Earning  `json:"earned" doc:"by mint; empty where the network pays nothing for settling"`
}

// An Earning is a member's income in one mint.
type Earning struct {
	Mint     intent.Key `json:"mint"`
	Symbol   string     `json:"symbol"`
	Decimals uint8      `json:"decimals"`
	Amount   Sum        `json:"amount"`
}

// StatusChain is the node's view of the vault.
type StatusChain struct {
	Height uint64  `json:"height" doc:"the last settled"`
	Slot   uint64  `json:"slot" doc:"finalised"`
	Time   int64   `json:"time" doc:"of the slot; 0 before the first look"`
	Events Decimal `json:"events"`
}

// Stats has a node's counters since its start, and its sizes.
type Stats struct {
	Pool    PoolStats          `json:"pool"`
	Traffic Traffic            `json:"traffic"`
	Disk    Disk               `json:"disk"`
	Totals  map[string]float64 `json:"totals" doc:"the node's own counters, by their names in /metrics"`
}

// PoolStats has the numbers of the pool's intents.
type PoolStats struct {
	Intents int   `json:"intents"`
	Free    int   `json:"free" doc:"not taken by a height that waits to be settled"`
	Asks    int   `json:"asks" doc:"of them, resting"`
	Bytes   int64 `json:"bytes"`
	Oldest  int64 `json:"oldest,omitempty" doc:"when the oldest that waits came"`
}

// Traffic has the bytes that were sent and received over libp2p and bitswap.
type Traffic struct {
	BytesIn    Decimal `json:"bytes_in"`
	BytesOut   Decimal `json:"bytes_out"`
	BlocksIn   Decimal `json:"blocks_in"`
	BlocksOut  Decimal `json:"blocks_out"`
	Duplicates Decimal `json:"blocks_duplicate"`
}

// Disk has the space that the node uses, and the free space.
type Disk struct {
	Used Decimal `json:"used"`
	Free Decimal `json:"free"`
}

// A HealthState is the state of a node's health, or of a part of it.
type HealthState string

// The states of health, from good to bad.
const (
	Healthy   HealthState = "healthy"
	Degraded  HealthState = "degraded"
	Unhealthy HealthState = "unhealthy"
)

// Health is the result of a node's checks of itself.
type Health struct {
	Status HealthState `json:"status" enum:"healthy,degraded,unhealthy"`
	Checks []Check     `json:"checks"`
}

// Check is the result of one check.
type Check struct {
	Name   string      `json:"name"`
	Status HealthState `json:"status" enum:"healthy,degraded,unhealthy"`
	Detail string      `json:"detail,omitempty"`
	Remedy string      `json:"remedy,omitempty" doc:"what to do"`
}

// NewHealth returns the health with these checks. Its state is that of the worst one.
func NewHealth(checks ...Check) *Health {
	h := &Health{Status: Healthy, Checks: checks}
	for _, c := range checks {
		if c.Status == Unhealthy || (c.Status == Degraded && h.Status == Healthy) {
			h.Status = c.Status
		}
	}
	return h
}

// Live is the answer of a running process.
type Live struct {
	Status string `json:"status" enum:"ok"`
}
