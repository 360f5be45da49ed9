// Refunds (docs/spec/request.md).
import {
  PARADOX_ERROR__CLIENT__NOT_REFUNDABLE, ParadoxError, formatDecimal, mintOf, parseAmount, parseIntentId,
} from '@phantom-paradox/core';
import type { Amount, IntentId, PayIntent, SignedIntent, Signer } from '@phantom-paradox/core';

import type { ParadoxClient } from './client.js';
import type { Settings } from './config.js';
import { conflictError } from './conflict.js';
import type { Nodes } from './nodes.js';
import { searchHistory } from './payments.js';
import type { Payment } from './payments.js';
import { fetchStatus } from './status.js';
import type { SentIntent } from './wishes.js';

// How far the clocks of nodes may differ, in seconds.
const clockMargin = 300;

/** Who signs a refund, and how much it pays. */
export interface RefundOptions {
  /** The payee's key, or one of its session keys. */
  readonly signer: Signer;
  /** At most what was received, which is the default. A payment has one refund, also if that is a part. */
  readonly amount?: Amount | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A refund that a node has. */
export interface Refund extends SentIntent {
  readonly signed: SignedIntent<PayIntent>;
}

const refundMemo = (id: IntentId): string => `refund ${id.slice('bafkrei'.length)}`;

/** Returns the refund of a payment that is settled or may settle, whichever machine has made it. */
export async function findRefund(
  settings: Settings, nodes: Nodes, payment: Payment, signal?: AbortSignal,
): Promise<Refund | undefined> {
  const [wallet, memo] = [payment.intent.to, refundMemo(payment.id)];
  const window = Math.ceil(Number(settings.file.params.max_wait_ms) / 1000); // a height's time can be so far ahead
  const since = `${Math.max(1, Number(payment.accepted.header.time) - window - clockMargin)}`;
  const query = new URLSearchParams({ kind: 'pay', direction: 'out', memo, with: payment.from, since });
  const doubt = `they may have a refund of ${payment.id}: ask an archive.`;

  const search = { wallet, query, unsettled: true, wanted: () => true, doubt };
  for await (const { id, node, state, intent } of searchHistory(settings, nodes, search, signal)) {
    const alive = state !== 'dropped' && state !== 'unknown';
    if (alive && intent?.kind === 'pay' && intent.from === wallet && intent.to === payment.from && intent.memo === memo) {
      return { id, node, state, signed: intent, reference: memo, resumed: true };
    }
  }
  return undefined;
}

/** Pays a settled payment back, once. Of `payment` only the id is believed. */
export async function refund(
  settings: Settings, nodes: Nodes, payAfter: (check: () => Promise<void>) => ParadoxClient['pay'],
  payment: string | { readonly id: string }, { signer, amount: part, signal }: RefundOptions,
): Promise<Refund> {
  const id = parseIntentId(typeof payment === 'string' ? payment : payment.id);
  const refuse = (detail: string): Error => new ParadoxError(PARADOX_ERROR__CLIENT__NOT_REFUNDABLE, { id, detail });
  const status = await fetchStatus(settings, nodes, id, signal, { all: true });
  const { intent } = status;
  if (status.state !== 'settled' || intent?.kind !== 'pay') {
    throw refuse(status.state === 'settled' ? 'it is not a payment' : `it is ${status.state}, not settled`);
  }

  const mint = mintOf(settings.network, intent.mint);
  const amount = part === undefined ? intent.amount : parseAmount(part, mint);
  if (amount > intent.amount) {
    const money = (base: bigint): string => `${formatDecimal(base, mint.decimals)} ${mint.symbol}`;
    throw refuse(`${money(amount)} is more than the ${money(intent.amount)} that it paid`);
  }

  const memo = refundMemo(id);
  const paid = { id, from: intent.from, intent, accepted: status.accepted };
  const found = new Error('the payment has a refund');
  let earlier: Refund | undefined;
  const check = async (): Promise<void> => {
    earlier = await findRefund(settings, nodes, paid, signal);
    if (earlier !== undefined && earlier.signed.amount !== amount) {
      throw conflictError(settings.network, memo, earlier.id, earlier.signed, earlier.state);
    }
    if (earlier !== undefined) {
      throw found;
    }
  };

  // It looks again once the nonce is chosen: a refund elsewhere is then either seen, or competes for that nonce.
  const wish = { signer, from: intent.to, to: intent.from, mint: intent.mint, amount, memo, reference: memo, renew: true };
  try {
    await check();
    return (await payAfter(check)(wish, { signal })) as Refund;
  } catch (error) {
    if (error !== found) {
      throw error;
    }
    return earlier!;
  }
}
