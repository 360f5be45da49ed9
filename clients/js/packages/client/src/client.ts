import { PARADOX_ERROR__CLIENT__NODES_DISAGREE, ParadoxError, parseIntentId, parseKey } from '@phantom-paradox/core';
import type {
  Amount, AskInput, BuyInput, CancelInput, Committee, IntentFrame, IntentId, IssueInput, Key, Network, NetworkFile, PayInput, RevokeInput, SessionInput, SignedIntent, Signer,
} from '@phantom-paradox/core';

import { idOf } from './arguments.js';
import type { Identified } from './arguments.js';
import { fetchAskPage, fetchAsks } from './asks.js';
import type { AskFilter, AskPage, OpenAsk } from './asks.js';
import { Bids } from './bids.js';
import type { BidCalls } from './bids.js';
import { charge } from './charge.js';
import type { Charge, ChargeWish } from './charge.js';
import { settle, walletPage } from './config.js';
import type { ParadoxClientConfig, Settings } from './config.js';
import { readEvents } from './events.js';
import type { NetworkEvent } from './events.js';
import { Follower } from './follow.js';
import type { Awaitable, Reached } from './follow.js';
import { Intents } from './intents.js';
import type { Answer } from './json.js';
import { Lock } from './lock.js';
import { Nodes } from './nodes.js';
import type { NodeState } from './nodes.js';
import type { OutboxRecord } from './outbox.js';
import { pages } from './pages.js';
import { ensureCanPay } from './payable.js';
import type { CanPayStep, CanPayWish, PayerParts } from './payable.js';
import { findPayments } from './payments.js';
import type { Payment, PaymentFilter } from './payments.js';
import { findRefund, findRefunds, refund } from './refund.js';
import type { Refund, RefundOptions } from './refund.js';
import { checkRequest, findPayment, formatRequestLink, waitForPayment } from './request.js';
import type { OpenRequest, PaidOptions, PaidState, PaymentIn, RequestInput } from './request.js';
import type { ListedIntent } from './sender.js';
import { fetchPendingSessions, fetchSessions, waitForSession } from './sessions.js';
import type { PendingSession, Session } from './sessions.js';
import { fetchStatus } from './status.js';
import type { IntentStatus } from './status.js';
import { NetworkTime } from './time.js';
import type { ClockReading } from './time.js';
import { Vault, everything, fetchVaultItems, fetchVaultWallet, standing } from './vault.js';
import type { EntryWish, VaultAmountWish, VaultItem, VaultItemWish, VaultWallet, VaultWish } from './vault.js';
import { readWebhook } from './webhook.js';
import type { WebhookCall, WebhookEvent } from './webhook.js';
import { Wishes } from './wishes.js';
import type { SentIntent } from './wishes.js';

/** Ends a call, or an iteration. */
export interface Abortable {
  readonly signal?: AbortSignal | undefined;
}

/** How an intent is looked at. */
export interface StatusOptions extends Abortable {
  /** Has the node ask the members whether they have the intent while it waits: `progress.members` counts them. */
  readonly members?: boolean;
}

/** A wish, and who signs it. Nonce and times are the client's affair. */
export type Wish<Input extends IntentFrame> = Omit<Input, 'from' | 'nonce' | 'created' | 'signer'> & {
  readonly signer: Signer;
  /** The wallet whose funds or items move; by default the signer's. Another one means that the signer holds a session key of it. */
  readonly from?: string;
  /** A name for this wish. Called again with it, also after a restart with a lasting store, the client never makes a second payment. A blank one is none. */
  readonly reference?: string;
  /** Signs the reference anew if its intent has expired and no node knows it as taken. At most one of the two can settle. */
  readonly renew?: boolean;
};

export type { OpenAsk };

/** A session key, its signer, a listed session, or what `openSession` has returned. */
export type SessionKey = string | Signer | { readonly key: string } | SentIntent;

/** A wallet's balance of a mint, in base units. */
export interface Entry {
  readonly mint: Key;
  readonly symbol: string;
  readonly balance: bigint;
  readonly spendable: bigint;
  /** What is spendable after all confirmed intents. Only a network with a window has it. */
  readonly confirmed?: bigint;
  /** Asked for on chain. */
  readonly requested: bigint;
}

/** What nodes tell of a wallet. It is not proven: with `agreement`, so many nodes must tell the same. */
export interface WalletState {
  readonly wallet: Key;
  readonly height: number;
  readonly entries: readonly Entry[];
  readonly items: readonly string[];
  /** The items after all confirmed sales and purchases. Only a network with a window has it. */
  readonly confirmedItems?: readonly string[];
  readonly pending: readonly IntentId[];
}

/** How a wallet is looked at. */
export interface WalletOptions extends Abortable {
  /** How many nodes must tell the same of the same height; 1 by default. */
  readonly agreement?: number;
}

/** Speaks with the nodes of one network. All functions stand alone: take them off the object as you like. */
export interface ParadoxClient extends BidCalls {
  readonly network: Network;
  readonly file: NetworkFile;

  readonly pay: (wish: Wish<PayInput>, options?: Abortable) => Promise<SentIntent>;
  /** Takes a wallet from any state to one in which it can pay an amount, and returns the steps that it needed. It can be repeated at any time. */
  readonly ensureCanPay: (wish: CanPayWish, options?: Abortable) => Promise<readonly CanPayStep[]>;
  /** Pays at most once per wallet and reference, and waits for the outcome. What the wallet cannot afford does not stay pending. After an error, call again. */
  readonly charge: (wish: ChargeWish, options?: Abortable) => Promise<Charge>;
  /** Offers goods. If the wallet has cheaper asks for the item, they stay open: `cheaper` lists them, and `onNotice` is told before the signing. */
  readonly ask: (wish: Omit<Wish<AskInput>, 'item'> & { readonly item: string | SentIntent }, options?: Abortable) => Promise<SentIntent & { readonly cheaper?: readonly OpenAsk[] }>;
  /** Cancels an ask, waits for that, and offers the same at another price. It throws if the ask was sold first. A repeated call makes no further ask. */
  readonly changePrice: (wish: { readonly signer: Signer; readonly ask: Identified; readonly amount: Amount; readonly lifetime?: number }, options?: Abortable) => ReturnType<ParadoxClient['ask']>;
  /** Buys an ask. Its id needs `mint` and `amount`. A wallet's own key first cancels its asks from before it last parted with the item. */
  readonly buy: (wish: Wish<BuyInput> | (Omit<Wish<BuyInput>, 'ask' | 'mint' | 'amount'> & Partial<Pick<BuyInput, 'mint' | 'amount'>> & { readonly ask: Exclude<Identified, string> }), options?: Abortable) => Promise<SentIntent>;
  /** Withdraws an intent that the signer signed. */
  readonly cancel: (wish: Wish<CancelInput> & { readonly intent: Identified }, options?: Abortable) => Promise<SentIntent>;
  readonly issue: (wish: Wish<IssueInput>, options?: Abortable) => Promise<SentIntent>;
  /** Opens a session, or continues an equal opening that has not settled. With 16 sessions, it first revokes a key that has spent all, and waits for that. */
  readonly openSession: (wish: Omit<Wish<SessionInput>, 'key'> & { readonly key: SessionKey }, options?: Abortable) => Promise<SentIntent>;
  /** Ends a key's sessions, and cancels its pending ones. If it has only those, the call can wait for their end, and return a cancel. */
  readonly revokeSession: (wish: Omit<Wish<RevokeInput>, 'key'> & { readonly key: SessionKey }, options?: Abortable) => Promise<SentIntent>;
  /**
   * Waits until the key of a session intent can sign under it. With `prompt_sessions` that is once it is confirmed, unless it replaces a session of
   * the same key and mint. Otherwise it is once it is settled. Throws PARADOX_ERROR__CLIENT__DROPPED where it is dropped.
   */
  readonly waitForSession: (id: Identified, options?: Abortable) => Promise<Reached<'confirmed'>>;
  /** The sessions of a wallet, as one node lists them. */
  readonly sessions: (wallet: string, options?: Abortable) => Promise<readonly Session[]>;
  /** The sessions that a wallet has signed and that cannot sign yet. */
  readonly pendingSessions: (wallet: string, options?: Abortable) => Promise<readonly PendingSession[]>;

  /** Hands in an intent that was signed elsewhere. */
  readonly send: (signed: SignedIntent | SentIntent, options?: Abortable) => Promise<SentIntent>;
  /** Hands in many intents that were signed elsewhere, 256 with each request; each has its own result, in their order. */
  readonly sendAll: (list: readonly (SignedIntent | SentIntent)[], options?: Abortable) => Promise<readonly ListedIntent[]>;
  /** Sends what earlier runs signed and no node is known to have. Call it at the start where the store is lasting. */
  readonly resume: (options?: Abortable) => Promise<readonly SentIntent[]>;
  /** What is kept of wishes whose fate is not known, or that have a reference. */
  readonly outbox: () => Promise<readonly OutboxRecord[]>;
  /** Forgets a reference. The next call with it signs a new intent. */
  readonly forget: (reference: string | { readonly reference: string }) => Promise<void>;

  /** Moves funds or an item of the wallet into the vault. The network counts them once the chain has finalised the transaction, whose signature this gives. */
  readonly deposit: (wish: VaultAmountWish | VaultItemWish, options?: Abortable) => Promise<string>;
  /**
   * Asks for a withdrawal, in place of an earlier one. What is asked for can no longer be spent in the network. If an acknowledged request for less
   * stands, the transaction withdraws that and asks for the rest; one for more loses its protection. If the same request stands, this gives ''.
   */
  readonly requestWithdrawal: (wish: VaultAmountWish | VaultItemWish, options?: Abortable) => Promise<string>;
  readonly cancelWithdrawal: (wish: VaultWish | VaultItemWish, options?: Abortable) => Promise<string>;
  /** Takes what was asked for, once it is ready: `vaultWallet` tells, and `vaultItems` of an item. A receive-only entry stays so. */
  readonly withdraw: (wish: VaultWish | VaultItemWish, options?: Abortable) => Promise<string>;
  /** Asks for the end of an entry. From then on it can neither pay nor be paid; `cancelWithdrawal` takes that back. */
  readonly requestClosing: (wish: VaultWish, options?: Abortable) => Promise<string>;
  /**
   * Makes an entry receive-only: it can be paid and withdrawn from, and cannot pay. Once `vaultWallet` shows the request as acknowledged, no quorum
   * can debit it. `cancelWithdrawal` takes that back.
   */
  readonly receiveOnly: (wish: VaultWish, options?: Abortable) => Promise<string>;
  /** Closes an empty entry once it is ready after `requestClosing`: `vaultWallet` tells. Its rent goes back to the wallet that paid it. */
  readonly close: (wish: VaultWish, options?: Abortable) => Promise<string>;
  /** Tells whether a wallet has an entry of a mint in the vault, and is not closing it: only then can it be paid. */
  readonly hasEntry: (key: string, mint: string, options?: Abortable) => Promise<boolean>;
  /** Opens an entry in the vault for any wallet, so that it can be paid; the signer pays the rent. It is done once the nodes know the entry. */
  readonly openEntry: (wish: EntryWish, options?: Abortable) => Promise<string>;
  /** What `openEntry` costs the signer at most, in lamports. Throws where the entry cannot be opened. */
  readonly openEntryCost: (wish: EntryWish, options?: Abortable) => Promise<bigint>;
  /** What a wallet has outside the vault, and how far its withdrawals are. */
  readonly vaultWallet: (key: string, options?: Abortable) => Promise<VaultWallet>;
  /** The items that a wallet can deposit, and those that it has in the vault. */
  readonly vaultItems: (key: string, options?: Abortable) => Promise<readonly VaultItem[]>;

  /** What became of an intent; accepted and settled are proven by the network file. */
  readonly status: (id: Identified, options?: StatusOptions) => Promise<IntentStatus>;
  /** Yields what became of an intent whenever that or its progress changes, until it is settled or dropped or the signal ends it. */
  readonly follow: (id: Identified, options?: StatusOptions) => AsyncIterable<IntentStatus>;
  /** Waits until an intent is confirmed (without a window: accepted), accepted or settled. Throws PARADOX_ERROR__CLIENT__DROPPED where it is dropped, and PARADOX_ERROR__CLIENT__REFUSED where it is stalled. */
  readonly waitFor: <S extends Awaitable>(id: Identified, state: S, options?: Abortable) => Promise<Reached<S>>;
  /** Yields what happens, until the signal ends it. */
  readonly events: (options?: Abortable) => AsyncIterable<NetworkEvent>;

  readonly wallet: (key: string, options?: WalletOptions) => Promise<WalletState>;
  /** Yields settled payments to a wallet, the newest first, each with its proof: a merchant finds them by the reference of a request. */
  readonly payments: (filter: PaymentFilter, options?: Abortable) => AsyncIterable<Payment>;
  /** Makes a request: its link, for the payer, and a wait for its payment. `page` is by default the first node's wallet page. */
  readonly requestPayment: (request: RequestInput & { readonly amount: Amount; readonly reference: string; readonly page?: string }) => OpenRequest;
  /** The settled payment that has a request's payee, mint and reference, and at least its amount. With `state: 'confirmed'`, a confirmed one counts too. */
  readonly findPayment: (<S extends PaidState>(request: RequestInput, options: PaidOptions<S> & { readonly state: S }) => Promise<PaymentIn<S> | undefined>) &
    ((request: RequestInput, options?: PaidOptions<'settled'>) => Promise<Payment | undefined>);
  /** Waits until `findPayment` finds one. */
  readonly waitForPayment: (<S extends PaidState>(request: RequestInput, options: PaidOptions<S> & { readonly state: S }) => Promise<PaymentIn<S>>) &
    ((request: RequestInput, options?: PaidOptions<'settled'>) => Promise<Payment>);
  /** Checks the signature and the time of a call of a node's webhook, and returns its payments. */
  readonly readWebhook: (call: WebhookCall) => Promise<WebhookEvent>;
  /** Pays a settled payment back to its payer, once for each reference: an earlier refund from any machine is returned as `resumed`. The fee comes on top. */
  readonly refund: (payment: string | { readonly id: string }, options: RefundOptions) => Promise<Refund>;
  /** The refund without a reference, if it is settled or may settle. */
  readonly findRefund: (payment: Payment, options?: Abortable) => Promise<Refund | undefined>;
  /** All refunds of a payment that are settled or may settle. */
  readonly refunds: (payment: Payment, options?: Abortable) => AsyncGenerator<Refund, void, void>;
  /** The asks that a filter selects, at most 10,000. */
  readonly asks: (filter?: AskFilter, options?: Abortable) => Promise<readonly OpenAsk[]>;
  /** One page of `asks`. `after` is the `next` of the page before. */
  readonly askPage: (filter?: AskFilter & { readonly limit?: number; readonly after?: string | undefined }, options?: Abortable) => Promise<AskPage>;
  /** The newest committee that the client has verified, in a proof or in the answers of its nodes. */
  readonly committee: (options?: Abortable) => Promise<Committee>;
  /** How far nodes' clocks are ahead of this machine's. */
  readonly clocks: (options?: Abortable) => Promise<readonly ClockReading[]>;
  /** What is known of the nodes, in the order of the config. */
  readonly nodes: () => readonly NodeState[];
}

/** Makes a client of a network's nodes. It opens no connection before it is asked for something. */
export function createParadoxClient(config: ParadoxClientConfig): ParadoxClient {
  const settings = settle(config);
  const nodes = new Nodes(settings);
  const time = new NetworkTime(settings, nodes);
  const wishes = new Wishes(settings, nodes, time);
  const { network, file, store } = settings;

  const show = (status: IntentStatus): Promise<IntentStatus> => wishes.conclude(status.id, status.state).then(() => status);
  const follower = new Follower(settings, nodes, show, (status, failed) => wishes.noteWait(status, failed));
  const intents = new Intents(settings, nodes, time, wishes, follower);
  const vault = new Vault(settings, nodes, (signer, item, signal) => intents.owner(signer, signal && { signal }).beforeDeposit(item));
  const { pay, payAfter, ask, changePrice, buy, cancel, issue, openSession, revokeSession } = intents;
  const refunder = { settings, nodes, time, lock: new Lock(), payAfter };
  const signedIn = (given: SignedIntent | SentIntent): SignedIntent => ('signed' in given ? given.signed : given);
  const client = Object.freeze<ParadoxClient>({
    network,
    file,
    pay, ask, changePrice, buy, cancel, issue, openSession, revokeSession,
    ...new Bids(settings, nodes, time, wishes.sender, intents).calls(),
    waitForSession: (id, options) => waitForSession(settings, nodes, follower, idOf(network, id), options?.signal),
    sessions: (key, options) => fetchSessions(nodes, parseKey(key), options?.signal),
    pendingSessions: (key, options) => fetchPendingSessions(nodes, parseKey(key), options?.signal),
    ensureCanPay: (w, options) => ensureCanPay(payer, w, options),
    charge: (w, options) => charge(payer, w, options),
    send: (signed, options) => wishes.send(signedIn(signed), '', options?.signal),
    sendAll: (list, options) => wishes.sender.sendAll(list.map(signedIn), options?.signal),
    resume: intents.resume,
    outbox: async () => (await store.list()).filter((r) => r.link === undefined && r.wish !== 'upkeep'),
    forget: (reference) => store.delete(typeof reference === 'object' ? reference.reference : reference),
    deposit: (w, options) => vault.make('deposit', w, options?.signal),
    requestWithdrawal: (w, options) => vault.make('request', w, options?.signal),
    cancelWithdrawal: (w, options) => vault.make('cancel', w, options?.signal),
    withdraw: (w, options) => vault.make('withdraw', w, options?.signal),
    requestClosing: (w, options) => vault.make('request', { ...w, amount: everything }, options?.signal),
    receiveOnly: (w, options) => vault.make('request', { ...w, amount: standing }, options?.signal),
    close: (w, options) => vault.make('close', w, options?.signal),
    hasEntry: (key, mint, options) => vault.hasEntry(parseKey(key), mint, options?.signal),
    openEntry: (w, options) => vault.open(w, options?.signal),
    openEntryCost: (w, options) => vault.openingCost(w, options?.signal),
    vaultWallet: (key, options) => fetchVaultWallet(nodes, parseKey(key), options?.signal),
    vaultItems: (key, options) => fetchVaultItems(nodes, parseKey(key), options?.signal),
    status: (id, options) => fetchStatus(settings, nodes, idOf(network, id), options?.signal, { members: options?.members ?? false }).then(show),
    follow: (id, options) => follower.follow(idOf(network, id), options ?? {}),
    waitFor: (id, state, options) => follower.waitFor(idOf(network, id), state, options?.signal),
    events: (options) => readEvents(settings, nodes, options?.signal),
    wallet: (key, options) => wallet(settings, nodes, parseKey(key), options ?? {}),
    payments: (filter, options) => findPayments(settings, nodes, { ...filter, to: parseKey(filter.to) }, options?.signal),
    requestPayment: ({ page = walletPage(settings), ...input }) => {
      const request = checkRequest(network, input);
      return { ...request, link: formatRequestLink(network, page, request), paid: <S extends PaidState>(options?: PaidOptions<S>) => waitForPayment(settings, nodes, request, options) };
    },
    findPayment: <S extends PaidState>(request: RequestInput, options?: PaidOptions<S>) => findPayment(settings, nodes, request, options),
    waitForPayment: <S extends PaidState>(request: RequestInput, options?: PaidOptions<S>) => waitForPayment(settings, nodes, request, options),
    readWebhook: (call) => readWebhook(network, call, settings.clock.now()),
    refund: (payment, options) => refund(refunder, payment, options),
    refunds: (payment, options) => findRefunds(settings, nodes, payment, options?.signal),
    findRefund: (payment, options) => findRefund(settings, nodes, payment, options?.signal),
    asks: (filter, options) => fetchAsks(settings, nodes, filter ?? {}, options?.signal),
    askPage: (filter, options) => fetchAskPage(settings, nodes, filter ?? {}, options?.signal),
    committee: async (options) => (await nodes.committees(options?.signal)).newest(),
    clocks: (options) => time.readings(options?.signal),
    nodes: () => nodes.states(),
  });
  const payer: PayerParts = { client, settings, time, lock: new Lock() };
  return client;
}

function readWallet(settings: Settings, a: Answer, key: Key): WalletState {
  if (a.key('wallet') !== key) {
    throw a.wrong(`it is of the wallet ${a.text('wallet')}`);
  }
  return {
    wallet: key,
    height: a.number('height'),
    entries: a.objects('entries').map((e) => {
      const mint = settings.network.mints.find((m) => m.mint === e.text('mint'));
      if (mint === undefined) {
        throw a.wrong(`${e.text('mint')} is not a mint of the network`);
      }
      const confirmed = e.has('confirmed') && { confirmed: e.amount('confirmed') };
      return { ...confirmed, mint: mint.mint, symbol: mint.symbol, balance: e.amount('balance'), spendable: e.amount('spendable'), requested: e.amount('requested') };
    }),
    items: a.texts('items'),
    ...(a.has('confirmed_items') && { confirmedItems: a.texts('confirmed_items') }),
    pending: a.texts('pending').map(parseIntentId),
  };
}

async function wallet(settings: Settings, nodes: Nodes, key: Key, options: WalletOptions): Promise<WalletState> {
  const agreement = options.agreement ?? 1;
  if (agreement > 1) {
    return agreed(settings, nodes, key, agreement, options.signal);
  }
  let state: WalletState | undefined;
  for await (const page of pages(nodes, `/api/wallets/${key}`, new URLSearchParams(), options.signal)) {
    const read = readWallet(settings, page, key);
    const confirmed: Partial<WalletState> | undefined = state?.confirmedItems && { confirmedItems: [...state.confirmedItems, ...(read.confirmedItems ?? read.items)] };
    state = state === undefined ? read : { ...state, ...confirmed, items: [...state.items, ...read.items] };
  }
  return state!;
}

// How often nodes are asked anew where they are at different heights.
const alignments = 20;

/**
 * Asks all nodes until so many are at one height. Two that go on telling different things of one height are an error; for a moment they may, since one
 * sees a deposit before the other.
 */
async function agreed(settings: Settings, nodes: Nodes, key: Key, agreement: number, signal?: AbortSignal): Promise<WalletState> {
  const balances = (s: WalletState): string => s.entries.map((e) => `${e.symbol} ${e.balance}, requested ${e.requested}`).concat(s.items).sort().join('; ');
  let answers: { node: string; answer: string }[] = [];
  for (let k = 0; k < alignments; k++) {
    const all = await nodes.askAll({ path: `/api/wallets/${key}?limit=200`, signal }, (a) => readWallet(settings, a, key))
      .then((told) => nodes.witnessed(told, signal));
    answers = all.map(({ node, answer }) => ({ node, answer: `height ${answer.height}: ${balances(answer)}` }));
    const differs = (a: WalletState, b: WalletState): boolean => a.height === b.height && balances(a) !== balances(b);
    const disagree = all.some((a) => all.some((b) => differs(a.answer, b.answer)));
    for (const { answer } of all) {
      const same = all.map((o) => o.answer).filter((o) => o.height === answer.height);
      if (!disagree && same.length >= agreement) {
        return vouchedFor(answer, same, agreement);
      }
    }
    await settings.clock.sleep(settings.pollInterval, signal);
  }
  throw new ParadoxError(PARADOX_ERROR__CLIENT__NODES_DISAGREE, { what: `the wallet ${key}: fewer than ${agreement} tell the same of one height`, answers });
}

/** Limits what honest nodes of one height can differ in to what `agreement` of them report: amounts that are not settled, and confirmed items. */
function vouchedFor({ wallet, height, entries, items, pending }: WalletState, all: readonly WalletState[], agreement: number): WalletState {
  const atLeast = (mint: Key, field: 'spendable' | 'confirmed'): bigint | undefined =>
    all.flatMap((s) => s.entries.find((e) => e.mint === mint)?.[field] ?? []).sort((a, b) => Number(b - a))[agreement - 1];
  const vouched = entries.map(({ mint, symbol, balance, requested }) => {
    const confirmed = atLeast(mint, 'confirmed');
    return { mint, symbol, balance, requested, spendable: atLeast(mint, 'spendable') ?? 0n, ...(confirmed !== undefined && { confirmed }) };
  });

  const lists = all.flatMap((s) => (s.confirmedItems ? [s.confirmedItems] : []));
  const confirmedItems = [...new Set(lists.flat())].filter((item) => lists.filter((l) => l.includes(item)).length >= agreement);
  return { wallet, height, entries: vouched, items, pending, ...(lists.length >= agreement && { confirmedItems }) };
}
