// What the nodes know that bears on a lot or a bid. Only a sale is proven; the rest is their word.
import {
  feeOf, fittingRates, formatPercentage, intentId, parseIntentId, signingKey, splitItem,
} from '@phantom-paradox/core';
import type { Intent, IntentId, Key } from '@phantom-paradox/core';

import { askOf, demand } from './bidlinks.js';
import type { Bid, Offer, Terms } from './bidlinks.js';
import type { Settings } from './config.js';
import type { Nodes } from './nodes.js';
import { askNonces, nonceWindow } from './nonces.js';
import { royaltyDue } from './royalties.js';
import { listedSessions, readSession } from './sessions.js';
import type { Session } from './sessions.js';
import { fetchStatus, isStalled } from './status.js';
import type { IntentStatus, LookOptions } from './status.js';
import type { NetworkTime } from './time.js';
import { isUnreadable, keepUnreadable } from './unreadable.js';

/** What has become of a bid. One that is `over` cannot be accepted now; only a withdrawal or its expiry makes that final. */
export interface BidStatus {
  readonly state: 'open' | 'uncovered' | 'closing' | 'won' | 'over';
  readonly detail: string;
  /** The ask that the bid has bought. */
  readonly id?: IntentId;
}

/** The nonces of a key. */
export interface NonceView {
  readonly floor: bigint;
  /** The highest nonce of a lot or a bid. It is in the last eighth only if no lower one is free. */
  readonly highest: bigint;
  readonly isFree: (nonce: bigint) => boolean;
  /** Reports whether the window is full, and upkeep would free a nonce beyond it. */
  readonly awaitsUpkeep: (nonce: bigint) => boolean;
}

/** How far above the floor a lot or a bid can have its nonce. One in the window's last eighth would close heights early. */
export const reach = 896n;
/** How many nonces beyond a full window any upkeep brings within that reach. */
export const reachAfterUpkeep = 128n;

/** How far a clock may be ahead, in seconds, as at a node's admission. */
export const tolerance = 30n;

/** A node lists this many of a wallet's pending intents. */
export const maxPendingShown = 200;

/** Reports whether an intent is confirmed, accepted or settled. */
export const isTaken = (s: IntentStatus): boolean => 'accepted' in s || s.confirmed !== undefined;

const over = (detail: string): BidStatus => ({ state: 'over', detail });

/** An Inquiry asks the nodes for one call. */
export class Inquiry {
  /** The window in seconds, or 0. A height's time is that far ahead. */
  private readonly window: bigint;
  private readonly began: number;

  constructor(
    readonly settings: Settings,
    readonly nodes: Nodes,
    private readonly time: NetworkTime,
    readonly signal: AbortSignal | undefined,
    /** The only node that is asked about items, accounts and nonces, if it is not empty. */
    readonly witness = '',
  ) {
    const { params } = settings.file;
    this.began = settings.clock.now();
    this.window = params.slice_ms === undefined ? 0n : (BigInt(params.max_wait_ms) + 999n) / 1000n;
  }

  now(): Promise<bigint> {
    return this.time.now(this.signal);
  }

  pause(): Promise<void> {
    return this.settings.clock.sleep(this.settings.pollInterval, this.signal);
  }

  /** Returns the objection that a check finds, unless another node denies it and none repeats it. It throws if the others are slow. */
  async seconded<T>(check: (q: Inquiry) => Promise<T | undefined>): Promise<T | undefined> {
    const [preferred, ...others] = this.nodes.order();
    if (others.length === 0) {
      return check(this);
    }

    const at = (node: string | undefined): Promise<T | undefined> => check(new Inquiry(this.settings, this.nodes, this.time, this.signal, node));
    const began = this.settings.clock.now();
    const first = at(preferred);
    if (await first.then((why) => why === undefined, () => false)) {
      return undefined;
    }

    const ends = await Promise.allSettled([first, ...others.map(at)]);
    const witness = [preferred, ...others][ends.findIndex((a) => a.status === 'fulfilled')];
    const answers = ends.flatMap((a) => (a.status === 'fulfilled' ? [a.value] : []));
    const objections = answers.filter((why) => why !== undefined);
    const slow = answers.length === 1 && objections.length === 1 && await this.nodes.slowBeside(witness, began, this.signal, this.began);
    if (slow) {
      throw slow;
    }
    return objections.length < 2 && answers.length > objections.length ? undefined : (objections[0] ?? first);
  }

  status(of: Intent | IntentId, options?: LookOptions): Promise<IntentStatus> {
    return fetchStatus(this.settings, this.nodes, typeof of === 'string' ? of : intentId(this.settings.network, of), this.signal, options);
  }

  async nonces(wallet: Key, signer = wallet, node?: string): Promise<NonceView> {
    const { floor, next, taken } = await askNonces(this.nodes, wallet, signer, this.signal, node, this.witness);
    const isFull = next === 0n;
    const end = floor + nonceWindow;
    const highest = isFull || next > floor + reach ? end : floor + reach;
    return {
      floor,
      highest,
      isFree: (n) => !isFull && n >= next && n <= highest && !taken.has(n),
      awaitsUpkeep: (n) => isFull && n > end && n <= end + reachAfterUpkeep,
    };
  }

  /** Returns the unsettled intent that has the nonce of another, a cancel before others. `sure` is false if one may be missed. */
  async holder(of: Intent): Promise<{ holder: Intent | undefined; sure: boolean }> {
    const ids = await this.nodes.ask({ path: `/api/wallets/${of.from}?limit=1`, signal: this.signal }, (a) => a.texts('pending'));
    let holder: Intent | undefined;
    let sure = ids.length < maxPendingShown;
    for (const id of ids.slice(0, maxPendingShown)) {
      const status = await this.status(parseIntentId(id)).catch(keepUnreadable);
      if (isUnreadable(status)) {
        sure = false;
        continue;
      }

      const i = status.intent;
      if (i?.from === of.from && i.nonce === of.nonce && signingKey(i) === signingKey(of) && holder?.kind !== 'cancel') {
        holder = i;
      }
    }
    return { holder, sure };
  }

  /** Returns an item's owner after all that is confirmed, and the time of the height in which that wallet last parted with it, or 0. */
  async item(item: string): Promise<{ owner: Key; parted: number }> {
    const found = await this.nodes.ask({ path: `/api/items/${item}?limit=200`, only: this.witness, signal: this.signal, accept: [404] }, (a) => {
      if (!a.has('owner')) {
        return undefined;
      }
      const owner = a.key(a.has('confirmed_owner') ? 'confirmed_owner' : 'owner');
      if (a.has('confirmed_parted')) {
        return { owner, parted: a.number('confirmed_parted') };
      }
      if (owner === a.key('owner') && a.has('parted')) {
        return { owner, parted: a.number('parted') };
      }
      const history = a.objects('history');
      const sale = history.find((_, k) => history[k + 1]?.key('owner') === owner);
      return { owner, parted: sale?.has('time') === true ? sale.number('time') : 0 };
    });
    demand(found !== undefined, `there is no item ${item}; a new one must settle first`);
    return found;
  }

  /** Returns the time for new terms. It waits if the owner's last sale of the item is dated at its window's end, since that would supersede them. */
  async openingTime(item: string): Promise<bigint> {
    demand(splitItem(item) !== undefined, 'the item must be ISSUER/NAME');
    const { parted } = await this.item(item);
    for (;;) {
      const now = await this.now();
      if (now > parted || now + this.window + tolerance <= parted) {
        return now;
      }
      await this.pause();
    }
  }

  /** Returns the reason why a seller cannot sell on the terms, if there is one. */
  async sellerObstacle(t: Terms): Promise<string | undefined> {
    if ((await this.now()) + this.window + 2n >= t.expires) {
      return 'it has expired, or would before it could settle';
    }

    const { owner, parted } = await this.item(t.item);
    if (owner !== t.seller) {
      return `the item belongs to ${owner}`;
    }
    if (parted >= t.opened) {
      const wait = parted + 1 - Number(await this.now());
      return `it dates from before the seller last parted with the item${wait > 0 ? `; new terms can begin in ${wait} seconds` : ''}`;
    }

    const due = await royaltyDue(this, t);
    if (due !== (t.royalty ?? 0n)) {
      return `its terms have a royalty of ${formatPercentage(t.royalty ?? 0n)}, but ${formatPercentage(due)} is due`;
    }
    return (await this.account(t.seller, t.mint)).funds === undefined ? 'the seller has no entry for the mint; a deposit opens one' : undefined;
  }

  /** Returns the reason why a bidder cannot pay, if there is one. */
  async bidderObstacle(t: Terms, offer: Offer & Partial<Pick<Bid, 'buys'>>): Promise<BidStatus | undefined> {
    const { network } = this.settings;
    const buy = offer.buys?.[0];
    if (buy !== undefined && fittingRates(network, buy)[0]?.valid === false) {
      return over('its fee has a rate that the network has ended; the bidder must run `paradox network update`, and bid again');
    }

    const cost = offer.amount + (buy === undefined ? feeOf(network, offer.amount) : (buy.fee ?? 0n));
    const { funds = 0n, sessions } = await this.account(offer.bidder, t.mint);

    if (offer.signer !== offer.bidder) {
      const session = sessions.find((s) => s.key === offer.signer && s.mint === t.mint && s.revoke === '' && s.actions.includes('buy'));
      const now = await this.now();
      if (session === undefined || session.expires <= (now > t.ends ? now : t.ends) + this.window + 2n) {
        return over('the key needs a session that may buy and that lasts until the sale');
      }
      if (session.maxVolume - session.used < cost) {
        return over('price and fee exceed what the session has left');
      }
      if (offer.placed <= session.bidsAfter) {
        return over('it was signed under an earlier session of the key');
      }
    }
    if (!(await this.nonces(offer.bidder, offer.signer)).isFree(offer.nonce)) {
      return over('it is withdrawn, or another intent has its nonce');
    }
    return funds < cost ? { state: 'uncovered', detail: 'the balance does not cover price and fee' } : undefined;
  }

  /** Returns the status of a bid that the seller has submitted, unless that has failed. */
  async submission(bid: Bid): Promise<BidStatus | undefined> {
    const asks = await Promise.all(bid.buys.map((_, attempt) => this.status(askOf(this.settings.network, bid.terms, bid, attempt))));
    const sold = asks.find(isTaken);
    if (sold !== undefined) {
      return { state: 'won', detail: 'it has bought the item', id: sold.id };
    }
    for (const [attempt, ask] of asks.entries()) {
      if (ask.state === 'pending' && !isStalled(ask) && (await this.mayBuy(bid, attempt))) {
        return { state: 'closing', detail: 'the seller has submitted it' };
      }
    }
    return undefined;
  }

  /** Reports whether the buy of a try can still follow its pooled ask. A seller can pool that of any dead bid. */
  private async mayBuy(bid: Bid, attempt: number): Promise<boolean> {
    if ((await this.bidderObstacle(bid.terms, bid))?.state !== 'over') {
      return true;
    }
    const buy = await this.status(bid.buys[attempt]!); // it may itself be what has taken the nonce
    return buy.state !== 'unknown' && buy.state !== 'dropped' && !isStalled(buy);
  }

  async hasTryLeft(t: Terms): Promise<boolean> {
    const { isFree, awaitsUpkeep } = await this.nonces(t.seller);
    return awaitsUpkeep(t.nonce) || Array.from({ length: t.tries }, (_, k) => t.nonce + BigInt(k)).some(isFree);
  }

  async bidStatus(bid: Bid): Promise<BidStatus> {
    const why = (await this.sellerObstacle(bid.terms)) ?? ((await this.hasTryLeft(bid.terms)) ? undefined : 'the seller has no try left');
    const obstacle = why === undefined ? await this.bidderObstacle(bid.terms, bid) : over(why);

    // The sale is looked up last, since it causes obstacles itself.
    return (await this.submission(bid)) ?? obstacle ?? { state: 'open', detail: 'it waits for the seller' };
  }

  private account(wallet: Key, mint: Key): Promise<{ funds: bigint | undefined; sessions: (Session & { bidsAfter: number })[] }> {
    return this.nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, only: this.witness, signal: this.signal }, (a) => {
      const entry = a.objects('entries').find((e) => e.key('mint') === mint);
      const sessions = listedSessions(a).map((s) => ({ ...readSession(s), bidsAfter: s.has('bids_after') ? s.number('bids_after') : 0 }));
      return { funds: entry?.amount(entry.has('confirmed') ? 'confirmed' : 'spendable'), sessions };
    });
  }
}
