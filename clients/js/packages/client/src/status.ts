import {
  PARADOX_ERROR__CLIENT__NODE_LIED, PARADOX_ERROR__CLIENT__NODE_PROBLEM, ParadoxError, intentFromJson, isParadoxError, parseReceipt, verifyIntent, verifyReceipt,
} from '@phantom-paradox/core';
import type { Header, IntentId, Network, Receipt, RefusalCode, SignedIntent } from '@phantom-paradox/core';

import { detached } from './committees.js';
import type { Committees } from './committees.js';
import type { Settings } from './config.js';
import { readConfirmed, readVoid } from './confirmed.js';
import type { Confirmed, Void } from './confirmed.js';
import type { Question } from './exchange.js';
import { readIncomplete } from './incomplete.js';
import { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { describeWait, readProgress } from './progress.js';
import type { Progress } from './progress.js';
import { anySignal, throwIfAborted } from './signals.js';
import { unreadableIn } from './unreadable.js';
import type { Unreadable } from './unreadable.js';

/** Why an intent waits, or was dropped. */
export interface Why {
  readonly code: RefusalCode;
  readonly detail: string;
  /** The earlier intent of the same wallet that an uncovered one waits behind. */
  readonly blockedBy?: IntentId;
  /** Set if waiting does not help, as when its session has run out. It is not dropped, and may still settle. */
  readonly stalled?: true;
}

/** The decision that took an intent, proven: the receipt was checked here, by the network file. */
export interface Acceptance {
  readonly height: number;
  /** The header that the committee signed. */
  readonly header: Header;
  readonly receipt: Receipt;
}

/** The transactions that brought a height on chain, as the node tells them: the vault on Solana is their proof. */
export interface SettledOnChain {
  readonly slot: number;
  readonly transactions: readonly string[];
}

/** What became of an intent. `node` is the one that told it. */
export type IntentStatus = { readonly id: IntentId; readonly node: string; readonly intent?: SignedIntent; readonly progress?: Progress } & {
  /** Set while the intent has a confirmation that counts. Its state is `pending` or `accepted` meanwhile. */
  readonly confirmed?: Confirmed;
  /** Set if a confirmation of the intent has become void. `follow` sets it only in the first status that shows this. */
  readonly voided?: true;
  /** The latest void that the node reports. It stays when the intent is confirmed again, settles or is dropped. */
  readonly void?: Void;
  /** Set if upkeep has moved an ask. All members but `id` then describe its latest successor. In mid-move, the offer is pending. */
  readonly successor?: IntentId;
} & (
  | {
      readonly state: 'unknown';
      /** Set if the node lacks heights below this one. One of them may have settled the intent. */
      readonly first?: number;
      /** The ranges of heights that it lacks, if it names them. */
      readonly missing?: readonly { readonly first: number; readonly last: number }[];
      /** Up to 8 HTTP APIs that may have the intent, if the node has deleted old heights. They are the node's claim, and the client does not ask them. */
      readonly archives?: readonly string[];
    }
  | { readonly state: 'pending'; readonly why: Why | undefined }
  | { readonly state: 'accepted'; readonly accepted: Acceptance }
  | { readonly state: 'settled'; readonly accepted: Acceptance; readonly settled: SettledOnChain }
  | { readonly state: 'dropped'; readonly why: Why }
);

/** The state of an intent. */
export type IntentState = IntentStatus['state'];

/** Reports whether waiting does not help a pending intent. */
export const isStalled = (s: IntentStatus): boolean => s.state === 'pending' && s.why?.stalled === true;

function lie(a: Answer, claim: string, detail: string, cause?: unknown): Error {
  return new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim, detail }, { cause });
}

/** How many nodes that agree outweigh the word of a single one. */
export const outvoting = 3;

/** How the nodes are asked about an intent. */
export interface LookOptions {
  /** Asks all nodes unless the first has a proof: a node can be behind, or keep a decision to itself. */
  readonly all?: boolean;
  /** Asks all nodes unless the first shows it as settled: a node can lose sight of the chain. */
  readonly final?: boolean;
  /** The intent, which the caller wants settled. If any node knows it, those that do not get it. */
  readonly share?: SignedIntent | undefined;
  /** When the intent expires, in case a node does not show it. */
  readonly expires?: bigint | undefined;
  /** Receives the status that each node gives. */
  readonly heard?: IntentStatus[] | undefined;
  readonly members?: boolean;
  readonly wait?: boolean;
  /** The caller can wait a moment for others, if the client has many waits. */
  readonly isPatient?: boolean;
}

/**
 * Asks the nodes about an intent. The first answer counts if it has a proof, or if the intent just waits. Otherwise all nodes are asked.
 * It throws UNREADABLE if a node shows the intent in a later format or an unknown mint, and none shows a readable one.
 */
export async function fetchStatus(settings: Settings, nodes: Nodes, id: IntentId, signal?: AbortSignal, options: LookOptions = {}): Promise<IntentStatus> {
  const { wait, members } = options;
  const query = wait ? '?wait=confirmed' : members ? '?members=true' : '';
  const listed = query === '' && { statusOf: id, isPatient: options.isPatient === true && nodes.crowd.isCrowded };
  const question = { path: `/api/intents/${id}${query}`, signal, accept: [404], ...listed };
  let unreadable: Unreadable | undefined;
  const read = async (a: Answer): Promise<IntentStatus> => {
    unreadable ??= unreadableIn(settings.network, a, id);
    const told = await readStatus(settings, nodes, a, id, signal);
    options.heard?.push(told);
    return told;
  };

  const status = await bestStatus(settings, nodes, question, read, options).catch((error: unknown) => {
    throwIfAborted(signal);
    throw unreadable ?? error;
  });
  if (unreadable !== undefined && status.intent === undefined) {
    throw unreadable; // a node that has yet to upgrade does not know such an intent
  }

  const given = nodes.given.get(id);
  if (given !== undefined && (status.state === 'settled' || status.state === 'dropped')) {
    given.since = undefined;
  }
  return status;
}

async function bestStatus(
  { clock }: Settings, nodes: Nodes, question: Question, read: (a: Answer) => Promise<IntentStatus>, options: LookOptions,
): Promise<IntentStatus> {
  const first = await nodes.ask(question, read);
  const given = nodes.given.get(first.id);
  const isOverdue = given !== undefined && first.confirmed === undefined && nodes.isOverdue(first.id);
  const hasExpired = (s: IntentStatus): boolean =>
    (s.intent?.expires ?? options.expires ?? Infinity) < clock.now() / 1000 + nodes.clockOffset;
  const justWaits = first.state === 'pending' && !isStalled(first) && !hasExpired(first) && !options.all && options.share === undefined;
  const suffices = (isProven(first) || justWaits) && !options.final && !isOverdue;
  if (first.state === 'settled' || suffices || nodes.order().every((node) => node === first.node)) {
    return first;
  }

  if (isOverdue) {
    given.since = clock.now();
  }

  const askAll = async (): Promise<IntentStatus[]> => {
    // Once one node has a proof, the lookups of a crowd must not stay in the queue of a slow one.
    const ended = new AbortController();
    const asked = question.isPatient ? { ...question, signal: anySignal(question.signal, ended.signal) } : question;
    const answers = await nodes.askAll(asked, read, (s) => s.state === 'settled').catch(() => []);
    ended.abort();
    throwIfAborted(question.signal);
    return [...new Map([first, ...answers.map((a) => a.answer)].map((s) => [s.node, s])).values(), ...(isProven(first) ? [first] : [])];
  };
  const all = await askAll();
  const best = bestOf(all);

  // No other node takes an expired intent, so a single one could keep its wish from being renewed for good.
  const unaware = all.filter((s) => verdictOf(s) === 'unknown');
  const isOutvoted = unaware.length >= Math.max(outvoting, all.length - 1);
  if (isOutvoted && hasExpired(best) && !isProven(best) && best.state !== 'dropped') {
    return unaware[0]!;
  }

  // The node that has taken the intent may keep it to itself. A drop stands against one other node, until the call is repeated.
  const lacking = all.filter((s) => s.state === 'unknown').map((s) => s.node);
  const isDoubted = best.state === 'dropped' ? lacking.length > 1 : isOverdue || isStalled(best);
  const own = isDoubted && given?.since !== undefined ? given.signed : undefined;
  const signed = best.state === 'unknown' ? own : (own ?? options.share);
  if (signed === undefined || lacking.length === 0 || isProven(best)) {
    return best;
  }
  await nodes.share(signed, lacking, question.signal);
  return bestOf(await askAll());
}

const isProven = (s: IntentStatus): boolean => 'accepted' in s || s.confirmed !== undefined;

// What a status can say, in the order in which it is believed if equally many nodes say it. A node that lacks heights
// comes before one that does not know the intent, which may only be behind.
const verdicts = ['settled', 'accepted', 'confirmed', 'pending', 'held up', 'stalled', 'dropped', 'incomplete', 'unknown'] as const;

function verdictOf(s: IntentStatus): (typeof verdicts)[number] {
  if (s.confirmed !== undefined && !('accepted' in s)) {
    return 'confirmed';
  }
  if (s.state === 'pending' && s.why !== undefined) {
    return s.why.stalled ? 'stalled' : 'held up';
  }
  return s.state === 'unknown' && s.first !== undefined ? 'incomplete' : s.state;
}

/** Returns the best proof, or else what most of the nodes say that know the intent. */
function bestOf(all: readonly IntentStatus[]): IntentStatus {
  const votes = (s: IntentStatus): number => (s.state === 'unknown' ? 0 : all.filter((other) => verdictOf(other) === verdictOf(s)).length);
  const weight = (s: IntentStatus): number => (isProven(s) ? all.length : votes(s));
  const rank = (s: IntentStatus): number => verdicts.indexOf(verdictOf(s));
  return [...all].sort((a, b) => weight(b) - weight(a) || rank(a) - rank(b))[0]!;
}

/** Reads what a node tells of an intent, and checks what can be proven. */
export async function readStatus(settings: Settings, nodes: Nodes, a: Answer, id: IntentId, signal?: AbortSignal): Promise<IntentStatus> {
  if (a.has('code') && !a.has('state')) {
    return { id, node: a.node, state: 'unknown', ...readIncomplete(a) };
  }
  if (a.id('id') !== id) {
    throw lie(a, 'an intent', `it was asked for ${id} and told of ${a.text('id')}`);
  }
  const progress = readProgress(a);
  const base = { id, node: a.node, ...readIntent(settings, nodes, a, id), ...(await readConfirmed(settings, nodes, a, id, signal)), ...readVoid(a), ...(progress && { progress }) };
  const state = a.text('state');
  switch (state) {
    case 'pending':
      return { ...base, state, why: a.has('pending') ? readWhy(a.object('pending')) : undefined };
    case 'dropped':
      return { ...base, state, why: a.has('dropped') ? readWhy(a.object('dropped')) : { code: 'undone', detail: '' }, ...(a.has('successor') && { successor: a.id('successor') }) };
    case 'accepted':
      return { ...base, state, accepted: await readAcceptance(settings, nodes, a, id, signal) };
    case 'settled': {
      const s = a.object('settled');
      return { ...base, state, accepted: await readAcceptance(settings, nodes, a, id, signal), settled: { slot: s.number('slot'), transactions: s.texts('transactions') } };
    }
    default:
      throw a.wrong(`state is "${state.slice(0, 40)}"`);
  }
}

function readWhy(a: Answer): Why {
  return { code: a.text('code') as RefusalCode, detail: a.textOr('detail', ''), ...(a.has('blocked_by') && { blockedBy: a.id('blocked_by') }), ...(a.raw('stalled') === true && { stalled: true }) };
}

/** Reads an intent that a node shows, which must be signed and have the id. */
function readIntent(settings: Settings, nodes: Nodes, a: Answer, id: IntentId): { intent?: SignedIntent } {
  if (!a.has('intent')) {
    return {};
  }

  const json = JSON.stringify(a.raw('intent'));
  const last = nodes.shown.get(id);
  const intent = last?.json === json ? last.intent : provenIntent(settings, a, json, id);
  nodes.shown.set(id, { json, intent });
  return { intent: { ...intent, ...('actions' in intent && { actions: [...intent.actions] }) } }; // Its holder may alter it.
}

/** Reads an intent from a node's JSON and checks its signature and its id. */
export function provenIntent(settings: Settings, a: Answer, json: string, id: IntentId): SignedIntent {
  const unreadable = unreadableIn(settings.network, a, id);
  if (unreadable !== undefined) {
    throw unreadable;
  }

  let intent: SignedIntent;
  let actual: IntentId;
  try {
    intent = intentFromJson(settings.network, json);
    actual = verifyIntent(settings.network, intent);
  } catch (cause) {
    throw lie(a, `the intent ${id}`, cause instanceof Error ? cause.message : String(cause), cause);
  }
  if (actual !== id) {
    throw lie(a, `the intent ${id}`, `what it shows has the id ${actual}`);
  }
  return intent;
}

async function readAcceptance(settings: Settings, nodes: Nodes, a: Answer, id: IntentId, signal?: AbortSignal): Promise<Acceptance> {
  const accepted = a.object('accepted');
  const height = accepted.number('height');
  const batch = accepted.text('batch');
  const committees = await nodes.committees(signal);
  const created = (): bigint | undefined => readIntent(settings, nodes, a, id).intent?.created;
  const verify = (source: Answer, value: unknown): Proof => proven(settings, committees, source, value, id, created);

  const { node, header, receipt } = accepted.has('proof')
    ? verify(a, accepted.raw('proof'))
    : await fetchProof(nodes, a, height, id, verify, signal);
  if (header.height !== BigInt(height) || header.batch !== batch) {
    const detail = `its proof is of height ${header.height} and batch ${header.batch}, it told of ${height} and ${batch}`;
    // Another node's proof can be of a height that the chain has undone.
    throw node === a.node ? lie(a, `the acceptance of ${id}`, detail) : a.wrong(detail);
  }
  return { height, header, receipt };
}

/** A verified receipt, and the node that has sent it. */
type Proof = Omit<Acceptance, 'height'> & { readonly node: string };

/** Asks for a proof that the status left out, of whichever node has it. A false one counts against that node. */
async function fetchProof(
  nodes: Nodes, a: Answer, height: number, id: IntentId, verify: (source: Answer, value: unknown) => Proof,
  signal?: AbortSignal,
): Promise<Proof> {
  const path = `/api/rounds/${height}/proof/${id}`;
  const read = (p: Answer): Proof => verify(p, Object.fromEntries(receiptMembers.map((m) => [m, p.raw(m)])));
  try {
    return await nodes.ask({ path, signal }, read);
  } catch (error) {
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM)) {
      throw a.wrong(`it tells that ${id} is accepted in height ${height}, and no node has a proof`);
    }
    throw error;
  }
}

// What a receipt is made of.
const receiptMembers = [
  'id', 'height', 'leaf', 'index', 'size', 'path', 'outcome_root', 'header', 'header_body', 'certificate', 'epochs',
  'epochs_omitted',
] as const;

function proven(
  settings: Settings, committees: Committees, a: Answer, value: unknown, id: IntentId, created: () => bigint | undefined,
): Proof {
  const claim = `the acceptance of ${id}`;
  let receipt: Receipt | undefined;
  let header: Header;
  try {
    ({ proof: receipt, body: header } = committees.receipts.verify(value, () => {
      receipt = committees.complete(value, parseReceipt);
      const options = { least: settings.least, epochVerifier: committees.verifier, hash: settings.network.hash };
      return { proof: receipt, body: verifyReceipt(settings.file, receipt, options) };
    }));
    committees.admitReceipt(receipt.epochs, header, committees.hasEnded(header.epoch) ? created() : undefined);
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    throw committees.isOutdated(receipt) ? a.wrong(`${claim}: ${detail}`) : lie(a, claim, detail, cause);
  }
  if (receipt.id !== id) {
    throw lie(a, claim, `its proof is that of ${receipt.id}`);
  }
  const members = header.members?.map((member) => ({ ...member }));
  return { node: a.node, header: { ...header, ...(members && { members }) }, receipt: detached(receipt) };
}

const sentences: { readonly [code: string]: string } = {
  uncovered: 'The funds are not there yet: it waits for a payment or a deposit until it expires.',
  deferred: 'This height has no room for it: it is taken in a later one.',
  undone: 'The chain undid the height that had accepted it: it waits again.',
  expired: 'The node says that its time is over: repeat the same call, which pays at most once.',
  cancelled: 'A cancel withdrew it.',
  nonce_used: 'The node says that another intent has used its nonce: repeat the same call, which pays at most once.',
  no_entry: 'The payer or the payee has no entry in the vault for this mint, or is closing it: it waits for one until it expires.',
  not_yet_valid: 'Its time has not begun: it waits. Check the clock that it was signed by.',
  ask_taken: 'Another one buys it, or it is not for sale any more: look for another offer.',
  unknown_ask: 'The offer is not known yet: it waits for it until it expires.',
  unknown_item: 'No height has the item yet: it waits for it until it expires.',
  not_the_owner: 'The seller does not hold the item yet: it waits for that until it expires.',
  too_large: 'The issuer has made as many items as the network allows (max_items): issue from another wallet.',
  item_exists: 'There is such an item already: choose another name.',
  unknown_session: 'The key has no session: open one, and repeat the same call.',
  session_expired: 'The session is over: open another one, and repeat the same call.',
  session_volume: 'It is more than the session may still spend: open one with a larger volume.',
  over_budget: 'It is more than the budget has left: it waits for the renewal or a raise until it expires.',
  fee_raised: 'The network has raised its fee: run `paradox network update`, and repeat the same call.',
  session_exists: 'The key has a session for this mint already: end that one first.',
  too_many_sessions: 'The wallet has as many sessions as it can have: end one first.',
};

/** The sentences for a pending intent where those above would advise signing again: it may still settle. */
const notFinal: { readonly [code: string]: string } = {
  expired: 'Its time is over, but a height that is under way may hold it: wait until it is dropped, and then repeat the same call.',
  unknown_session: 'The key has no session now, but it may still settle: wait until it is dropped, and then repeat the same call.',
  session_expired: 'The session is over, but it may still settle: wait until it is dropped, and then repeat the same call.',
};

/** The sentences for a drop where those above would advise a further intent. The node can have kept this one, and let it settle. */
const unproven: { readonly [code: string]: string } = {
  ask_taken: "The node says that the offer is taken: check the wallet's history before you buy another.",
  item_exists: 'The node says that there is such an item already: check that it is not yours before you choose another name.',
  too_large: 'The node says that the issuer has as many items as the network allows (max_items): check that this is not among them.',
  session_exists: 'The node says that the key has a session for this mint already, which may be this one: repeat the same call, which opens at most one.',
};

/** Why an offer waits between a cancel and its successor. */
export const movingDetail = 'its seller is moving it to a new nonce, and it can be bought again after that';

// How a node begins the detail of a revoke that has stopped its key (ledger/uniontop.go). One that only lacks room has the same code.
const keyIsStopped = 'the key has a part in this height';

/** A sentence for a person: what the state means, and what to do, if anything. With the network, amounts are in it. */
export function describeStatus(status: IntentStatus, network?: Network): string {
  return (status.voided || status.void ? 'Its earlier confirmation is void. ' : '') + describeState(status, network);
}

function describeState(status: IntentStatus, network?: Network): string {
  if (status.state === 'pending' && status.confirmed !== undefined) {
    const pays = status.intent?.kind === 'session' || status.intent?.kind === 'revoke' ? '' : ' What it pays can be spent now.';
    return `It is confirmed, and settles with height ${status.confirmed.height}.${pays}`;
  }
  switch (status.state) {
    case 'unknown':
      return status.first === undefined
        ? 'No node has it: send it again.'
        : `No node has it, but it may be settled: the node lacks heights before ${status.first}. Ask an archive before you sign a new one.`;
    case 'pending':
      if (status.intent?.kind === 'revoke' && status.why?.code === 'deferred' && status.why.detail.startsWith(keyIsStopped)) {
        return 'The network takes nothing more from the key, and its sessions end with the next settlement.';
      }
      if (status.why?.detail === movingDetail) {
        return `It waits: ${movingDetail}.`;
      }
      if (status.why?.stalled) {
        return `It is stalled: ${status.why.detail}. It stays pending until it is cancelled or expires.`;
      }
      if (status.why?.blockedBy !== undefined) {
        return `It waits behind ${status.why.blockedBy}, an earlier intent of the wallet whose funds are not there yet: deposit them, or cancel that one with the key that signed it.`;
      }
      return describeWait(status.progress, network) ?? notFinal[status.why?.code ?? ''] ?? sentences[status.why?.code ?? ''] ?? (status.why === undefined ? 'It waits for the next height.' : `It waits: ${status.why.code}. ${status.why.detail}`.trim());
    case 'accepted':
      return status.progress?.step === 'on_chain'
        ? `The chain has height ${status.accepted.height}; it is final within seconds.`
        : `The committee has accepted it in height ${status.accepted.height}; the chain has not finalised that yet.`;
    case 'settled':
      return `It is settled: height ${status.accepted.height} is final on chain.`;
    case 'dropped':
      return unproven[status.why.code] ?? sentences[status.why.code] ?? `It was dropped: ${status.why.code}. ${status.why.detail}`.trim();
  }
}
