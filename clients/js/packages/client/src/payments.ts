import { mintOf } from '@phantom-paradox/core';
import type { IntentId, Key, PayIntent, SignedIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { incompleteError, readIncomplete } from './incomplete.js';
import type { Nodes } from './nodes.js';
import { pages } from './pages.js';
import { fetchStatus } from './status.js';
import type { Acceptance } from './status.js';

// A page covers up to 4,096 events of the vault, so these cover hundreds of millions.
const mostHistoryPages = 100_000;

/** Which payments are looked for. */
export interface PaymentFilter {
  /** The wallet that was paid. */
  readonly to: string;
  /** The memo that the payer signed: the reference of a payment request. */
  readonly memo?: string;
  readonly mint?: string;
  /** Only heights from this time on, such as that of the order. A node that has deleted older heights can then answer completely. */
  readonly since?: Date;
}

/** A settled payment: what the payer signed, and the proof that the committee accepted it. */
export interface Payment {
  readonly id: IntentId;
  readonly from: Key;
  readonly intent: SignedIntent<PayIntent>;
  readonly accepted: Acceptance;
}

/**
 * Yields the settled payments to a wallet, the newest first. A node names them, and each is checked by its signature and its receipt; that none is left
 * out is not proven. If the node lacks heights that may have one, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE follows the last payment.
 * Payments of less than `least` base units are left out.
 */
export async function* findPayments(settings: Settings, nodes: Nodes, filter: PaymentFilter, signal?: AbortSignal, least = 1n): AsyncGenerator<Payment, void, void> {
  const mint = filter.mint === undefined ? undefined : mintOf(settings.network, filter.mint).mint;
  const query = new URLSearchParams({ kind: 'pay', direction: 'in', ...(filter.memo !== undefined && { memo: filter.memo }) });
  if (filter.since !== undefined) {
    query.set('since', `${Math.max(1, Math.floor(filter.since.getTime() / 1000))}`);
  }

  const doubt = 'they may have further payments: ask an archive, or search with `since`.';
  const cursors = new Set<string>();
  const yielded = new Set<IntentId>();
  let incomplete: Error | undefined;
  for await (const page of pages(nodes, `/api/wallets/${filter.to}/history`, query, signal, Infinity)) {
    const next = page.textOr('next', '');
    if (cursors.has(next) || cursors.size === mostHistoryPages) {
      throw page.wrong('the pages of the history do not end');
    }
    cursors.add(next);
    if (page.has('first')) {
      incomplete = incompleteError(page.node, readIncomplete(page), doubt);
    }

    const named = page.objects('history').filter((h) => h.textOr('kind', '') === 'pay' && h.textOr('direction', '') === 'in');
    for (const h of named.filter((h) => filter.memo === undefined || h.textOr('memo', '') === filter.memo)) {
      if (h.has('amount') && h.amount('amount') < least) {
        continue;
      }
      const status = await fetchStatus(settings, nodes, h.id('id'), signal);
      if (status.state === 'unknown' && status.first !== undefined) {
        incomplete = incompleteError(status.node, status, doubt); // its height was deleted meanwhile
      }
      const { intent } = status;
      if (!('accepted' in status) || intent?.kind !== 'pay' || intent.to !== filter.to || intent.amount < least) {
        continue;
      }
      // A past committee can sign for any time within its epoch.
      const { epoch, time } = status.accepted.header;
      if (yielded.has(status.id) || (time < Number(query.get('since')) && (await nodes.committees(signal)).hasEnded(epoch))) {
        continue;
      }
      if ((filter.memo ?? intent.memo) === intent.memo && (mint ?? intent.mint) === intent.mint) {
        yielded.add(status.id);
        yield { id: status.id, from: intent.from, intent, accepted: status.accepted };
      }
    }
  }
  if (incomplete !== undefined) {
    throw incomplete;
  }
}
