operations:
  getActivity:
    summary: What netting saved, in total and over the last heights
  listAsks:
    summary: Open asks. With several filters a page can be short or empty; the list ends where next is left out
    parameters:
      issuer: key of the items' issuer
      mint: key of the mint of the price
      from: key of the wallet that sells
      order: id by default; price puts the lowest price per unit first, and needs item and mint
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  getBatch:
    summary: "A batch: its root and a page of its intents, or its blocks"
    parameters:
      cid: of the batch's root block
      format: car for the blocks themselves, bundles included
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  streamEvents:
    summary: What happens, as server-sent events
    description: "Events: round and settled (RoundEvent), pool (PoolStats), peer (PeerEvent), health (Health). With wallet, only wallet (WalletEvent): each decided, settled or undone height that has an intent of the wallet's or pays it. A client that is slow loses some."
    parameters:
      wallet: "key of a wallet: only what concerns it"
  getEvidence:
    summary: Members that contradicted themselves, with proof
  submitIntents:
    summary: Submit signed intents
    description: The status is 202 if at least one intent is accepted or known, otherwise that of the first error. The results are in the order of the intents.
  getIntent:
    summary: What became of an intent
    parameters:
      id: CID of the signed text
      members: "true: ask the members whether they have the intent while it is pending, which takes up to a second"
  followIntent:
    summary: Follow an intent to its end, as server-sent events
    description: "Events: status (IntentStatus, with members), at once and after each change. The stream ends when the intent is settled or dropped. A client that connects again gets the newest status first."
    parameters:
      id: CID of the signed text
  getItemOf:
    summary: An item and its owner, by issuer and name
    parameters:
      issuer: the issuer's key
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  getItem:
    summary: An item, its owner, and who sold it to whom for how much
    parameters:
      item: issuer key and name; the slash between them as %2F
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  approveChange:
    summary: Hand in a member's operator's approval of a change of the members
    description: The approval is signed by the member's key, so anyone may hand it in; `paradox network admit` and `remove` make it.
  getNetwork:
    summary: The network
  collect:
    summary: Free blocks that nothing pins
  dial:
    summary: Connect to a peer
  setHistory:
    summary: Change how much history is kept, until the next start. What exceeds the bounds is deleted soon
  setLogLevel:
    summary: Change what is logged, until the next start
  signOut:
    summary: End the token
  listPeers:
    summary: Connected peers, and what became of bootstrap addresses
    parameters:
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  listRounds:
    summary: Heights, the newest first
    parameters:
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  getRound:
    summary: A decided height
    parameters:
      height: from 1
  getPicture:
    summary: "A drawing of a height: gross flows beside what netting left to pay"
    parameters:
      height: from 1
      mint: key of a mint of the network; the first of the network file if left out
      narrow: "for a narrow screen: the two halves below each other"
  getProof:
    summary: Proof that a height took an intent
    parameters:
      height: from 1
      id: CID of the signed text
  getStatement:
    summary: "A wallet's statement of a settled height: opening, in, out, closing"
    parameters:
      height: from 1
      key: the wallet's key
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  createSessionKey:
    summary: Submit signed session intents
    description: The status is 202 if at least one intent is accepted or known, otherwise that of the first error. The results are in the order of the intents.
  getSignIn:
    summary: A text to sign in with
    parameters:
      key: the operator's wallet
      scheme: of the address of the page that asks, which wallets compare; http by default
  signIn:
    summary: "Sign in: a signed text, once, for a token"
  getStats:
    summary: The node's numbers
  getStatus:
    summary: The node at a glance
  nameSuccessor:
    summary: Hand in a member's operator's statement on the network that succeeds this one
    description: The statement is signed by the member's key, so anyone may hand it in; `paradox network successor` makes it.
  getNonce:
    summary: What nonce a signing key may use next
    parameters:
      wallet: the wallet's key
      signer: the session key that will sign; the wallet itself by default
  draftVaultTransaction:
    summary: Build the next transaction of a deposit or withdrawal, or one that opens an entry for any wallet, for the wallet that pays to sign
    parameters:
      extended: add a deposit's owner check, a hook's accounts, a memo or a closing's top-up
  listVaultEvents:
    summary: All finalised events of the vault, the oldest first
    parameters:
      limit: how many; 50 by default, and more than 200 counts as 200
      after: "the number of an event: those behind it; the next of the page before is one"
  sendVaultTransaction:
    summary: Pass a signed transaction with the vault on to the chain
  getVaultTransaction:
    summary: How far a transaction has come
    parameters:
      signature: of the transaction
  getVaultWallet:
    summary: What a wallet has outside the vault, and how far its withdrawals are
    parameters:
      key: the wallet's key
  getVaultItems:
    summary: The items that a wallet can deposit, and those that it has in the vault
    parameters:
      key: the wallet's key
  getWallet:
    summary: Entries, items and sessions of a wallet
    parameters:
      key: the wallet's key
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  getHistory:
    summary: Everything that moved a wallet's money or items, and its vault events, the newest first
    parameters:
      key: the wallet's key
      format: csv for a spreadsheet; the header Link has the next page
      all: "with csv: all pages in one file"
      direction: "in: what the wallet got; out: what it paid"
      kind: of an intent or an event, such as pay, buy, deposit, withdraw
      mint: key of the mint
      with: key of the wallet that pays or is paid
      memo: the whole memo, such as the reference of a payment request
      since: unix seconds
      until: unix seconds; what happened then is left out
      limit: how many; 50 by default, and more than 200 counts as 200
      after: the next of the page before
  health:
    summary: What is well, what is not, and what to do
    description: "503 where it is unhealthy, with the same body."
  live:
    summary: The process is alive
  ready:
    summary: The node takes intents now
schemas:
  Acceptance:
    batch: CID of the batch's root block
    time: the header's
    view: of the certificate
  Activity:
    changes: balance changes that settled them
    height: the last one
    heights: the last 60 that were settled, the oldest first
    legs: transfers that they mean
    since: the first height that is counted
  ActivityPoint:
    decided_ms: how long its intents waited at this node for the decision, on average
    final_ms: from the decision to the settlement, finalised
    gross: by mint
    net: by mint
    time: the header's
  Approved:
    changes: all that wait
  Batch:
    count: intents
    intents: a page of them, in batch order
    previous: CID of the batch before; null for the first
  Bundle:
    taken: places in the bundle
  Change:
    approved: names of the members whose operators have approved it
    epoch: whose members it changes; it lapses with the epoch
    expires: when the first of the approvals lapses
    member: the member that joins or leaves
    own: this node's operator has approved it
    threshold: a quorum weighs more
    weight: of those
  Check:
    remedy: what to do
  Collected:
    kept: blocks
    removed: blocks
  Entry:
    requested: asked for on chain
  Evidence:
    proof: "both votes as they travel, dag-cbor: anybody can verify them"
    votes: the two
  Gap:
    first: the first height that is missing
    last: the last height that is missing
  Happening:
    amount: of the event; of an intent, what the payee gets. A request of 18446744073709551615 is one of everything, which comes before the entry is closed
    balance: "the wallet's, of that mint: of an intent after its height, all of whose intents take effect at once; of an event when the height that counted it opened"
    counterparty: "of an intent: the wallet that is paid, or that pays; of delegate: the key that may act"
    direction: "out: the wallet pays, or withdraws; in: it is paid or deposits, or an item is made for it; none: it moves nothing of the wallet's"
    due: "of an event that is final on chain and that no settled height has counted: the first height that can. It begins when the network has an intent to settle, and intents can spend a deposit in it"
    entry: of the event
    event: "close: the entry is gone, and its rent went back to who paid it; landing: the height paid the wallet for landing the chunks of the one before"
    fee: of an intent that the wallet pays, on top of the amount
    height: that took the intent, or counted the event
    item: "of an intent: the item, or the mint of fungible goods, that is offered, sold or made; of an event: the item that goes into the vault or out of it"
    leg: "of a sale of fungible goods, which has two entries with one id: money has the price, with the goods as item and quantity; goods has their mint and amount, in the other direction"
    memo: of an intent
    mint: of the event, or of the payment
    number: of the event
    quantity: of fungible goods
    state: "accepted: decided, and revocable until it is settled"
    time: "of an intent: the header's, or when this node had it; of an event: that of the height that counted it, and before that the chain's, estimated from the slot"
    waits: "of a pending intent that a height has passed over: the reason"
  Header:
    count: intents
    digest: what commits sign
    leader: of its first proposal
    members: where they change
    view: of its first proposal
  History:
    archives: "with missing: HTTP APIs of peers that claim to keep them"
    first: "with missing: the height from which on the list is complete"
    missing: heights that this node lacks and that may belong to the list
    notice: "with missing: the same for people"
    unsettled: "on the first page: what the wallet signed and no height has settled, at most 200, and what the decided height pays it"
  HistoryLimits:
    size: of the data directory, such as 2GiB
  Holders:
    answered: members that answered, this node included
    held: members that have it
    members: all
  IncompatiblePeer:
    member: name, of a member
    since: unix seconds of the first refusal
    versions: that it speaks
  Intent:
    amount: base units
    ask: id of the ask that is bought
    created: unix seconds
    expires: unix seconds
    fee: base units; left out where zero
    from: the wallet whose funds or items move
    item: "<issuer key>/<name>, or a mint"
    max_volume: a session's limit, base units
    mint: a mint of the network
    network: name and base58 hash of the network
    nonce: unique per wallet and signing key
    quantity: base units of a fungible ask
    sig: base58, or standard padded base64, of the Ed25519 signature over what v says
    signer: the session key that signs; left out where from signs
    to: payee, only buyer, session key or first owner
    v: "what the signature covers: 1 (or left out) the text, 3 Solana's off-chain message around it"
  IntentStatus:
    accepted: revocable until settled
    pending: why it waits
    progress: how far it has come, and what it waits for
    received: when this node had it; left out where it came with a batch
  Item:
    archives: "with missing: HTTP APIs of peers that claim to keep them"
    first: "with missing: the height from which on the list is complete"
    history: a page of the owners, the newest first, as far as this node has seen them
    leaving: "whether the owner has asked the vault for it: then it is not sold"
    missing: heights that this node lacks and that may belong to the list
    next: of the owners
    notice: "with missing: the same for people"
    on_chain: "whether its token lies in the vault: then the owner can withdraw it; any other item is gone if the network stops"
  ItemOwner:
    from: the seller, or the issuer
    id: of the purchase or the issue; left out where this node no longer has it
    mint: of the price
    price: left out where the item was issued
    time: the header's
  LogLevel:
    level: the least severe that is logged
  Network:
    bootstrap: multiaddrs of peers to dial first, this node's among them
    changes: of the members, which operators have approved and the committee has not decided
    max_age: seconds
    members: of the next height
    successor: the network to which wallets should move
    threshold: a quorum weighs more
    time: of the founding
  NetworkChain:
    cluster: genesis hash
    drop_time: seconds
    gap: slots that the vault stays free after a height
    withdraw_delay: seconds
  Nonce:
    floor: all up to it are used
    next: the lowest free one, what is pending on this node counted; 0 where the window is full
    sign_in: the text of GET /api/sign-in for the signer; not for web pages
    taken: "one digit per nonce from next on: 1 if it is used or pending, else 0; those beyond it are free"
  Outcome:
    accepted: intents
    changes: balances that change
    gross: "by mint: what would move one by one"
    items: items that change hands
    legs: transfers that they mean
    net: "by mint: what moves"
  Peer:
    latency_ms: left out until measured
    member: name, of a member
    score: below -1000 it is not listened to
    version: "of the node protocol that both use; 0: no node of this network"
    versions: of the node protocol that the peer speaks; left out where version is 0
  PeerAddress:
    address: a multiaddr that ends in /p2p/ID
  PeerEvent:
    peers: connected now
  PeerLimits:
    connections: above which connections of peers that are not members are trimmed
    conns_per_address: from one IPv4 address or IPv6 /64; members have places of their own beside these
    refused: "inbound connections refused since the start, by reason: address, rate, full, banned"
  Peers:
    addresses: this node's, as told to others
    id: this node's
    incompatible: nodes of this network that are refused because they share no version with this one
    peers: with a direct connection
    versions: of the node protocol that this node speaks
  PoolStats:
    asks: of them, resting
    free: not taken by a height that waits to be settled
    oldest: when the oldest that waits came
  Problem:
    archives: "with first: HTTP APIs of peers that claim to keep all heights"
    code: stable
    field: the parameter or field at fault
    first: "with the code pruned, and with not_found for an intent if the node lacks old heights: the first height that it keeps"
    missing: "with first: the heights that the node lacks"
    remedy: what to do
    type: "about:blank: title and code say it all"
  Progress:
    applied: of them, as last seen
    chunks: chunks of its height's settlement
    expires: when it is dropped if no height has taken it
    funds: of an intent that waits for them, or of the one that it waits behind
    height: that has the intent; of one that is held, the next that can take it
    members: with members=true, while it is pending; left out where the node asks for too many intents already
    next: what it waits for; left out at the end
    step: the last one that is done
  Proof:
    epochs: "after a change of members: the certificates that made the changes, from the first on"
    header_body: canonical dag-cbor
    leaf: data of the leaf
    path: RFC 6962, SHA-256
    size: leaves of the tree
  Reachability:
    confirmed: addresses that peers could dial
    hole_punches: relayed connections that became direct since the start
    hole_punches_failed: relayed connections that did not become direct
    mapped: addresses whose ports the router forwards to this node
    refuted: addresses that peers could not dial
    relayed: addresses through relays
    relayed_peers: ids of peers that are connected through relays only; they are not among peers
    state: "local: not on the internet; relayed: only through other nodes, whose connections carry no gossip; none: not at all"
    untested: public addresses that no peer has tried yet
  Result:
    closing: "with no_entry: the wallet has an entry, and is closing it. It can cancel that, or open another one afterwards"
    code: why it is refused
    detail: the same for people, and what would be right
    field: the field at fault
    id: CID of the signed text; null where no text can be rendered
    pending: of an intent that is taken and cannot be settled with what the wallet has now
    remedy: what to do, where the payer can
    state: of an intent that is taken or known
  Round:
    decided: when this node knew
  RoundEvent:
    round: left out where it was undone
  Rounds:
    archives: "with missing: HTTP APIs of peers that claim to keep them"
    first: "with missing: the height from which on the list is complete"
    missing: heights that this node lacks and that may belong to the list
    notice: "with missing: the same for people"
  Saving:
    gross: what would have moved one by one
    net: what moved
  Settlement:
    applied: chunks, as last seen
    error: of this node's last attempt
    milliseconds: from the decision to the settlement, as this node saw them
    slot: finalised
    time: when this node saw it settled
  Shortfall:
    needs: the fee included
  SignIn:
    sig: base58 of the Ed25519 signature over the text
    text: as it was handed out
  SignInInput:
    domain: the host that was asked
    nonce: for one use
  SignInText:
    input: "for a wallet with solana:signIn, which makes the same text of it"
    text: Sign-In with Solana; for one use, by this key, at this host
  SignedIn:
    token: "for Authorization: Bearer"
  Stated:
    members: names of those whose operators have made the same statement
    threshold: a quorum weighs more, and announces the successor
    weight: of those
  Statement:
    balances: one a mint of which the wallet has an entry, in the order of the network file
    batch: CID of the batch's root block
    gained: items that the wallet did not have before
    given: items that the wallet no longer has
    intents: a page of those that the wallet signed, or that moved anything of its, in batch order
    next: of the intents
    time: the header's
  StatementIntent:
    amount: what the payee gets
    counterparty: who is paid, or pays
    direction: "out: the wallet pays; in: it is paid, or an item is made for it; fee: it gets the fee alone; none: it signed what moves nothing by itself"
    fee: on top, by the payer to the network's fee account
    item: delivered against the payment, offered, or made; the mint of fungible goods
    quantity: of fungible goods
  StatementLine:
    before: the closing of the height before
    delta: "in - out: what netting left, and the chain has moved"
    deposited: in the vault, since the cut of the height before
    in: "gross: all that the batch's intents paid to the wallet"
    landing: "where the network pays for settling: what the wallet earned for landing the height before, which in counts; less than 0 for the owner of the fees, which pays it, and out counts it"
    out: "gross: all that they paid from it, fees included"
    withdrawn: from the vault, since the cut of the height before
  Stats:
    totals: the node's own counters, by their names in /metrics
  Status:
    changes: of the members, which operators have approved and the committee has not decided
    deciding: the height that is being decided, or waits to be settled
    height: the last decided; provisional while the chain's is less
    leader: key of the view's leader; empty while there is none
    member: name of the member that this node is
    pool: intents
    quorum: this node, if it is a member, and the members that it is connected to are a quorum
    settling: "of a member that submits settlements: what that costs and earns"
    state_digest: of the last settled height
    successor: the network to which wallets should move
    time: this node's clock
    why: it is not synced or does not vote
  StatusChain:
    height: the last settled
    slot: finalised
    time: of the slot; 0 before the first look
  StatusHistory:
    archive: it keeps all heights, for others too
    bound: "bytes above which the oldest heights are deleted; 0: none"
    first: the height from which on all are kept; older ones are at archives
    limits: the operator's bounds, for people; all where there is none
    snapshot: the CID of an archive's newest snapshot on IPFS, for paradox snapshot import
    snapshot_height: the height of that snapshot
    used: bytes of the data directory
  StatusSettling:
    earned: by mint; empty where the network pays nothing for settling
    heights: settled since then, by any member
    lamports: what it has
    lasts: seconds for which the lamports are enough at that pace; left out until it is known
    payer: the fee payer, which the network pays for landing settlements
    since: unix seconds
    spent: lamports
  Successor:
    hash: of its network file
    since: unix seconds from which wallets should move
    statements: "what they have signed, dag-cbor: anybody can verify them"
    url: where its network file is served; check that it has the hash
    weight: of the members whose operators have signed it
  Transactions:
    slot: of the last one, finalised
    time: when this node saw it settled
    transactions: signatures of the transactions that brought the height on chain
  VaultDraft:
    cost: "the most that it costs the wallet, in lamports: fee and rent"
    entry: the wallet's entry in the vault
    move: "what the transaction does. open, where a deposit was asked for: the wallet has no entry yet; ask again once the transaction is finalised"
    transaction: base64, with zeros instead of the signature
  VaultEntry:
    closing: "the wallet has requested 18446744073709551615 base units: the entry can neither pay nor be paid until it is closed, or the request is cancelled"
    holds: base units; what the network has moved counts once it is settled
    number: "0 gathers the fees, and is never closed"
    payer: paid the rent of the entry, and gets it back when the entry is closed
    ready: it can be closed now
    rent: in lamports
  VaultEvent:
    event: the bytes that are hashed, as docs/spec/events.md defines them
    number: from 1, without a gap
    slot: finalised
    transactions: signatures of those that made it; the last one completed it
  VaultEvents:
    next: "where there are more: the number of the last event of this page"
  VaultFunds:
    entry: the wallet's in the vault
    tokens: outside the vault
    withdrawal: where one is requested
  VaultItem:
    in_vault: "false: it is in the wallet's token account, and can be deposited"
    item: its name in intents, by which it can be sold once it is in the vault
    name: from its metadata; anyone can give any name to a token
    withdrawal: where one is requested; its amount is 1
  VaultItems:
    items: at most 100, sorted by mint; of a wallet with thousands of token accounts, only those in the vault
  VaultMove:
    amount: base units, of deposit and request; a request replaces the one before
    item: "the mint is that of an item, a token of supply one, which is moved whole: without an amount, and without an entry"
    mint: a mint of the network, or that of an item
    move: open opens an entry, without which a wallet cannot be paid; request asks for a withdrawal, cancel takes that back, withdraw takes what can be taken; close closes the empty entry of a wallet that has requested 18446744073709551615 base units, and its rent goes back to who paid it
    owner: "whose entry open opens: any wallet; without it, the wallet's own"
    wallet: signs the transaction and pays for it
  VaultSent:
    detail: why it failed
    state: unseen may still arrive, for about a minute after it was built
  VaultSigned:
    transaction: base64
  VaultWallet:
    lamports: SOL for fees and rent, in lamports
    mints: in the order of the network file
  Vote:
    digest: "of the header; of a round change: of its lock, zeros without one"
  Wallet:
    items: a page of them
    next: of the items
    pending: at most 200
  WalletEvent:
    intents: that the wallet signed, or that moved anything of its; none of an undone height
  Why:
    blocked_by: "of an intent that is uncovered: the earlier one of the same wallet that it waits behind; a cancel with that one's nonce frees the others"
  Withdrawal:
    amount: that can be taken
    now: the cluster's time when the node looked
    ready: it can be taken now
    time: from which it can be taken even if the network does nothing
