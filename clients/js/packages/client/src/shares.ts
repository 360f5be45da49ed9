// The shares that a wallet has received of payments and sales.
import { mintOf, shareOf } from '@phantom-paradox/core';
import type { AskIntent, BuyIntent, IntentId, Key, PayIntent, SignedIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { incompleteError } from './incomplete.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { isBackdated, queryOf, searchHistory } from './payments.js';
import type { PaymentFilter } from './payments.js';
import { fetchStatus } from './status.js';
import type { Acceptance } from './status.js';
import { isUnreadable, keepUnreadable, lacksMint } from './unreadable.js';

/** A wallet's share of a settled payment or sale, with the signed intents that show it and the proof of acceptance. */
export type ReceivedShare = {
  /** The id of the payment or the buy. */
  readonly id: IntentId;
  /** The payer or the buyer. */
  readonly from: Key;
  /** The wallet that has received the share. */
  readonly to: Key;
  readonly mint: Key;
  /** The share, in base units. */
  readonly amount: bigint;
  readonly accepted: Acceptance;
} & Source;

type Source =
  | { readonly kind: 'pay'; readonly intent: SignedIntent<PayIntent> }
  | { readonly kind: 'buy'; readonly intent: SignedIntent<BuyIntent>; readonly ask: SignedIntent<AskIntent> };

const doubt = 'they may have further shares: ask an archive, or search with `since`.';

/** Returns the intents that show the shares of a payment or a buy, or the error that says why its ask is missing. */
async function sourceOf(
  settings: Settings, nodes: Nodes, intent: SignedIntent<PayIntent | BuyIntent>, signal?: AbortSignal,
): Promise<Source | Error | undefined> {
  if (intent.kind === 'pay') {
    return { kind: 'pay', intent };
  }

  // The buy names its ask by the hash of its text, so the buy's receipt proves the ask's shares too.
  const status = await fetchStatus(settings, nodes, intent.ask, signal, { final: true }).catch(keepUnreadable);
  if (isUnreadable(status)) {
    return status;
  }
  if (status.state === 'unknown' && status.first !== undefined) {
    return incompleteError(status.node, status, doubt);
  }
  return status.intent?.kind === 'ask' ? { kind: 'buy', intent, ask: status.intent } : undefined;
}

/** Yields the settled shares of a wallet, the newest first. It proves them, and fails, as `findPayments` does. */
export async function* findShares(
  settings: Settings, nodes: Nodes, filter: PaymentFilter & { readonly to: Key }, signal?: AbortSignal,
): AsyncGenerator<ReceivedShare, void, void> {
  const { to, memo } = filter;
  const mint = filter.mint === undefined ? undefined : mintOf(settings.network, filter.mint).mint;
  const query = queryOf(filter, {});
  const wanted = (row: Answer): boolean => row.raw('leg') === 'share' && row.raw('direction') === 'in' &&
    !(mint !== undefined && lacksMint(settings.network, row.raw('mint')));

  const seen = new Set<IntentId>();
  let missing: Error | undefined;
  const deniesOne = (): boolean => memo !== undefined && seen.size === 0;
  const search = { wallet: to, query, unsettled: false, wanted, doubt, isLookUp: false, deniesOne };
  for await (const status of searchHistory(settings, nodes, search, signal)) {
    const { id, intent } = status;
    if (status.state !== 'settled' || (intent?.kind !== 'pay' && intent?.kind !== 'buy') || seen.has(id)) {
      continue;
    }
    const isSelected = (mint ?? intent.mint) === intent.mint && (memo === undefined || memoOf(intent) === memo);
    if (!isSelected || (await isBackdated(nodes, status.accepted, query, signal))) {
      continue;
    }

    const source = await sourceOf(settings, nodes, intent, signal);
    if (source === undefined || source instanceof Error) {
      missing ??= source;
      continue;
    }
    const amount = shareOf(source.kind === 'buy' ? source.ask : source.intent, to);
    if (amount > 0n) {
      seen.add(id);
      yield { id, from: intent.from, to, mint: intent.mint, amount, accepted: status.accepted, ...source };
    }
  }

  if (missing !== undefined) {
    throw missing;
  }
}

const memoOf = (intent: PayIntent | BuyIntent): string | undefined => (intent.kind === 'pay' ? intent.memo : undefined);
