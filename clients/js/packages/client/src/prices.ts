// The one check of a new price against those that stay in force beside it.
import { formatDecimal, mintOf } from '@phantom-paradox/core';
import type { AskIntent, Key } from '@phantom-paradox/core';

import { wrongArgument } from './arguments.js';
import { fetchAsks } from './asks.js';
import { readBid, readLot } from './bidlinks.js';
import type { Bid } from './bidlinks.js';
import type { Inquiry } from './bidstatus.js';
import { announcesMove } from './moved.js';
import type { Price, StandingPrice } from './notices.js';
import { storedLinks } from './outbox.js';

type Signed = Omit<StandingPrice, 'warning'>;

/** Returns the warning about a standing price, unless the new one can stand beside it. */
function conflict(next: Price, old: Signed, shown: string): string | false {
  const sameMint = old.mint === next.mint;
  switch (`${next.kind} beside ${old.kind}`) {
    case 'ask beside ask':
      return sameMint && old.amount < next.amount && `a cheaper ask for the item stays open: ${old.id}; cancel it, or use changePrice`;
    case 'ask beside lot':
      return `your lot ${old.id} auctions the item from ${shown}, and its bidders can buy the new ask instead`;
    case 'lot beside ask':
      return `your ask ${old.id} for the item stays open, so a bidder can buy it for ${shown} instead`;
    case 'bid beside ask':
      return sameMint && old.amount <= next.amount && `the ask ${old.id} offers the item for ${shown}, so you can buy it now`;
    case 'bid beside bid':
      return (!sameMint || old.amount > next.amount) && `your bid ${old.id} on the item stays open, so the seller can still take ${shown}`;
    default:
      return false;
  }
}

/** Returns the open asks, and the wallet's open lots and bids, that conflict with a price. It knows the store's lots and bids, and the given bids. */
export async function standingPrices(q: Inquiry, wallet: Key, next: Price, known: readonly Bid[] = []): Promise<StandingPrice[]> {
  const { network } = q.settings;
  const { item } = next;
  const found = new Map<string, StandingPrice>();
  const add = async (old: Signed, isOpen?: () => Promise<boolean>): Promise<void> => {
    const { decimals, symbol } = mintOf(network, old.mint);
    const warning = conflict(next, old, `${formatDecimal(old.amount, decimals)} ${symbol}`);
    if (warning !== false && (await isOpen?.()) !== false) {
      found.set(old.id, { ...old, warning });
    }
  };

  // A seller's list includes the asks that can become buyable, as when the item's issue or purchase settles.
  const asks = await fetchAsks(q.settings, q.nodes, { item, ...(next.kind !== 'bid' && { from: wallet }) }, q.signal);
  for (const { id, ask } of asks.filter((open) => next.kind !== 'bid' || (open.ask.to ?? wallet) === wallet)) {
    await add({ kind: 'ask', id, ask, item, mint: ask.mint, amount: ask.amount });
  }

  const links = (kind: string): Promise<string[]> => storedLinks(q.settings, `${kind} ${wallet} ${item} `);
  for (const lot of (await links('lot')).map((link) => readLot(network, link))) {
    const { id, link, mint, least: amount } = lot;
    await add({ kind: 'lot', id, link, item, mint, amount }, async () => (await q.sellerObstacle(lot)) === undefined);
  }
  for (const bid of [...(await links('bid')).map((link) => readBid(network, link)), ...known.filter((b) => b.bidder === wallet && b.item === item)]) {
    const { id, link, mint, amount } = bid;
    await add({ kind: 'bid', id, link, item, mint, amount }, async () => !['over', 'won'].includes((await q.bidStatus(bid)).state));
  }
  return [...found.values()];
}

/** Finds the standing prices, and warns of them. The caller's next request reports a node that does not answer. */
export async function warnOfStanding(q: Inquiry, wallet: Key, next: Price, known?: readonly Bid[]): Promise<StandingPrice[]> {
  return warnOfPrices(q, await standingPrices(q, wallet, next, known).catch(() => []));
}

/**
 * Throws if the buyer of a new ask could take a cheaper one that stays open, and else returns the standing prices. An ask
 * stays open unless it is the `replaced` one, or is being cancelled.
 */
export async function refuseUndercut(q: Inquiry, ask: AskIntent, replaced?: (old: AskIntent) => boolean): Promise<StandingPrice[]> {
  const standing = (await standingPrices(q, ask.from, ask)).filter((s) => s.ask === undefined || !replaced?.(s.ask));
  const cancelled = new Set<string>();
  for (const { id, ask: old } of standing) {
    if (old === undefined || (old.to !== undefined && old.to !== ask.to)) {
      continue;
    }

    const { holder } = await q.holder(old);
    const isCancelled = holder === undefined
      ? (await standingPrices(q, ask.from, ask)).every((s) => s.id !== id) // The cancel may have just settled.
      : holder.kind === 'cancel' && !announcesMove(q.settings.network, holder);
    if (!isCancelled) {
      throw wrongArgument('amount', `the cheaper ask ${id} for the item stays open, and a buyer could take that; use changePrice, or cancel it first`);
    }
    cancelled.add(id);
  }
  return standing.filter(({ id }) => !cancelled.has(id));
}

/** Reports standing prices to `onNotice`, and returns them. */
export function warnOfPrices(q: Inquiry, standing: StandingPrice[]): StandingPrice[] {
  if (standing.length > 0) {
    q.settings.onWarning({ node: '', error: new Error(standing.map((s) => s.warning).join('; ')), standing });
  }
  return standing;
}
