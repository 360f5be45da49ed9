# The words of the OpenAPI document, and so of docs/api.md. Run `go test ./node/api -update` after a change.
parameters: # by name, unless an operation describes its own
  after: The `next` of the previous page.
  height: The height, counted from 1.
  id: The intent's id, which is the CID of its signed text.
  key: The wallet's key.
  known_epochs: The number of changes of members that the client has verified. Proofs leave those out, so put them back before you verify or keep one.
  limit: The page size, 50 by default and at most 200.
  wait: With `confirmed`, a network with a window holds the answer for up to 5 seconds, until each intent is confirmed, accepted or has ended. Ask again if one is not.
  webhook-id: The id of the call, which a repetition keeps. Each part of a large message has its own.
  webhook-signature: The signature over the id, the time and the body, as Standard Webhooks defines it.
  webhook-timestamp: The time of this attempt, in unix seconds.
operations:
  submitIntents: &submit
    summary: Submit signed intents
    description: The status is 202 if at least one intent is admitted to the pool or known, and otherwise that of the first refusal. The results are in the order of the intents. The content type can have the parameter `wishes`, with one name per intent and dots between them; see `foreign` of Result. A payment whose name ends with `!` is refused, as `equivocation` with the field `wishes`, if the node recently admitted an equal payment with that name under another nonce. To pay all the same, append the tag that follows `!` in the detail.
  createSessionKey:
    <<: *submit
    summary: Submit signed session intents
  getIntent:
    summary: Get the status of an intent
    parameters:
      members: If true, the node asks the members whether they have the pending intent, which takes up to a second.
  followIntent:
    summary: Follow an intent with server-sent events
    description: The stream sends a `status` event (IntentStatus, with members) on connecting and after each change. It ends when the intent is settled or dropped.
  getStatuses:
    summary: Get the statuses of many intents
    description: Each entry is what `GET /api/intents/{id}` returns, but the parts that the intents of a height or slice have in common are sent only once. Every 100 ids, or part of 100, count as one request against the rate limit. The node ends an answer early if it reaches 2 MiB or takes too much work. The answer always has at least one entry, so ask again for the remaining ids.
  getNonce:
    summary: Get the next nonce of a signing key
    parameters:
      wallet: The wallet's key.
      signer: The session key that will sign. The default is the wallet itself.
  getWallet:
    summary: Get a wallet's entries, items and sessions
  getHistory:
    summary: List a wallet's intents and vault events, newest first
    description: The order is that of the vault's events, so `history` grows only at its top, and a reader can poll it down to the newest entry that it has. A deposit can therefore be listed below a height that does not count it yet. While the node lacks a settled height, the answer has the header `Paradox-Behind` with the value `true`. Its entries are right, but a missing one proves nothing, so ask another node.
    parameters:
      format: Use `csv` for a spreadsheet. The Link header then has the next page.
      all: With `csv`, returns all pages in one file.
      direction: Use `in` for what the wallet received and `out` for what it paid.
      kind: The kind of intent or event, such as pay, buy, deposit or withdraw.
      mint: The mint's key.
      with: The key of the wallet that pays or is paid.
      memo: The whole memo, such as the reference of a payment request.
      since: The earliest time, in unix seconds.
      until: The first time that is excluded, in unix seconds.
      v: The highest `v` of intents that your client reads, which is 7 today. Always send it. Without it, or below 6, a JSON request with `kind=pay`, `direction=in` and no memo leaves out the payments that have shares.
  draftVaultTransaction:
    summary: Build the next transaction of a deposit or withdrawal, or one that opens an entry, for the paying wallet to sign
    parameters:
      extended: If true, the draft includes a deposit's owner check, a transfer hook's accounts, a required memo or a closing's top-up.
      max_priority_fee: Estimate the compute limit, and a priority fee of at most this many lamports. With 0, both are left to the wallet.
      expired: How many drafts of this move were sent and have expired. Each doubles the price.
      wrap: If true, a move of wrapped SOL takes or pays plain SOL.
      fee_payer: A sponsor that pays the fee and the rent instead of the wallet, and signs after it. It implies `extended`.
  listVaultEvents:
    summary: List the vault's finalised events, oldest first
    parameters:
      after: The number of the event after which the page begins, such as the `next` of the previous page.
  sendVaultTransaction:
    summary: Relay a signed vault transaction to the chain
    description: A transaction that lacks only its sponsor's signature is not sent. The answer then has the wallet's signature, whose state shows whether the sponsor sent it before it expired.
  getVaultTransaction:
    summary: Get the state of a vault transaction
    parameters:
      signature: The transaction's signature.
  getVaultWallet:
    summary: Get a wallet's funds outside the vault and the progress of its withdrawals
    description: A node that is not synced can lack the mints that amendments have added, so it also searches the 16 largest purses of other mints for the wallet's entries.
    parameters:
      mint: The address of a mint that the node's rules may lack. The answer includes it if the wallet has an entry in it.
  getVaultItems:
    summary: List the items that a wallet can deposit or has in the vault
  getFaucet:
    summary: Get what the test network's faucet gives
    description: A node without the setting `api.faucet` answers 404.
  askFaucet:
    summary: Ask the test network's faucet for SOL and tokens
    description: They go to the wallet on Solana, except the token that `deposit` names. The node passes on the faucet's refusals, whose codes are `too_soon` (this wallet has had its gift), `address` (this IP address has had its gifts), `busy`, `chain`, `funds` (the faucet has no SOL left) and `unclear` (something was sent, and its result is not known). A node without the setting `api.faucet` answers 404.
  listCatalogues:
    summary: List the studios' catalogues that this node shows
    description: They are in the operator's order, one per issuer. Only this node vouches that a domain has served its catalogue.
  getCards:
    summary: Get the names and pictures of items
    description: The items need not exist. The texts are the studio's, so show them as plain text, beside the domain and the item's own name.
    parameters:
      item: An item, as ISSUER/NAME. Repeat the parameter for up to 50.
  getCatalogueFile:
    summary: Get a picture, card or index of a current catalogue
    description: The file can be cached for a day. These requests have a rate limit of their own.
    parameters:
      cid: The file's CID.
  listAsks:
    summary: List open asks
    description: A page can be short or empty. The list ends when `next` is absent.
    parameters:
      item: The item, or the mint of fungible goods.
      issuer: The key of the items' issuer.
      mint: The key of the mint that the price is in.
      from: The seller's key.
      name: A part of the item's name, in upper or lower case.
      goods: Only asks for `items`, or only those for `tokens`.
      order: The default is `id`. `price` puts the lowest price per unit first, and `price_desc` the highest. Both require `item` and `mint`, or `goods`, with which the asks are grouped by their mints.
      show: Use `buyable` for the asks that can be bought now, and `all` to add every `unbuyable` one. The default is `buyable`, except that a list with `from` has all asks that can still sell.
  getItem:
    summary: Get an item, its owner and its sales
    parameters:
      item: The issuer's key and the name, with the slash between them written as %2F.
  getItemOf:
    summary: Get an item by its issuer and name
    parameters:
      issuer: The issuer's key.
      name: The item's name.
  listRounds:
    summary: List decided heights, newest first
  getRound:
    summary: Get a decided height
  getProof:
    summary: Get the proof that a height accepted an intent
  getChunks:
    summary: Get the certificate and the chunks with which anyone can settle a height
  getStatement:
    summary: Get a wallet's statement of a settled height
  getPicture:
    summary: Draw a height's gross flows beside what netting left to pay
    parameters:
      mint: The key of one of the network's mints. The default is the first in the network file.
      narrow: If true, the two halves are stacked for a narrow screen.
  getBatch:
    summary: Get a batch's root and a page of its intents, or its blocks
    parameters:
      cid: The CID of the batch's root block.
      format: Use `car` for the blocks themselves, including the bundles.
  getBlock:
    summary: Get one block, as from a trustless IPFS gateway
    description: The node reads only its own store. `HEAD`, a single `Range` and `If-None-Match` work. Paths and other formats get 400. These requests share the rate limit of catalogues' files.
    parameters:
      cid: The CID of a block, such as a batch's root or a bundle.
      format: Required unless the `Accept` header names `application/vnd.ipld.raw`.
  getActivity:
    summary: Get what netting saved, in total and in recent heights
  streamEvents:
    summary: Follow the node with server-sent events
    description: The events are `round` and `settled` (RoundEvent), `pool` (PoolStats), `peer` (PeerEvent) and `health` (Health); with a window also `confirmed` after each slice and `voided` (Window, which then counts the void intents). A slow client loses events.
    parameters:
      wallet: A wallet's key. The stream then has only `wallet` events (WalletEvent), one for each decided, settled or undone height that has an intent of the wallet or pays it. With a window it also has `confirmed` and `voided` (WalletEvent); the first `confirmed` covers the whole open window.
  listVoids:
    summary: List the heights whose confirmations became void, newest first
    description: A node knows the voids of the slices that it has seen. A network without a window has none.
  getVoid:
    summary: Get a void's intents and the certified slices that confirmed them
    parameters:
      generation: The vault's generation in which the intents were confirmed.
  getEvidence:
    summary: List the proofs that members contradicted themselves
  approveChange:
    summary: Submit an operator's approval of a change of members or of an amendment
    description: The member's key signs the approval, so anyone can submit it.
  nameSuccessor:
    summary: Submit an operator's statement that names the successor network
    description: The member's key signs the statement, so anyone can submit it.
  getNetwork:
    summary: Get the network's parameters and current members
  listPeers:
    summary: List the connected peers and the state of each bootstrap address
  getStats:
    summary: Get the node's counters and sizes
  getStatus:
    summary: Get a summary of the node
  health:
    summary: Get the results of the node's health checks, with remedies
    description: An unhealthy node answers with status 503 and the same body.
  live:
    summary: Check that the process is alive
  ready:
    summary: Check that the node accepts intents
    description: It also fails while the node catches up or is left behind by the network, so it is not a probe of liveness.
  getSignIn:
    summary: Get a text to sign in with
    parameters:
      key: The key of the operator's wallet.
      scheme: The scheme of the requesting page's address, which wallets compare. The default is `http`.
  signIn:
    summary: Exchange a signed text for a token, once
  signOut:
    summary: Revoke the token
  setLogLevel:
    summary: Change the log level until the next start
  setHistory:
    summary: Change how much history is kept until the next start
    description: The request replaces all three bounds, and must name at least one. Heights beyond the new bounds are deleted soon.
  dial:
    summary: Connect to a peer
  collect:
    summary: Delete the blocks that are not pinned
  walletSettled:
    summary: A settled height concerns a wallet
    description: A call has at most 64 intents and 64 kB, so a height can come in several.
  walletConfirmed:
    summary: Intents that concern a wallet are confirmed
    description: It needs a window and `webhook.confirmed`. Each intent comes again as settled or voided.
  walletVoided:
    summary: Confirmations that concern a wallet are void
    description: It needs a window and `webhook.confirmed`. The intents may still be confirmed again, and settle.
schemas:
  Acceptance: &acceptance
    batch: &batch The CID of the batch's root block.
    height: The height that accepted the intent.
    proof: The proof that the height accepted the intent.
    time: &time The header's time, in unix seconds.
    view: The certificate's view.
  Activity:
    changes: The number of balance changes that settled the intents.
    confirmed_ms: The median time for which the last 256 confirmed intents other than asks waited at this node for their confirmation, in milliseconds. It is omitted until the node has seen one, and so without a window.
    height: The last height that is counted.
    heights: The last 60 settled heights, oldest first.
    intents: The number of settled intents.
    legs: &legs The number of transfers that the intents make.
    mints: The volume before and after netting, by mint.
    savings: What was owed, moved and saved in total. It is omitted until the node has counted a height.
    since: The first height that is counted.
  ActivityPoint:
    decided_ms: How long the height's intents waited at this node for the decision, in milliseconds. It is the average of a sample without asks, or 0 if none of the sample was here before the decision.
    final_ms: The time from the decision to the finalised settlement, in milliseconds.
    gross: &gross The volume before netting, without fees, in base units by mint.
    height: The settled height.
    intents: The number of intents that the height accepted.
    net: &net The volume after netting, with fees, in base units by mint.
    netted: &netted What was owed, moved and saved, by mint. It is omitted if the height has no payment, or if the node's record of it lacks these figures.
    time: *time
  Absence:
    answers: Whether its node answers, although it does not vote.
    key: The member's voting key.
    name: The member's name.
    since: When it missed the first call, in unix seconds.
  Adoption:
    fee_bps: &new_fee_bps The new fee, in hundredths of a percent.
    height: The height that adopted the amendment. The new rules hold from the next one on.
    max_batch_bytes: &new_max_batch_bytes The new limit on the size of a batch, in bytes.
    max_intents: &new_max_intents The new limit on the intents of a batch.
    max_items: &new_max_items The new limit on the items of one issuer.
    max_wallets: &new_max_wallets The new limit on the balances that a height changes.
    mint: &new_mint The mint that is added.
    notice: &new_notice How long lower rates stay valid after this raise of the fee, in seconds.
    settler_bps: &new_settler_bps The settlers' new share of the fees, in hundredths of a percent.
    time: The time of that height's header, in unix seconds.
    version: &new_version The new version of the rules.
  Amendment:
    fee_bps: *new_fee_bps
    max_batch_bytes: *new_max_batch_bytes
    max_intents: *new_max_intents
    max_items: *new_max_items
    max_wallets: *new_max_wallets
    mint: *new_mint
    notice: *new_notice
    settler_bps: *new_settler_bps
    version: *new_version
  Approved:
    changes: All pending changes of members.
    pending_amendments: &pending_amendments The amendments that operators have approved and the committee has not adopted.
  Asks:
    asks: A page of the open asks.
    next: The cursor of the next page, omitted on the last.
  Batch:
    bundles: The blocks that contain the batch's intents.
    cid: The CID of the batch's root block.
    count: &count The number of intents.
    height: The height that the batch is for.
    intents: A page of the intents, in batch order.
    network: The network's hash, in base58.
    next: The cursor of the next page of intents, omitted on the last.
    previous: The CID of the previous batch, or null for the first.
  BatchIntent:
    id: The intent's id, which is the CID of its signed text.
    intent: The signed intent.
  Bootstrap:
    address: The multiaddr that is dialled.
    attempts: The number of times that the node has dialled it.
    connected: Whether the peer at this address is connected now.
    error: Why the last attempt failed.
    last: When the node last dialled it, in unix seconds.
  Bundle:
    cid: The CID of the bundle's block.
    taken: The indexes of the accepted intents in the bundle.
  Card:
    attributes: The item's properties.
    cid: The CID of the card's file.
    description: The studio's description of the item.
    domain: The domain that has served the catalogue, in ASCII. It is omitted for a folder on the node's machine.
    key: The longest key of the index that describes the item, or the mint of a deposited NFT.
    name: The name to show. Any studio can choose any name.
    of_mint: Whether the item is a deposited NFT, which the studio need not have issued.
    picture: The CID of a PNG or JPEG, for /api/catalogues/files.
    studio: The name that the studio gives itself.
    terms: What a buyer must see before it signs.
  CardAttribute:
    trait_type: The property's name, which can be empty.
    value: The property's value. A number is given as text.
  Cards:
    cards: One entry per item, in the order of the request.
    has_catalogues: Whether this node shows any catalogue.
  Catalogue:
    domain: The domain that has served the catalogue, in ASCII. It is omitted for a folder on the node's machine.
    name: The name that the studio gives itself.
    picture: The CID of the studio's logo.
    signed: What the issuer has signed.
  Catalogues:
    catalogues: The current edition of each issuer.
  Certificate:
    signatures: The commit signatures of members with more than two thirds of the weight.
    view: The view in which all of these commits were cast.
  Change:
    action: Whether the member joins or leaves.
    approved: The names of the members whose operators have approved the change.
    epoch: The epoch whose members it changes. The change lapses with that epoch.
    expires: When the first of the approvals lapses, in unix seconds.
    id: The digest that identifies the change, in hex.
    member: The member that joins or leaves.
    own: Whether this node's operator has approved the change.
    threshold: &threshold The weight that a quorum must exceed.
    waits_for: The names of the missing members or the candidate without which the change cannot be made, or would leave no quorum.
    weight: The total weight of the approving members.
  Check:
    detail: What the check has found.
    name: What is checked, such as `chain`, `peers` or `disk`.
    remedy: &remedy What to do about it.
    status: The result. `degraded` needs attention, and `unhealthy` means that the node cannot do its job.
  Chunks:
    certificate: The height's certificate with its header, in canonical dag-cbor, as hex.
    chunks: The chunks of the height's settlement in their order, each as hex.
  Collected:
    kept: The number of blocks kept.
    removed: The number of blocks deleted.
  CertifiedSlice:
    certificate: The commits of a quorum for the slice.
    slice_body: The slice in canonical dag-cbor.
  Confirmation:
    certificate: The commits of a quorum for the slice.
    epochs: The certificates of all changes of members, oldest first.
    epochs_omitted: The number of changes that are left out at the start of `epochs`, if the request has `known_epochs`.
    height: The height that the slice belongs to.
    id: The intent's id, which is the CID of its signed text.
    index: The position of the intent in the slice's tree, counted from 0.
    path: The audit path from the intent to the slice's root (RFC 6962, SHA-256).
    size: The number of leaves in the slice's tree.
    slice: The number of the slice within its height, counted from 1.
    slice_body: The slice in canonical dag-cbor.
    time: When the height is due, in unix seconds. The confirmation counts for `max_wait_ms` longer.
  Disk:
    free: The free space in bytes.
    used: The used space in bytes.
  Done:
    status: Always `ok`.
  Earning:
    amount: What was earned, in base units.
    decimals: The number of decimals. One token is 10 to this power of base units.
    mint: The mint's key.
    symbol: The mint's symbol.
  Entry:
    balance: The balance in base units, after the last settled height and the vault's finalised events since. It includes what is requested.
    confirmed: With a window, what is spendable after all confirmed intents, in base units.
    mint: The mint's key.
    number: The entry's number among those of its mint in the vault.
    requested: The amount that the wallet has asked to withdraw on chain, in base units.
    spendable: "What intents can spend, in base units: `balance` minus `requested`, and at least 0. Pending intents are not subtracted."
    symbol: The mint's symbol.
  Epoch:
    certificate: The commits for that header, by the members before the change.
    header_body: The header that changed the members, in canonical dag-cbor as hex.
    members: The members after the change.
  Evidence:
    epoch: The epoch that the votes are for.
    generation: The vault's generation that the votes are for.
    height: The height that the votes are for.
    member: The key that signed both votes.
    name: The member's name, if this node knows it.
    proof: Both votes in dag-cbor, which anyone can verify.
    slice: The number of the slice that the votes are for, omitted for a header.
    votes: The two conflicting votes.
  EvidenceList:
    evidence: The proofs that this node has stored.
  FaucetGift:
    again: Whether the gift was made for an earlier request, so that nothing was added now.
    deposited: The symbol of the token that was deposited. Without it, all tokens went to the wallet on Solana.
    lamports: The SOL that was given, in lamports.
    tokens: The amounts that were given, by symbol, in whole tokens and not in base units.
    transactions: The signatures of the gift's transactions.
    wallet: The wallet that has received the gift.
  FaucetOffer:
    every_seconds: The seconds that a wallet must wait between two gifts.
    lamports: The SOL of one gift, in lamports.
    network: The name of the faucet's network.
    network_hash: The hash of that network, in base58.
    skipped: The mints that are not given, each with the reason.
    tokens: The amounts of one gift, by symbol, in whole tokens and not in base units.
  FaucetRequest:
    deposit: The symbol of a token to deposit into the wallet's entry, which the faucet opens if necessary.
    request: An id of the client's choice. A repetition with the same id returns the same gift.
    wallet: The wallet that receives the gift.
  Gap:
    first: The first missing height.
    last: The last missing height.
  Happening:
    amount: The event's amount, the limit that `delegate` sets, or what this wallet receives or pays the counterparty, in base units. A buyer's entry has the price, and a seller's the price less the shares. A request of 18446744073709551615 asks for everything, and precedes the closing of the entry.
    balance: The wallet's balance of the mint after the intent's height, whose intents all take effect at once, in base units. The same holds for `landing` and `fees`. For other events, the balance at the opening of the height that counted it.
    confirmed: Whether a quorum has confirmed the pending intent. Its status has the proof.
    counterparty: The wallet that pays or is paid. For `delegate`, the key that may act. In the history of a session key, the wallet that has signed a session or a revoke for it.
    direction: "`out` if the wallet pays or withdraws; `in` if it is paid, deposits or is issued an item; `none` if nothing of the wallet's moves."
    due: The first height that can count a final event which no settled height has counted. That height begins when the network has an intent to settle, and its intents can spend a deposit.
    entry: The number of the event's entry.
    event: "`close` means that the entry is gone and its rent was returned. `landing` means that the height paid the wallet for landing the previous height's chunks. `fees` is in the fee owner's history, and its amount is the sum of the height's fees in the mint."
    fee: The fee that the wallet pays on top of the amount, in base units. For the event `fees`, the part of the amount that went on to the settlers.
    height: The height that accepted the intent or counted the event.
    id: The intent's id.
    item: The item or fungible mint that an intent offers, sells or issues, or the item that an event moves into or out of the vault.
    kind: The intent's kind, such as `pay` or `buy`.
    leg: A sale of fungible goods has two entries with one id. `money` has the price, with the goods as item and quantity. `goods` has their mint and amount, in the other direction. `share` is a share that the wallet receives, or pays on top of a payment's amount. It has the id and the kind of the payment or the buy.
    memo: The intent's memo.
    mint: The mint of the event or payment.
    nonce: The nonce of one of the wallet's own intents. It belongs to `signer`, or else to the wallet's key.
    number: The event's number.
    quantity: &quantity The quantity of fungible goods, in base units of their mint.
    slot: The slot of the event, or of the intent's settlement.
    state: An `accepted` intent is decided, but revocable until it is settled. Only the list `voided` has `dropped` ones.
    time: A time in unix seconds. For an intent, the header's time, or when this node received it. For an event, the time of its block. If the node's endpoints lack the block, it is an estimate, or the time of the height that counted the event. It never changes, unless `estimated` is set.
    estimated: Set if the event's `time` is a guess for now, because no endpoint has answered. A later request can have the time of its block, also for `since` and `until`.
    transaction: The signature of the event's transaction, or of one that settled the intent.
    type: Whether this is an intent or an event of the vault.
    signer: The session key that signed the intent. It is absent if the wallet's own key did.
    unverified: Whether only a peer has named the transaction, and this node has not read it on Solana.
    voided: The latest void of the intent's confirmation, until the intent is settled.
    waits: Why a height has passed over the pending intent.
  Header:
    batch: The CID of the batch's root block.
    bytes: "The size of the batch in bytes: its root and the intents that it accepts."
    count: *count
    cut_hash: The hash of the vault's chain of events at `cut_number`.
    cut_number: The number of the last vault event that the height counts.
    digest: The digest that commits sign.
    epoch: The number of changes of members so far.
    generation: The vault's generation. When a forced withdrawal or a rollback raises it, what was decided and not settled is undone.
    height: The height, counted from 1.
    leader: The leader that first proposed the header.
    members: The new members, if they change.
    network: The network's hash, in base58.
    outcome_root: The root of the tree of the height's outcome, to which proofs lead.
    previous: The digest of the previous header, or the network's hash at height 1.
    settlement_head: The hash that commits to the chunks of the settlement, or zeros if there are none.
    state_digest: The digest of the state after this height.
    time: The time at which the batch's intents are judged, in unix seconds.
    view: The view in which the header was first proposed.
    vrf_output: The output of the leader's verifiable random function, which seeds the next draw of leaders.
    vrf_proof: The proof of `vrf_output`, in hex.
  ItemCard:
    appearance_changed: When the item lost its card, or anything but the card's terms changed, in unix seconds. It lasts as long as changed.
    card: The item's card, if a catalogue of this node has one.
    changed: When this node saw the item lose its card or get another, in unix seconds. It is omitted after 30 days, or after the longest life of an ask if that is more.
    item: The item, as ISSUER/NAME.
    similar_key: For an item without a card, a key of its issuer that would describe it if case did not matter.
    terms_changed: When the item's terms changed, in unix seconds. It lasts as long as changed.
  RecentSettling:
    earned: The rewards by mint.
    spent: The fees of the node's settlement transactions, in lamports.
  Rounds:
    <<: &incomplete
      archives: &archives The HTTP APIs of peers that claim to keep the missing heights.
      first: If heights are missing, the height from which the list is complete.
      missing: The heights that this node lacks and that may belong to the list.
      notice: A readable warning about the missing heights.
    next: The cursor of the next page, omitted on the last.
    rounds: A page of the decided heights, newest first.
  Health:
    checks: The result of each check.
    status: The worst result of all checks.
  History:
    <<: *incomplete
    history: A page of the settled intents and the vault's events, newest first.
    next: The cursor of the next page, omitted on the last.
    unsettled: On the first page, up to 200 unsettled intents of the wallet, and those that pay it and are decided, confirmed or void. With kind=pay and direction=out, all of them.
    voided: On the first page, the dropped intents among the last 200 that concern the wallet and whose confirmation became void.
  HistoryLimits:
    days: The number of days for which settled heights are kept, or 0 for no such bound.
    heights: The number of settled heights that are kept, or 0 for no such bound.
    size: The maximum size of the data directory, such as 2GiB. Without it there is no such bound.
  Holders:
    answered: The number of members that answered, including this node.
    held: The number of members that have the intent.
    members: The total number of members.
  IncompatiblePeer:
    agent: The program and version that the peer claims to run.
    id: The peer's libp2p id.
    member: &member The peer's name, if it is a member.
    since: When the peer was first refused, in unix seconds.
    versions: The protocol versions that the peer speaks.
  Intent:
    actions: The kinds of intent that a session key can sign, sorted.
    amount: What a payment's `to` receives, or the price of an ask or a buy, in base units.
    ask: The id of the ask that is bought.
    created: When the intent becomes valid, in unix seconds.
    ends: When a standing session ends, in unix seconds. A session with this field is standing (docs/spec/standing.md).
    expires: When the intent expires, in unix seconds.
    fee: The fee in base units, omitted if zero.
    from: The wallet whose funds or items move.
    item: An item as `<issuer key>/<name>`, or a mint.
    kind: What the intent does. It decides which other fields are required (docs/spec/intent.md).
    max_volume: A session's limit in base units.
    memo: A public text of 1 to 64 printable ASCII characters, such as the reference of an order.
    mint: One of the network's mints.
    network: The network's name and base58 hash.
    nonce: A number that is unique per wallet and signing key.
    payees: The only wallets that a standing session can pay, sorted as bytes. Without it, the key can pay anyone.
    period: How often a standing session's limit renews. Without it, the limit is a total.
    quantity: The base units that a fungible ask offers.
    replaces: The nonce of the standing session whose terms this one replaces.
    royalty: What the issuer of a new item gets of each resale, from 1 to 2500 hundredths of a percent.
    shares: Up to three further payees, each with `to` and an `amount` in base units, sorted by key as bytes. They come on top of a payment's amount, and out of an ask's price (docs/spec/shares.md).
    sig: The Ed25519 signature, in base58 or standard padded base64.
    signer: The session key that signs, omitted if `from` signs.
    to: The payee, the only allowed buyer, the session key or the first owner.
    v: What the signature covers. 1, the default, is the text; 3 is Solana's off-chain message around it. A standing session has 4 and 5 for these, and an intent with shares or a royalty 6 and 7.
  IntentStatus: &intentStatus
    accepted: The height that accepted the intent, revocable until it is settled.
    confirmed: The proof that a quorum has confirmed the intent, until it is settled.
    dropped: Why no height can accept the intent any more.
    id: The intent's id, which is the CID of its signed text.
    intent: The signed intent, if this node still has it.
    pending: Why the intent waits.
    progress: How far the intent has come, and what it waits for.
    received: When this node received the intent, in unix seconds, omitted if it came with a batch.
    settled: The transactions that settled the intent's height.
    state: "`pending` waits for a height. `accepted` is decided, and the chain can still undo it. `settled` is final. `dropped` can never settle."
    successor: The id of the ask that continues the offer of a dropped one, with a nonce that is 1,024 higher. It is unknown until the seller has finished the move.
    voided: The latest confirmation of the intent that became void. It stays when the intent is confirmed again, settles or is dropped.
  Item:
    <<: *incomplete
    confirmed_owner: The buyer, while a sale of the item is confirmed and has not settled.
    history: A page of the owners that this node has seen, newest first.
    issuer: The key of the item's issuer.
    item: The item as `<issuer key>/<name>`.
    parted: When the owner last parted with the item, in Unix seconds, if that still supersedes asks. Date a new ask later.
    confirmed_parted: If a wallet has bought the item back in the open height, when it last parted with it, in Unix seconds. Date a new lot or bid later.
    leaving: Whether the owner has asked to withdraw the item, which stops its sale.
    next: The cursor of the next page of owners.
    on_chain: Whether the item's token is in the vault, so that the owner can withdraw it. Any other item is lost if the network stops.
    owner: The wallet that owns the item at the last settled height.
    royalty: What the issuer gets of each resale, in hundredths of a percent, omitted if the item has no royalty. None is due while the issuer sells or has no entry that can be paid.
  ItemOwner:
    from: The seller or the issuer.
    height: The height at which the wallet became the owner.
    id: The id of the purchase or issue, omitted if this node has deleted it.
    mint: The mint that the price is in.
    owner: The wallet that became the owner.
    price: The price in base units, omitted if the item was issued. Without `id`, the price is unknown.
    time: *time
  ListedAcceptance:
    <<: *acceptance
    proof: The intent's own part of the proof. Add the fields of its height's shared `proof` before you verify or keep it.
  ListedConfirmation:
    height: The height that the slice belongs to.
    id: The intent's id, which is the CID of its signed text.
    index: The position of the intent in the slice's tree, counted from 0.
    path: The audit path from the intent to the slice's root (RFC 6962, SHA-256).
    size: The number of leaves in the slice's tree.
    slice: The number of the slice within its height, counted from 1.
    time: When the height is due, in unix seconds. The confirmation counts for `max_wait_ms` longer.
  ListedProof:
    height: The height that accepted the intent.
    id: The intent's id, which is the CID of its signed text.
    index: The position of the leaf in the tree, counted from 0.
    leaf: The leaf's data in hex, which is the byte 01 and the digest of the intent's id.
    path: The audit path (RFC 6962, SHA-256).
    size: The number of leaves in the tree.
  ListedStatus:
    <<: *intentStatus
    confirmed: The intent's own part of its confirmation. Add the fields of its shared slice before you verify or keep it.
    settled: Omitted in a list. Take it from the intent's shared height.
  Live:
    status: Always `ok`.
  LogLevel:
    level: The least severe level that is logged.
  MaxAge:
    ask: The longest lifetime of an ask, in seconds.
    default: The longest lifetime of any other intent, in seconds.
    session: The longest lifetime of a session, in seconds.
  Member:
    key: The Ed25519 key with which the member votes.
    name: The member's name.
    vrf: The public key with which the member proves its draws as leader, in hex.
    weight: The weight of the member's vote.
  Mint:
    accepts: The mint's extensions that the founders have knowingly accepted, by name.
    decimals: The number of decimals. One token is 10 to this power of base units.
    mint: The mint's address on Solana.
    symbol: The name by which intents show the mint.
    token_2022: Whether the mint belongs to Token-2022 instead of the classic Token program.
  Network:
    amendments: The amendments that the network has adopted, oldest first. `mints` and `parameters` include their effects.
    bootstrap: The multiaddrs of the peers to dial first, including this node's and, with `p2p.wallets`, its connected members'.
    chain: The network's vault on Solana.
    changes: &changes The changes of members that operators have approved and the committee has not decided.
    epoch: The number of changes of members and adopted amendments so far.
    fee_bps: The fee on top of a payment, in hundredths of a percent of its amount. The fee is rounded down to base units.
    fee_owner: The wallet that receives the fees.
    hash: The hash of the network file, in base58. It identifies the network, and every intent signs it.
    max_age: The longest lifetimes of intents, in seconds.
    members: The members of the next height.
    epochs: The certificates of all changes of members, oldest first, which prove `epoch` and `members`.
    mints: The tokens in which the network pays.
    name: The network's name. Anyone can found a network with the same name.
    parameters: The parameters of the rounds, from the network file.
    pending_amendments: *pending_amendments
    roll: Who is absent. Observers leave it out.
    successor: &successor The network to which wallets should move.
    threshold: *threshold
    time: When the network was founded, in unix seconds.
  NetworkChain:
    cluster: The cluster's genesis hash.
    code_hash: The SHA-256 of the vault program's code, in base58.
    drop_time: The seconds after which an unfinished settlement can be rolled back.
    gap: The number of slots for which the vault stays free after a height.
    program_id: The address of the vault program.
    vault: The address of the vault's account.
    withdraw_delay: The seconds after which a requested withdrawal can be taken without the network.
  Nonce:
    floor: All nonces up to this one are used.
    next: The lowest nonce that is neither used nor pending on this node, or 0 if the window is full.
    sign_in: The text of GET /api/sign-in for the signer. Web pages do not get it.
    signer: "The key that the nonces are for: the wallet or one of its session keys."
    taken: One digit per nonce from `next` on, 1 if it is used or pending and otherwise 0. Later nonces are free.
    wallet: The wallet's key.
  Netted:
    mint: The mint's key.
    moved: The sum of the balances' increases, in base units.
    owed: The sum of all payments, prices, fees and sold tokens, in base units.
    percent: '`saved` in percent of `owed`, as a text for people: rounded down to one decimal, or `<0.1`.'
    saved: "`owed` less `moved`, in base units. It is never negative."
  OpenAsk:
    id: The ask's id, which a buyer names in `ask`.
    intent: The signed ask.
    unbuyable: Omitted if the ask can be bought now. With `for_now` it can sell later, as when its seller gets the goods or finishes moving it to a new nonce. With `for_good` it has expired or is superseded, or its nonce is used.
  Outcome:
    accepted: The number of accepted intents.
    changes: The number of balances that change.
    gross: *gross
    items: The number of items that change hands.
    legs: *legs
    net: *net
    netted: *netted
    payments: The number of accepted pays and buys. It is omitted when `netted` is.
  Parameters:
    bundle_age_ms: How long a leader holds a bundle of intents before it proposes them, in milliseconds.
    cut_margin_slots: The age in slots below which a leader leaves vault events to a later proposal.
    max_batch_bytes: The largest size of a batch, in bytes.
    max_intents: The largest number of intents in a batch.
    max_items: The largest number of items that one issuer can create.
    max_wait_ms: How long the oldest intent waits until a round starts, in milliseconds. On a network with a window, it is the window's length.
    max_wallets: The largest number of entries that one height can change.
    min_intents: The number of selectable intents that starts a round once `tick_ms` has passed.
    prompt_sessions: 1 if a session signs as soon as it is confirmed. Otherwise it is omitted, and a session signs once it is settled.
    slice_ms: The least time between two slices, in milliseconds. It is omitted on a network without a window.
    takeover_delay_ms: How long other members leave the settlement to the leader, in milliseconds.
    tick_ms: The time from a decision until `min_intents` start the next round, in milliseconds.
    view_timeout_max_ms: The longest duration of a view, in milliseconds.
    view_timeout_ms: The base duration of a height's first view, in milliseconds. Later views last longer.
  Peer:
    address: The multiaddr of the connection.
    agent: The program and version that the peer claims to run.
    id: The peer's libp2p id.
    inbound: Whether the peer opened the connection.
    latency_ms: The latency, in milliseconds, omitted until it is measured.
    member: *member
    score: The gossip score. A peer below -1000 is ignored.
    since: When the peer connected, in unix seconds.
    version: The protocol version in use, or 0 if the peer is not a node of this network.
    versions: The protocol versions that the peer speaks, omitted if `version` is 0.
  PeerAddress:
    address: A multiaddr that ends in /p2p/ID.
  PeerEvent:
    detail: The reason for the state, if there is one.
    id: The peer's libp2p id.
    peers: The number of peers now connected, without wallets.
    state: What has happened. `ready` means that the peer has shown itself to be a node of this network.
  PeerLimits:
    connections: The number of connections above which those of non-members are trimmed.
    conns_per_address: The limit for one IPv4 address or IPv6 /64. Members have separate slots.
    refused: The inbound connections refused since the start, by reason (address, rate, full, banned).
  Peers:
    addresses: The addresses that this node announces.
    bootstrap: The result of dialling each bootstrap address.
    id: This node's peer id.
    incompatible: The nodes of this network that are refused because they share no protocol version with this one.
    limits: The limits on inbound connections, and how many were refused.
    next: The cursor of the next page of peers, omitted on the last.
    peers: The directly connected peers, without wallets.
    reachability: How others can connect to this node.
    versions: The protocol versions that this node speaks.
  PoolStats:
    asks: The number of open asks in the pool.
    bytes: The size of the pooled intents in bytes.
    free: The number of intents that no unsettled height has accepted.
    intents: The number of pooled intents.
    oldest: When the oldest waiting intent arrived, in unix seconds.
  PendingAmendment:
    amendment: What changes. A field that is omitted stays as it is.
    approved: The names of the members whose operators have approved the amendment.
    epoch: The epoch whose rules it changes. The approvals lapse with that epoch.
    expires: When the first of the approvals lapses, in unix seconds.
    id: The digest that identifies the amendment as a change, in hex.
    own: Whether this node's operator has approved the amendment.
    threshold: *threshold
    waits_for: The names of the missing members without which the amendment cannot be adopted.
    weight: The total weight of the approving members.
  PendingSession:
    actions: The kinds of intent that the key can sign.
    expires: When the session ends, in unix seconds.
    id: The intent's id.
    key: The key that is to sign for the wallet.
    max_volume: The most that the key can spend, in base units.
    mint: The mint in which the key can spend.
    signs: True if the session is confirmed and signs already, so that `sessions` has it too.
    symbol: The mint's symbol.
  PendingStandingSession:
    actions: The kinds of intent that the key can sign, which always include `cancel`.
    created: When the intent becomes valid, in unix seconds. The periods of a first opening count from it.
    expires: When the session ends, in unix seconds.
    id: The intent's id.
    key: The key that is to sign for the wallet.
    max_volume: The most that the key can spend in a period, or in all without one, in base units.
    mint: The mint in which the key can spend.
    nonce: The intent's nonce.
    payees: The only wallets that the key can pay. It is omitted if the key can pay anyone.
    period: How often the limit renews. It is omitted if the limit is a total.
    replaces: The nonce of the session whose terms it replaces. It is omitted in a first opening.
    signs: True if the session is confirmed and signs already, so that `standing_sessions` has it too.
    symbol: The mint's symbol.
  Problem:
    archives: *archives
    code: A stable code, listed under Codes in /api.md.
    detail: A readable explanation, whose wording can change.
    field: &field The parameter or field at fault.
    first: The first height that the node keeps. It is set with `pruned`, and with `not_found` for an intent if the node lacks old heights.
    missing: The heights that the node lacks, if `first` is set.
    reason: A stable name that narrows the code. `searching` comes with `not_ready` while the node searches a large vault for an entry, and each request continues that search. `busy` comes with it when other long reads leave no capacity for this one; ask again after `Retry-After`.
    remedy: *remedy
    status: The HTTP status code.
    title: The text of the HTTP status.
    type: Always `about:blank`.
  Progress:
    applied: The number of chunks that the node has seen applied.
    chunks: &chunks The number of chunks in the height's settlement.
    expires: When the intent is dropped unless a height has accepted it, in unix seconds.
    funds: The funds that this intent lacks, or the one that it waits behind.
    height: The height that has the intent or, while it is held, the next one that can accept it.
    members: The members that have the pending intent, if `members=true`. It is omitted if the node is asking about too many intents.
    next: What the intent waits for, omitted at the end.
    step: The last completed step.
  Proof:
    certificate: The commits of a quorum for the header.
    epochs: The certificates of all changes of members, oldest first.
    epochs_omitted: The number of changes that are left out at the start of `epochs`, if the request has `known_epochs`.
    header: The fields of `header_body`, for reading. A verifier uses `header_body`.
    header_body: The header in canonical dag-cbor.
    height: The height that accepted the intent.
    id: The intent's id, which is the CID of its signed text.
    index: The position of the leaf in the tree, counted from 0.
    intent: The signed intent, which shows who paid whom how much. Only `GET /api/rounds/{height}/proof/{id}` adds it, if the node has it.
    leaf: The leaf's data in hex, which is the byte 01 and the digest of the intent's id.
    outcome_root: The root to which the path leads. It must equal that of the header.
    path: The audit path (RFC 6962, SHA-256).
    size: The number of leaves in the tree.
  Reachability:
    confirmed: The addresses that peers could dial.
    hole_punches: The number of relayed connections that became direct since the start.
    hole_punches_failed: The number of relayed connections that did not become direct.
    mapped: The addresses whose ports the router forwards to this node.
    refuted: The addresses that peers could not dial.
    relayed: The addresses through relays.
    relayed_peers: The ids of peers that are connected only through relays, and are not in `peers`.
    state: "`local` means not on the internet, `none` unreachable, and `relayed` reachable only through other nodes, whose connections carry no gossip."
    untested: The public addresses that no peer has tried yet.
  Result:
    closing: With `no_entry`, whether the wallet is closing its entry. It can cancel that, or open another entry afterwards.
    code: Why the intent is refused, listed under Codes in /api.md.
    confirmed: With `wait`, the proof that a quorum has confirmed the intent.
    voided: With `wait`, the latest confirmation of the intent that became void.
    detail: A readable explanation of the refusal.
    field: *field
    foreign: Whether this node recently got the same intent under another name in `wishes`. Two processes have then signed equal bytes for two payments, and this one is not made.
    id: The CID of the signed text, or null if no text can be rendered.
    pending: Why the wallet's present funds cannot settle an admitted intent.
    remedy: What the payer can do about the refusal.
    state: The state of an admitted or known intent.
  Results:
    results: One result per submitted intent, in the same order.
  Roll:
    absent: The members that have missed at least two of this member's roll calls in a row.
    margin: How many more members can fail, the heaviest first, before the quorum ends. Only those with a link count.
    quorum: Whether the members that have a link to this node and are not absent are a quorum.
  Round:
    certificate: The commits of a quorum for the header.
    decided: When this node learned of the decision, in unix seconds.
    header: The header that the committee decided.
    outcome: What the batch moves, before and after netting.
    settlement: How far the height has come on chain.
  RoundEvent:
    generation: The vault's generation in which the height was decided.
    height: The height that the event is about.
    round: The round, omitted if it was undone.
    state: What has happened to the height. `undone` means that the vault moved to another generation before it settled.
  Saving:
    gross: The volume before netting, without fees, in base units.
    mint: The mint's key.
    net: The volume after netting, with fees, in base units.
    symbol: The mint's symbol.
  Savings:
    heights: The number of heights that are counted. Those that the node has skipped with a snapshot are not.
    mints: The sums by mint. They never shrink.
    since: The first height that is counted.
  Session:
    actions: The kinds of intent that the key can sign.
    bids_after: When an earlier session of the key ended, in unix seconds. Only bids that were signed later count.
    confirmed: >-
      True if the session is confirmed and not yet settled. Only a network with `prompt_sessions` lists such sessions, and their keys can sign.
      A void removes them until they are confirmed again. One that replaces a session of the same key and mint is listed once it is settled.
    confirmed_used: With a window, what the key has spent after all confirmed intents, in base units.
    expires: When the session ends, in unix seconds.
    key: The key that can sign for the wallet.
    max_volume: The most that the key can spend, in base units.
    mint: The mint in which the key can spend.
    revoke: Set while the wallet's revoke of the key is `pending` or `confirmed`. The session leaves the list when the revoke settles.
    symbol: The mint's symbol.
    used: What the key has spent in settled heights, in base units.
  Settlement:
    applied: The number of chunks that the node has seen applied.
    chunks: *chunks
    error: The error of this node's last attempt.
    milliseconds: The time from the decision to the settlement, as this node saw them, in milliseconds.
    slot: The finalised slot of the settlement.
    state: "`waiting` for its turn, `certifying` and `applying` lead to `settled`, which is final. `undoing` takes applied chunks back after the drop time, and `dropped` means that the vault moved on without the height. `passed` means that the vault is beyond the height, and this node does not know by which header."
    time: &settled When this node saw the height settled, in unix seconds.
    transactions: The signatures of the settlement's transactions, as far as this node knows them.
    unverified: Whether only a peer has named the transactions, and this node has not read them on Solana.
  SharedHeight:
    proof: The part of the proof that is the same for all intents of the height.
    settled: The transactions that settled the height.
  SharedProof:
    certificate: The commits of a quorum for the header.
    epochs: The certificates of all changes of members, oldest first.
    epochs_omitted: The number of changes that are left out at the start of `epochs`, if the request has `known_epochs`.
    header: The fields of `header_body`, for reading. A verifier uses `header_body`.
    header_body: The header in canonical dag-cbor.
    outcome_root: The root to which the paths lead. It must equal that of the header.
  SharedSlice:
    certificate: The commits of a quorum for the slice.
    epochs: The certificates of all changes of members, oldest first.
    epochs_omitted: The number of changes that are left out at the start of `epochs`, if the request has `known_epochs`.
    slice_body: The slice in canonical dag-cbor.
  Shortfall:
    has: The amount available, in base units.
    mint: The mint of both amounts.
    needs: The amount needed, including the fee, in base units.
  SignIn:
    key: The key of the operator's wallet.
    sig: The Ed25519 signature over the text, or over Solana's off-chain message around it, in base58.
    text: The text, exactly as the node issued it.
  SignInInput:
    address: The key of the wallet that signs in.
    domain: The host of the request.
    expirationTime: When the text expires, as in RFC 3339.
    issuedAt: When the node issued the text, as in RFC 3339.
    nonce: A nonce for a single use.
    statement: The sentence that the wallet shows to its user.
    uri: The address of the page that asks.
    version: The version of Sign-In with Solana.
  SignInText:
    expires: When the text expires, in unix seconds.
    input: The input from which a wallet with solana:signIn makes the same text.
    text: A Sign-In with Solana text for a single use, by this key and at this host.
  Signature:
    member: The member's key.
    sig: The Ed25519 signature of the member's commit, in base58.
  SignedCatalogue:
    created: When the issuer signed, by its own clock, in unix seconds.
    domain: The domain that the issuer names. Any key can name any domain.
    index: The CID of the index.
    issuer: The key that issues the items.
    network: The network's hash.
    signature: The issuer's signature of the text in docs/spec/catalogues.md.
    version: The version of the format, which is 1.
  SignedIn:
    expires: When the token expires, in unix seconds.
    log_level: The least severe level that the node logs now.
    token: The bearer token for the Authorization header.
  Stated:
    members: The names of the members whose operators have made the same statement.
    threshold: The weight that must be exceeded to announce the successor.
    weight: The total weight of those members.
  StandingSession:
    actions: The kinds of intent that the key can sign, which always include `cancel`.
    bids_after: When an earlier session of the key ended, in unix seconds. Only bids that were signed later count.
    confirmed: True if the session is confirmed and not yet settled, as in `sessions`. New terms are listed once they are settled.
    confirmed_used: With a window, what the key has spent in the current period after all confirmed intents, in base units.
    expires: When the session ends, in unix seconds.
    key: The key that can sign for the wallet.
    max_volume: The most that the key can spend in a period, or in all without one, in base units.
    mint: The mint in which the key can spend.
    nonce: The nonce of the intent that has set the terms. A replacement names it in `replaces`.
    payees: The only wallets that the key can pay. It is omitted if the key can pay anyone.
    period: How often the limit renews. It is omitted if the limit is a total.
    renews: When the current period is over, in unix seconds. The session can end before that. It is omitted without a period.
    revoke: Set while the wallet's revoke of the key is `pending` or `confirmed`. The session leaves the list when the revoke settles.
    start: When the first period began, in unix seconds.
    symbol: The mint's symbol.
    used: What the key has spent in settled heights of the current period, in base units. It can exceed a limit that was lowered.
  Statement:
    balances: One line per mint in which the wallet has an entry, in the order of the network file.
    batch: *batch
    gained: The items that the wallet gained.
    given: The items that the wallet gave up.
    height: The settled height.
    intents: A page of the intents that the wallet signed or that moved its funds or items, in batch order.
    next: The cursor of the next page of intents.
    time: *time
    wallet: The wallet's key.
  StatementIntent:
    amount: What this wallet receives or pays the counterparty, in base units. A buyer's row has the price, and a seller's the price less the shares.
    counterparty: The wallet that pays or is paid.
    direction: "`out` if the wallet pays; `in` if it is paid or is issued an item; `fee` if it receives only the fee; `none` if it signed an intent that moves nothing by itself."
    fee: What the payer also pays to the network's fee account, in base units.
    id: The intent's id, which is the CID of its signed text.
    item: The item that is delivered, offered or issued, or the mint of fungible goods.
    kind: The intent's kind, such as `pay` or `buy`.
    leg: "`share` marks a share that the wallet receives, or pays on top of a payment's amount. Several rows can then have one id."
    memo: The intent's memo.
    mint: The mint of `amount` and `fee`.
    quantity: *quantity
    symbol: The mint's symbol.
  StatementLine:
    before: The closing balance of the previous height, in base units.
    closing: The balance after the height, in base units.
    delta: "`in` minus `out`, which is what the chain moved, in base units."
    deposited: The deposits since the previous height's cut, in base units.
    in: All that the batch's intents paid to the wallet, in base units.
    landing: What the wallet earned for landing the previous height, included in `in`, in base units. For the owner of the fees, which pays it, it is negative and included in `out`.
    mint: The mint of all amounts of the line.
    opening: The balance before the height's intents, in base units.
    out: All that the batch's intents paid from the wallet, including fees, in base units.
    symbol: The mint's symbol.
    withdrawn: The withdrawals since the previous height's cut, in base units.
  Stats:
    disk: The space of the data directory and of its volume.
    pool: The numbers of pooled intents.
    totals: The node's counters, by their names in /metrics.
    traffic: What the node has exchanged with peers since its start.
  Status:
    chain: The node's view of the vault.
    changes: *changes
    pending_amendments: *pending_amendments
    deciding: The height that is being decided or waits to be settled.
    epoch: The number of changes of members so far.
    generation: The vault's generation. When a forced withdrawal or a rollback raises it, what was decided and not settled is undone.
    height: The last decided height. It is provisional while the chain's height is lower.
    history: The settled heights that the node keeps, and their size.
    join: How to join the network, omitted unless the node's operator has set it.
    leader: The key of the view's leader, empty while there is none.
    leader_name: The name of the view's leader.
    member: This node's name, if it is a member.
    network: The network's name.
    network_hash: The network's hash, in base58.
    peers: The number of directly connected peers, without wallets.
    phase: "How far the view has come here: `waiting`, `building`, `proposed`, `prepared`, `committed` or `decided`."
    pool: The number of pooled intents.
    quorum: Whether the connected members, with this node if it is one, form a quorum.
    settling: The costs and earnings of a member that submits settlements.
    started: When the node started, in unix seconds.
    state_digest: The digest of the state after the last settled height.
    successor: *successor
    synced: Whether the node follows the vault and has every settled height, as far as its endpoints and the members show.
    time: The time on this node's clock, in unix seconds.
    version: The version of the node's program.
    view: The number of the current attempt to decide the height, counted from 0. Each view has one leader.
    voting: Whether the node votes. `silent` is a member that does not, and `observer` has no vote.
    why: Why the node is not synced or does not vote.
    voided: The latest void that this node has seen, omitted if there was none.
    window: What is confirmed and not settled, omitted on a network without a window.
  StatusChain:
    events: The number of the newest vault event that the node has.
    height: The last settled height.
    slot: The latest finalised slot.
    time: The slot's time, in unix seconds, or 0 before the node has read the chain.
  StatusEntry:
    height: The index of the intent's shared part in `heights`, counted from 0, if a height has accepted the intent.
    problem: The problem with which a request for this intent alone would fail, such as a 404 for an unknown intent. The entry then has no status.
    slice: The index of the intent's shared part in `slices`, counted from 0, if the intent has a confirmation.
    status: The status, without the shared parts.
  StatusHistory:
    archive: Whether the node keeps all heights and serves them to others.
    bound: The size in bytes above which the oldest heights are deleted, or 0 for no bound.
    first: The height from which all are kept. Archives have the older ones.
    limits: The operator's bounds in readable form, or `all` if there are none.
    snapshot: The CID of an archive's newest snapshot on IPFS, for `paradox snapshot import`.
    snapshot_height: The height of that snapshot.
    used: The size of the data directory in bytes.
  StatusIDs:
    ids: The ids of 1 to 500 intents.
  StatusJoin:
    akash: The command line that deploys a node of this network on Akash.
    node: The command line that runs a node of this network.
    wallet: The address of the page for a wallet.
  StatusSettling:
    earned: The rewards by mint since `since`, empty if the network pays nothing for settling.
    heights: The number of heights that any member has settled since `since`.
    lamports: The fee payer's balance in lamports.
    lasts: The seconds for which the balance will last at this pace, omitted until that is known.
    payer: The fee payer, which the network pays for landing settlements.
    recent: The part of `spent` and `earned` from today and the 29 days before, in UTC.
    since: When the node began to count, in unix seconds. The figures survive a restart.
    spent: The fees of the node's settlement transactions since then, in lamports.
  Statuses:
    heights: What the accepted intents of each height have in common.
    slices: What the confirmed intents of each slice have in common.
    statuses: One entry per id, in the same order. The list can end early.
  Successor:
    hash: The hash of its network file.
    name: The name of the successor network.
    since: The time from which wallets should move, in unix seconds.
    statements: The operators' signed statements in dag-cbor, which anyone can verify.
    url: Where its network file is served. Check the file against `hash`.
    weight: The total weight of the members whose operators have signed.
  Traffic:
    blocks_duplicate: The number of IPFS blocks that arrived although the node had them.
    blocks_in: The number of IPFS blocks received.
    blocks_out: The number of IPFS blocks sent.
    bytes_in: The bytes received from peers.
    bytes_out: The bytes sent to peers.
  Transactions:
    slot: The finalised slot of the last transaction.
    time: *settled
    transactions: The signatures of the transactions that settled the height.
    unverified: Whether only a peer has named the transactions, and this node has not read them on Solana.
  UnfinishedHeight:
    now: The cluster's time when the node read it, in unix seconds.
    time: The time from which anyone can roll the height back, in unix seconds.
  VaultDraft:
    last_valid_height: The last block height at which the transaction can land, about 30 seconds from now on Solana.
    priority_fee: The part of the cost that pays for priority, in lamports.
    requested: For a request, a cancellation or a withdrawal, the base units that are requested before this transaction; 1 for an item. A withdrawal that finds 9223372036854775807 ends receive-only, unless the wallet appends that request again (docs/spec/vault.md).
    cost: The most that the wallet or its sponsor pays in fees and rent, in lamports.
    entry: &entry The wallet's entry in the vault.
    move: What the transaction does. A deposit by a wallet without an entry first gets `open`; ask again once that transaction is finalised.
    transaction: The transaction in base64, with zeros in place of the signatures. A sponsor's signature comes first.
  VaultEntry:
    closing: Whether the wallet has requested 18446744073709551615 base units. The entry can then neither pay nor be paid, unless the request is cancelled.
    holds: The balance in base units, as of the last settled height.
    number: The entry's number. Entry 0 collects the fees and is never closed.
    payer: The key that paid the entry's rent, and gets it back when the entry is closed.
    ready: Whether the entry can be closed now.
    receive_only: Whether the wallet has requested 9223372036854775807 base units. The entry can then be paid, but cannot pay.
    rent: The rent in lamports.
  VaultEvent:
    event: The bytes that are hashed, as docs/spec/events.md defines them.
    kind: What happened in the vault. docs/spec/events.md defines each kind.
    number: The event's number, counted from 1 without gaps.
    slot: The finalised slot of the event.
    transactions: The signatures of the event's transactions. The last one completed it.
    unverified: Whether only a peer has named the transactions, and this node has not read them on Solana.
  VaultEvents:
    events: A page of the events, oldest first.
    next: The number of this page's last event, if there are more.
  VaultFunds:
    decimals: The mint's decimals.
    entry: *entry
    mint: The mint's key.
    symbol: The mint's symbol, or its address if the node's rules lack it.
    tokens: The wallet's tokens outside the vault, in base units.
    withdrawal: The requested withdrawal, if any.
  VaultItem:
    in_vault: Whether the item is in the vault. Otherwise it is in the wallet's token account and can be deposited.
    item: The name by which intents can sell the item once it is in the vault.
    mint: The address of the item's mint.
    name: The name in the token's metadata. Anyone can give any name to a token.
    uri: The address of the token's JSON, from its metadata. The token's creator chooses it, and the node neither checks nor loads it.
    withdrawal: The requested withdrawal, if any. Its amount is 1.
  VaultItems:
    items: Up to 100 items, sorted by mint. For a wallet with thousands of token accounts, only those in the vault.
    wallet: The wallet's key.
  VaultMove:
    amount: The base units to deposit or request. A request replaces the previous one, and ends its protection. A request of 9223372036854775807 makes the entry receive-only.
    item: Whether the mint is that of an item (a token of supply one), which moves whole, without an amount or an entry.
    mint: One of the network's mints, or the mint of an item.
    move: "`open` opens the entry that a wallet needs to be paid. What is paid to an entry stays in the vault until its owner withdraws it, so an exchange does not get it. `request` asks for a withdrawal, `cancel` revokes the request, and `withdraw` takes what is available. `close` closes an empty entry after a request of 18446744073709551615 base units, and returns the rent."
    owner: The wallet whose entry `open` opens. The default is `wallet`. An address that is not a wallet is refused, and so is one without a key that has neither an account on Solana nor an entry.
    wallet: The wallet that signs the transaction. It also pays for it, unless `fee_payer` is given.
  VaultSent:
    expired: The transaction never ran and never can, so a new draft is safe to sign. Only the node that built it can tell.
    detail: Why the transaction failed.
    signature: The transaction's signature, in base58.
    state: An `unseen` transaction may still arrive. Send the same bytes again, and do not sign anew.
  VaultSigned:
    transaction: The signed transaction in base64.
  VaultWallet:
    lamports: The wallet's SOL for fees and rent, in lamports.
    mints: The funds by mint, in the order of the network file. Other mints follow, but only if the wallet has an entry in them.
    multisig_vault: The default vault of the multisig whose settings the address holds. It is the address to pay instead.
    of_multisig: Whether the address is an account of Squads, such as a multisig's settings. It cannot sign, so what is paid to it is lost.
    of_vault: Whether the address is the vault's program or one of its accounts. What is paid to it is lost.
    unfinished: A pending height that may have changed these amounts. They can change again when it is completed or rolled back.
    wallet: The wallet's key.
  Versions:
    max: The newest version of the node protocol.
    min: The oldest version of the node protocol.
  Void:
    cause: "`generation` means that a forced withdrawal or a rollback came before the settlement. `omitted` means that the committee settled the height without the intents."
    confirmation: In the status of an intent, the confirmation that it had. It is evidence, and promises nothing.
    generation: The vault's generation in which the intents were confirmed.
    height: The height in which the intents were confirmed.
    intents: The number of intents whose confirmations are void.
    time: When this node found out, in unix seconds.
  VoidEvidence:
    ids: The intents whose confirmations are void. The list is empty once the node has pruned the height.
    slices: All slices of the height and generation that this node has seen, in order.
    void: The void.
  Voids:
    next: The cursor of the next page, omitted on the last.
    voids: A page of the voids, newest first.
  Vote:
    digest: The header's digest. For a round change, that of its lock, or zeros without one.
    kind: The step of the round that the vote belongs to.
    sig: The member's Ed25519 signature, in base58.
    view: The view in which the vote was cast.
  Wallet:
    confirmed_items: The page of items after all confirmed sales. The first page has the purchases. Only a network with a window has it.
    entries: The wallet's balances, one for each mint in which it has an entry.
    height: The last settled height.
    issued: The number of items that the wallet has issued, which `max_items` limits. It is omitted if there are none.
    items: A page of the wallet's items.
    next: The cursor of the next page of items.
    pending: The ids of up to 200 of the wallet's unsettled intents, including accepted ones, and cancelled asks whose successors are expected.
    pending_revokes: The ids of the wallet's unsettled revokes.
    pending_sessions: The wallet's unsettled intents that open sessions, except standing ones.
    pending_standing_sessions: The wallet's unsettled intents that open or replace standing sessions. It is omitted if there are none.
    sessions: The keys that can sign for the wallet, with their limits, except those of standing sessions.
    standing_sessions: The wallet's standing sessions. It is omitted if there are none. The limit of 16 sessions counts both lists.
    wallet: The wallet's key.
  WalletEvent:
    height: The height that the event is about.
    intents: The intents that the wallet signed or that moved its funds or items. An undone height has none.
    state: What has happened to the intents. Only `settled` is final.
    wallet: The wallet's key.
  WebhookMessage:
    data: The wallet, the height and the intents. Amounts are strings of base units, not of whole tokens.
    timestamp: The time of this attempt, as in RFC 3339.
    type: What has happened to the intents.
  Why:
    blocked_by: The wallet's earlier intent that an uncovered one waits behind. A cancel with that intent's nonce frees the others.
    code: A stable code, listed under Codes in /api.md.
    detail: A readable explanation, whose wording can change.
    stalled: >-
      True if waiting does not help, because the wallet's sessions have no room for the intent, or a sale or a revoke has superseded it.
      It is not dropped, so it can still settle until it is cancelled or expires.
  Window:
    closed: Whether the last slice is decided. Nothing more is confirmed until the height is settled.
    due: When the height closes at the latest, in unix seconds, omitted before its first slice.
    generation: The vault's generation. When a forced withdrawal or a rollback raises it, what was decided and not settled is undone.
    height: The height that is being confirmed.
    intents: The number of intents confirmed so far.
    slices: The number of slices decided so far.
  Withdrawal:
    expected: The time by which it can normally be taken while the network runs, in unix seconds.
    amount: The amount that can be taken, in base units.
    acknowledged: Whether a height has been settled or rolled back after the request, so that no quorum can debit what is requested.
    now: The cluster's time when the node read it, in unix seconds.
    ready: Whether the amount can be taken now.
    time: The time from which it can be taken even if the network does nothing, in unix seconds.
