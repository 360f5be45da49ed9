// Sells an item to the best of some bids. It stores nothing: a repeated closing finds its earlier asks at the nodes.
import { PARADOX_ERROR__CLIENT__REFUSED, PARADOX_ERROR__CLIENT__UNCERTAIN, isParadoxError, signIntent } from '@phantom-paradox/core';
import type { AskIntent, IntentId, Key, SignedIntent, Signer } from '@phantom-paradox/core';

import { askOf, demand } from './bidlinks.js';
import type { Bid, Terms } from './bidlinks.js';
import { isTaken, tolerance } from './bidstatus.js';
import type { BidStatus, Inquiry } from './bidstatus.js';
import type { Owner } from './owner.js';
import type { Sender } from './sender.js';
import { isStalled } from './status.js';

/** A sale that is confirmed, or accepted where the network has no window. */
export interface Sale {
  /** The id of its ask. */
  readonly id: IntentId;
  readonly bid: Bid;
}

/** The end of a closing, with the bids that it has passed over. */
export interface Closed {
  readonly sale: Sale | undefined;
  readonly skipped: readonly { readonly link: string; readonly reason: string }[];
}

// How long a buy may wait without a reason, besides the wait for a height, in milliseconds.
const buyTimeout = 60_000;

// The codes of a pending or refused buy that pass by themselves.
const passing: readonly string[] = ['', 'deferred', 'undone', 'not_yet_valid', 'unknown_ask'];

/** A Closing is one call of the seller. */
export class Closing {
  private readonly skipped = new Map<Bid, string>();
  // A wallet gets one try, so that it cannot use up all of them.
  private readonly failed = new Set<Key>();

  constructor(
    private readonly inquiry: Inquiry,
    private readonly sender: Sender,
    private readonly owner: Owner,
    private readonly signer: Signer,
    private readonly terms: Terms,
  ) {}

  /** Closes with bids that have the terms. */
  async run(bids: readonly Bid[]): Promise<Closed> {
    const { inquiry, terms } = this;
    demand(this.signer.address === terms.seller, `only the seller ${terms.seller} can sell the item`);
    const left = terms.ends - (await inquiry.now());
    demand(left <= tolerance, `it is too early: bidding ends in ${left} seconds`);

    // What the wallets sign after the sale must be dated later than its intents, whose nonces are high.
    while ((await inquiry.now()) <= terms.ends) {
      await inquiry.pause();
    }

    const sale = await this.sell([...bids].sort((a, b) => Number(b.amount - a.amount)));
    const passed = bids.filter((bid) => bid !== sale?.bid && (sale === undefined || this.skipped.has(bid)));
    return { sale, skipped: passed.map((bid) => ({ link: bid.link, reason: this.skipped.get(bid) ?? 'the seller has no try left' })) };
  }

  private async sell(ranked: readonly Bid[]): Promise<Sale | undefined> {
    const { inquiry, terms } = this;
    for (let attempt = 0; attempt < terms.tries; attempt++) {
      const isUsed = async (q: Inquiry): Promise<true | undefined> => !(await q.nonces(terms.seller)).isFree(terms.nonce + BigInt(attempt)) || undefined;
      const isFree = async (): Promise<boolean> => !(await inquiry.seconded(isUsed));
      let bid = (await isFree()) ? await this.best(ranked) : undefined;

      // If another device has submitted the best bid meanwhile, that one has looked withdrawn.
      if (!(await isFree())) {
        bid = await this.submitted(ranked, attempt);
      } else if (bid === undefined) {
        return undefined;
      } else {
        const ask = await signIntent(inquiry.settings.network, this.signer, this.ask(bid, attempt), { signal: inquiry.signal });
        const { node } = await this.sender.send(ask, inquiry.signal);
        await inquiry.nodes.share(ask, inquiry.nodes.order().filter((other) => other !== node), inquiry.signal); // Each needs it to judge the buy.
      }

      if (bid !== undefined && (await this.completes(bid, attempt))) {
        return { id: bid.buys[attempt]!.ask, bid };
      }
    }
    return undefined;
  }

  private ask(bid: Bid, attempt: number): AskIntent {
    return askOf(this.inquiry.settings.network, this.terms, bid, attempt);
  }

  private bidderObstacle(bid: Bid): Promise<BidStatus | undefined> {
    return this.inquiry.seconded((q) => q.bidderObstacle(this.terms, bid));
  }

  /** Returns the best bid that is covered. */
  private async best(ranked: readonly Bid[]): Promise<Bid | undefined> {
    const obstacle = await this.inquiry.seconded((q) => q.sellerObstacle(this.terms));
    demand(obstacle === undefined, obstacle ?? '');

    for (const bid of ranked) {
      const why = this.failed.has(bid.bidder)
        ? (this.skipped.get(bid) ?? 'a bid of the wallet has failed')
        : (await this.bidderObstacle(bid))?.detail;
      if (why === undefined) {
        return bid;
      }
      this.skipped.set(bid, why);
    }
    return undefined;
  }

  /** Returns the bid that an earlier closing has submitted in a try, unless that has failed. */
  private async submitted(ranked: readonly Bid[], attempt: number): Promise<Bid | undefined> {
    for (const bid of ranked) {
      const status = await this.inquiry.status(this.ask(bid, attempt));
      if (status.state === 'dropped') {
        this.failed.add(bid.bidder);
      } else if (status.state !== 'unknown') {
        return (await this.payer(ranked.filter((b) => b.buys[attempt]!.ask === status.id), attempt)) ?? bid;
      }
    }

    const holder = ranked[0] && (await this.inquiry.holder(this.ask(ranked[0], attempt))).holder;
    demand(holder?.kind !== 'ask' || holder.item !== this.terms.item, 'an earlier closing has submitted another bid; close with all bids');
    return undefined;
  }

  /** Returns the one that can pay among bids with the same ask. An ask names no signer, so any key can sign such a bid. */
  private async payer(bids: readonly Bid[], attempt: number): Promise<Bid | undefined> {
    for (const bid of bids) {
      const { state } = await this.inquiry.status(bid.buys[attempt]!);
      if ((state !== 'unknown' && state !== 'dropped') || (await this.bidderObstacle(bid)) === undefined) {
        return bid;
      }
    }
    return undefined;
  }

  /** Reports whether a submitted ask is sold. Otherwise it has ended, so the next try cannot sell beside it. */
  private async completes(bid: Bid, attempt: number): Promise<boolean> {
    const { inquiry } = this;
    const ask = this.ask(bid, attempt);
    const why = await this.failure(ask, bid.buys[attempt]!);
    if (why === undefined) {
      return true;
    }

    const cancel = (await this.owner.cancelAll([{ intent: ask }]))?.signed ?? (await inquiry.holder(ask)).holder;
    for (;;) {
      const status = await inquiry.status(ask);
      if (isTaken(status)) {
        return true;
      }
      if (status.state === 'dropped' || (cancel?.kind === 'cancel' && isTaken(await inquiry.status(cancel)))) {
        this.failed.add(bid.bidder);
        this.skipped.set(bid, why);
        return false;
      }
      demand((await inquiry.now()) < ask.expires, `the end of the ask ${status.id} is not known; close again`);
      await inquiry.pause();
    }
  }

  /** Submits a buy and waits until its ask is sold, or returns the reason to give up. */
  private async failure(ask: AskIntent, buy: SignedIntent): Promise<string | undefined> {
    const { inquiry } = this;
    const { clock, file } = inquiry.settings;
    const deadline = clock.now() + buyTimeout + Number(file.params.max_wait_ms);

    while (!isTaken(await inquiry.status(ask, { all: true }))) {
      const status = await inquiry.status(buy, { share: buy });
      if ('why' in status && status.why !== undefined && (status.state === 'dropped' || isStalled(status) || !passing.includes(status.why.code))) {
        return `${status.why.code}: ${status.why.detail}`;
      }
      if (clock.now() > deadline) {
        return 'the network has not taken it in time';
      }

      try {
        if (status.state === 'unknown') {
          await this.sender.send(buy, inquiry.signal);
        }
      } catch (error) {
        if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
          if (!passing.includes(error.context.code)) {
            return `${error.context.code}: ${error.context.detail}`;
          }
        } else if (!isParadoxError(error, PARADOX_ERROR__CLIENT__UNCERTAIN)) {
          throw error;
        }
      }
      await inquiry.pause();
    }
    return undefined;
  }
}
