// Brings an outbox that was lost, or restored from a backup, up to date with a subscription's newest payment.
import type { Key } from '@phantom-paradox/core';

import type { Inquiry } from '../bidstatus.js';
import { margin } from '../nonces.js';
import { withReceipt } from '../receipts.js';
import { attemptOf } from '../records.js';
import type { SubscriptionLink } from '../subscriptionlinks.js';
import type { Approval } from './customer.js';
import { History } from './history.js';
import type { FoundPayment, Span } from './history.js';
import type { Identity } from './identity.js';
import { referenceOf, storedPayment, wishOf } from './payments.js';
import type { StoredPayment } from './payments.js';

// How many stored payments are read for a nonce. One that stays unused keeps up to a window of later ones in view.
const maxLookback = 1024;

// No payment is for a longer time, in seconds: a month of 31 days and its grace.
const longestTerm = 33 * 86_400;

/** What the outbox knows of a subscription. `paidUntil` is the time from which it would let the next payment begin. */
export interface Known {
  readonly wallet: Key;
  readonly paidUntil: number;
  readonly last: StoredPayment | undefined;
  /** It is set if there is no payment. */
  readonly approval: Approval | undefined;
}

/** A Recovery compares what the outbox knows with the network. Its methods report whether the outbox has changed. */
export class Recovery {
  private readonly history: History;

  constructor(
    private readonly inquiry: Inquiry,
    private readonly identity: Identity,
    private readonly plan: SubscriptionLink,
    private readonly known: Known,
  ) {
    this.history = new History(inquiry, known.wallet, plan, known.last?.record.id);
  }

  /** Looks for a newer payment than the outbox has, and stores it. `isStrict` is as in `History`. */
  async search(isStrict: boolean): Promise<boolean> {
    const { store } = this.inquiry.settings;
    const found = await this.history.newestPayments(this.span(), isStrict);
    for (const payment of found.filter(({ until }) => until > this.known.paidUntil).sort((a, b) => b.until - a.until)) {
      if ((await store.referenceOf(payment.status.id)) === undefined) {
        await this.adopt(payment);
        return true;
      }
    }
    return this.isOvertaken();
  }

  /**
   * Searches if the key has used a nonce that the outbox lacks. `used` has the key's latest nonces.
   *
   * A nonce that the outbox has can still hide a payment: a later one reuses that of an expired payment, and all of
   * them once the network has forgotten the key. So it also searches unless the session excludes another payment.
   */
  async review(used: readonly bigint[], isExcluded: boolean): Promise<boolean> {
    const { last, paidUntil } = this.known;
    const lacking = await this.lacking(used);
    if (lacking.length === 0) {
      return used.length > 0 && !isExcluded && this.search(false);
    }

    if ((await this.isOvertaken()) || (await this.search(true))) {
      return true;
    }
    await this.history.accountFor(lacking, paidUntil, last !== undefined);
    return false;
  }

  /** Returns the nonces that no stored payment has. A cancel has the nonce of its payment. */
  private async lacking(used: readonly bigint[]): Promise<readonly bigint[]> {
    const { last } = this.known;
    if (last === undefined || (last.record.receipt && used.every((nonce) => nonce < last.intent.nonce))) {
      return used; // With a payment, the network has forgotten the key's nonces, and these are new.
    }

    const left = new Set(used);
    left.delete(last.intent.nonce);
    for (let number = last.number - 1; left.size > 0 && number > Math.max(0, last.number - maxLookback); number--) {
      left.delete((await storedPayment(this.inquiry.settings, this.plan.key, number))?.intent.nonce ?? 0n);
    }
    return [...left];
  }

  /** Returns where a payment that the outbox lacks can be. Nothing is signed before a paid time ends. */
  private span(): Span {
    const { last, approval } = this.known;
    if (last === undefined) {
      return approval!;
    }

    // A worker whose node was behind may have signed the last one, although an earlier payment covers its time.
    const { receipt } = last.record;
    const since = receipt ? last.until - Number(margin) : last.from - longestTerm;
    return { since, height: receipt?.accepted.height ?? 0 };
  }

  private get nextReference(): string {
    return referenceOf(this.plan.key, (this.known.last?.number ?? 0) + 1);
  }

  /** Reports whether another worker has stored the next payment meanwhile. */
  private async isOvertaken(): Promise<boolean> {
    return (await this.inquiry.settings.store.get(this.nextReference)) !== undefined;
  }

  /** Stores a payment under the next number. The outbox then knows the paid time, so it answers for the key. */
  private async adopt(payment: FoundPayment): Promise<void> {
    const { network, store, shared, marks } = this.inquiry.settings;
    const { intent, status } = payment;
    await this.identity.check(payment);
    await marks?.mark(this.known.wallet, this.plan.key);

    const wish = wishOf({ ...intent, time: payment });
    const sent = { reference: this.nextReference, wish, named: true, known: true, ...attemptOf(network, intent) };
    const record = withReceipt(sent, status) ?? sent;
    if (!(await this.isOvertaken())) {
      await (shared?.write(record, { signature: true }) ?? store.set(record));
    }
  }
}
