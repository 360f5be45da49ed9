// Refunds (docs/spec/request.md).
import {
  PARADOX_ERROR__CLIENT__NOT_REFUNDABLE, PARADOX_ERROR__CLIENT__REFUSED, ParadoxError, encodeHex, formatDecimal, idDigest, isParadoxError,
  mintOf, parseAmount, parseIntentText, signingKey, textId,
} from '@phantom-paradox/core';
import type { Amount, IntentId, PayIntent, SignedIntent, Signer } from '@phantom-paradox/core';

import { checkWish, idOf } from './arguments.js';
import type { ParadoxClient } from './client.js';
import type { Settings } from './config.js';
import { conflictError } from './conflict.js';
import type { Answer } from './json.js';
import type { Lock } from './lock.js';
import type { Nodes } from './nodes.js';
import { askNonces, margin } from './nonces.js';
import { searchHistory } from './payments.js';
import type { Payment } from './payments.js';
import { fetchStatus } from './status.js';
import type { NetworkTime } from './time.js';
import type { SentIntent } from './wishes.js';

// How far the clocks of nodes may differ, in seconds.
const clockMargin = 300;

/** Who signs a refund, and how much it pays. */
export interface RefundOptions {
  /** The payee's key, or one of its session keys. */
  readonly signer: Signer;
  /** By default, all that was received. The refunds of a payment add up to at most that. */
  readonly amount?: Amount | undefined;
  /** Names one of several refunds of the payment. All calls with one reference pay once, and so do all without one. */
  readonly reference?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A refund that a node has. */
export interface Refund extends SentIntent {
  readonly signed: SignedIntent<PayIntent>;
}

/** The parts of a client that a refund uses. */
export interface Refunder {
  readonly settings: Settings;
  readonly nodes: Nodes;
  readonly time: NetworkTime;
  /** Lets one call at a time refund a payment. */
  readonly lock: Lock;
  readonly payAfter: (check: () => Promise<void>) => ParadoxClient['pay'];
}

const wholeMemo = (id: IntentId): string => `refund ${id.slice('bafkrei'.length)}`;

/** Returns the prefix that the memos of all refunds of a payment share. */
const stemOf = (id: IntentId): string => wholeMemo(id).slice(0, 47);

function refundMemo(id: IntentId, reference: string): string {
  const tag = encodeHex(idDigest(textId(new TextEncoder().encode(`${id} ${reference}`)))).slice(0, 16);
  return reference.trim() === '' ? wholeMemo(id) : `${stemOf(id)} ${tag}`;
}

const refusal = (id: IntentId, detail: string): Error => new ParadoxError(PARADOX_ERROR__CLIENT__NOT_REFUNDABLE, { id, detail });

function money({ network }: Settings, { intent }: Payment, base: bigint): string {
  const { decimals, symbol } = mintOf(network, intent.mint);
  return `${formatDecimal(base, decimals)} ${symbol}`;
}

/** Yields the refunds of a payment that are settled or may settle, whichever machine has made them. */
export async function* findRefunds(settings: Settings, nodes: Nodes, payment: Payment, signal?: AbortSignal): AsyncGenerator<Refund, void, void> {
  const [wallet, stem, seen] = [payment.intent.to, stemOf(payment.id), new Set<IntentId>()];
  const window = Math.ceil(Number(settings.file.params.max_wait_ms) / 1000); // a height's time can be so far ahead
  const since = `${Math.max(1, Number(payment.accepted.header.time) - window - clockMargin)}`;
  const query = new URLSearchParams({ kind: 'pay', direction: 'out', with: payment.from, since });
  const doubt = `they may have a refund of ${payment.id}: ask an archive.`;

  const search = { wallet, query, unsettled: true, wanted: (h: Answer) => h.textOr('memo', '').startsWith(stem), doubt };
  for await (const { id, node, state, intent } of searchHistory(settings, nodes, search, signal)) {
    const alive = state !== 'dropped' && state !== 'unknown' && !seen.has(id);
    if (alive && intent?.kind === 'pay' && intent.from === wallet && intent.to === payment.from && intent.memo?.startsWith(stem)) {
      seen.add(id);
      yield { id, node, state, signed: intent, reference: intent.memo, resumed: true };
    }
  }
}

/** Returns the refund without a reference, if it is settled or may settle. */
export async function findRefund(settings: Settings, nodes: Nodes, payment: Payment, signal?: AbortSignal): Promise<Refund | undefined> {
  for await (const found of findRefunds(settings, nodes, payment, signal)) {
    if (found.reference === wholeMemo(payment.id)) {
      return found;
    }
  }
  return undefined;
}

/** Returns the amount of another refund in the store that may still arrive, which no history shows. The node then offers its nonce. */
async function underWay({ settings, nodes, time }: Refunder, id: IntentId, memo: string, signal?: AbortSignal): Promise<bigint | undefined> {
  for (const { reference, text } of await settings.store.list()) {
    const other = reference !== memo && reference.startsWith(stemOf(id)) ? parseIntentText(settings.network, text) : undefined;
    if (other?.kind === 'pay' && other.expires + margin >= (await time.now(signal))) {
      const { next, taken } = await askNonces(nodes, other.from, signingKey(other), signal);
      if (next !== 0n && other.nonce >= next && !taken.has(other.nonce)) {
        return other.amount;
      }
    }
  }
  return undefined;
}

/** Returns the refund that has the memo. Without one, it throws unless the amount may be signed. */
async function earlierRefund(r: Refunder, paid: Payment, memo: string, amount: bigint, signal?: AbortSignal): Promise<Refund | undefined> {
  const { settings, nodes } = r;
  const unseen = await underWay(r, paid.id, memo, signal); // first, so that the history has all others
  let left = paid.intent.amount;
  for await (const earlier of findRefunds(settings, nodes, paid, signal)) {
    if (earlier.reference !== memo) {
      left -= earlier.signed.amount < left ? earlier.signed.amount : left;
    } else if (earlier.signed.amount !== amount) {
      throw conflictError(settings.network, memo, earlier.id, earlier.signed, earlier.state);
    } else {
      return earlier;
    }
  }

  if (amount > left) {
    throw refusal(paid.id, `${money(settings, paid, amount)} is more than the ${money(settings, paid, left)} that its other refunds leave`);
  }
  if (unseen !== undefined) {
    throw refusal(paid.id, `its refund of ${money(settings, paid, unseen)} may still arrive; repeat that call first, or let it expire`);
  }
  return undefined;
}

/** Signs a refund, or continues the one that has the memo. */
async function submit(r: Refunder, paid: Payment, memo: string, amount: bigint, { signer, signal }: RefundOptions): Promise<Refund> {
  const found = new Error('the payment has this refund');
  let earlier: Refund | undefined;
  const check = async (): Promise<void> => {
    earlier = await earlierRefund(r, paid, memo, amount, signal);
    if (earlier !== undefined) {
      throw found;
    }
  };

  // It looks again once the nonce is chosen: a refund elsewhere is then either seen, or competes for that nonce.
  const { intent } = paid;
  const wish = { signer, from: intent.to, to: intent.from, mint: intent.mint, amount, memo, reference: memo, renew: true };
  try {
    await check();
    return (await r.payAfter(check)(wish, { signal })) as Refund;
  } catch (error) {
    if (error === found) {
      return earlier!;
    }

    // What was never signed, or has lost its nonce, cannot settle. It would hold up the next call.
    const { sig, earlier: attempts } = (await r.settings.store.get(memo)) ?? {};
    if (hasLostNonce(error) || (sig === undefined && attempts === undefined)) {
      await r.settings.store.delete(memo);
    }
    throw error;
  }
}

const hasLostNonce = (error: unknown): boolean =>
  isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && error.context.code === 'nonce_used' && error.context.unanimous;

/** Pays a settled payment back, once for each reference. Of `payment` only the id is believed. */
export async function refund(r: Refunder, payment: string | { readonly id: string }, options: RefundOptions): Promise<Refund> {
  const { settings, nodes } = r;
  checkWish(settings, options, ['amount', 'reference']);
  const id = idOf(settings.network, payment);
  const status = await fetchStatus(settings, nodes, id, options.signal, { all: true });
  const { intent } = status;
  if (status.state !== 'settled' || intent?.kind !== 'pay') {
    throw refusal(id, status.state === 'settled' ? 'it is not a payment' : `it is ${status.state}, not settled`);
  }

  const paid = { id, from: intent.from, intent, accepted: status.accepted };
  const amount = options.amount === undefined ? intent.amount : parseAmount(options.amount, mintOf(settings.network, intent.mint));
  if (amount > intent.amount) {
    throw refusal(id, `${money(settings, paid, amount)} is more than the ${money(settings, paid, intent.amount)} that it paid`);
  }

  const attempt = (): Promise<Refund> => submit(r, paid, refundMemo(id, `${options.reference ?? ''}`), amount, options);
  return r.lock.run(id, () => attempt().catch((error: unknown) => (hasLostNonce(error) ? attempt() : Promise.reject(error))));
}
