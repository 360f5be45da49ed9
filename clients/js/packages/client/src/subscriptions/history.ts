// The payments of a subscription in its customer's history. A row is only a node's word, so each one is verified.
import { shareOf, signingKey } from '@phantom-paradox/core';
import type { IntentId, Key, PayIntent, SignedIntent } from '@phantom-paradox/core';

import { behindError } from '../behind.js';
import { isTaken } from '../bidstatus.js';
import type { Inquiry } from '../bidstatus.js';
import { searchHistories } from '../histories.js';
import { incompleteError, readIncomplete } from '../incomplete.js';
import type { Answer } from '../json.js';
import { historyPages } from '../pages.js';
import { fetchStatus } from '../status.js';
import type { IntentStatus } from '../status.js';
import type { SubscriptionLink } from '../subscriptionlinks.js';
import { paidTimeOf } from './payments.js';
import type { PaidTime } from './payments.js';

// The most pages of one search. A page has up to 200 intents of the wallet, and can be empty.
const maxPages = 1000;

/** A verified payment of a subscription. It may still be pending. */
export interface FoundPayment extends PaidTime {
  readonly intent: SignedIntent<PayIntent>;
  readonly status: IntentStatus;
}

/** The part of a history that a search needs: that from the unix second `since`, and above the `height`. */
export interface Span {
  readonly since: number;
  readonly height: number;
}

/** A verified intent of the subscription's key. */
type Shown = IntentStatus & { readonly intent: SignedIntent };

/** A History reads what one key has signed for one wallet. */
export class History {
  constructor(
    private readonly inquiry: Inquiry,
    private readonly wallet: Key,
    private readonly plan: Pick<SubscriptionLink, 'key' | 'to'>,
    /** The outbox's last payment. Its fate is decided by receipts, so a node may contradict itself about it. */
    private readonly own: IntentId | undefined,
  ) {}

  /**
   * Returns the unsettled payments and the newest settled one, as two nodes show them. It throws if a node is behind.
   * With `isStrict`, it also throws if a node lacks heights that may have a newer payment.
   */
  async newestPayments(span: Span, isStrict: boolean): Promise<FoundPayment[]> {
    const { settings, nodes, signal } = this.inquiry;
    const found: FoundPayment[] = [];
    const searchAt = async (node: string | undefined, ends: AbortSignal): Promise<boolean> => {
      found.push(...await this.paymentsAt(node ?? '', span, isStrict, ends));
      return false; // Another node may have a newer one.
    };

    await searchHistories({ settings, nodes, began: settings.clock.now() }, searchAt, signal);
    return found;
  }

  /**
   * Throws unless each of some used nonces is that of an intent which pays for no time after `paidUntil`. So a node
   * cannot admit a nonce and hide its payment. With `mayBeOld`, such an intent can be in a height that is deleted.
   */
  async accountFor(nonces: readonly bigint[], paidUntil: number, mayBeOld: boolean): Promise<void> {
    const { signal } = this.inquiry;
    const left = new Set(nonces);
    let last: Answer | undefined;
    for await (last of this.pages({}, '', signal)) {
      for (const row of this.rowsOf(last).filter((own) => own.has('nonce') && left.has(own.amount('nonce')))) {
        const shown = await this.verify(row, signal);
        if (shown !== undefined && (this.paymentIn(shown)?.until ?? 0) <= paidUntil) {
          left.delete(shown.intent.nonce);
        }
      }
      if (left.size === 0) {
        return;
      }
    }

    if (!last!.has('first')) {
      throw last!.wrong(`its history does not explain the nonce ${[...left][0]} of the subscription's key`);
    }
    if (!mayBeOld) {
      throw lackingError(last!);
    }
  }

  private async paymentsAt(node: string, span: Span, isStrict: boolean, signal: AbortSignal): Promise<FoundPayment[]> {
    const filter = { kind: 'pay', direction: 'out', with: this.plan.to, since: `${span.since}` };
    const found: FoundPayment[] = [];
    let lacking: Answer | undefined;
    let { height } = span;

    search: for await (const page of this.pages(filter, node, signal)) {
      lacking = page.has('first') ? page : lacking;
      for (const row of this.rowsOf(page)) {
        const shown = await this.verify(row, signal);
        const payment = shown && this.paymentIn(shown);
        found.push(...(payment ? [payment] : []));
        if (payment !== undefined && row.raw('state') === 'settled' && 'accepted' in payment.status) {
          height = Math.max(height, payment.status.accepted.height);
          break search;
        }
      }
    }

    if (isStrict && lacking !== undefined && lacking.number('first') > height + 1) {
      throw lackingError(lacking);
    }
    return found;
  }

  /** Yields the pages of the wallet's history, and throws if they do not end or their node is behind. */
  private async* pages(filter: Record<string, string>, only: string, signal?: AbortSignal): AsyncGenerator<Answer> {
    const query = new URLSearchParams(filter);
    let page: Answer | undefined;
    for await (page of historyPages(this.inquiry.nodes, this.wallet, query, signal, { only, most: maxPages })) {
      if (page.isBehind) {
        throw behindError(page.node);
      }
      yield page;
    }

    if (page!.textOr('next', '') !== '') {
      throw page!.wrong(`the customer's history has more than ${maxPages} pages`);
    }
  }

  /** Returns the key's rows, the newest first. */
  private rowsOf(page: Answer): Answer[] {
    return [...page.objects('unsettled'), ...page.objects('history')]
      .filter((row) => row.raw('signer') === this.plan.key && row.raw('state') !== 'dropped');
  }

  /** Returns the intent of a row, unless it has just been dropped. It throws if no node proves what the row claims. */
  private async verify(row: Answer, signal?: AbortSignal): Promise<Shown | undefined> {
    const { settings, nodes } = this.inquiry;
    const isSettled = row.raw('state') === 'settled';
    const status = await fetchStatus(settings, nodes, row.id('id'), signal, { all: isSettled });
    if ((status.state === 'dropped' && !isSettled) || (status.id === this.own && !isTaken(status))) {
      return undefined;
    }

    const { intent } = status;
    const isOwn = intent?.from === this.wallet && signingKey(intent) === this.plan.key;
    if (!isOwn || (isSettled && !isTaken(status))) {
      throw row.wrong(`it lists ${status.id} as an intent of the subscription, and does not prove that`);
    }
    return { ...status, intent };
  }

  /** Returns an intent as a payment, also if the payee has only a share of it. The same approval allows both. */
  private paymentIn(status: Shown): FoundPayment | undefined {
    const { intent } = status;
    if (intent.kind !== 'pay' || (intent.to !== this.plan.to && shareOf(intent, this.plan.to) === 0n)) {
      return undefined;
    }

    const time = paidTimeOf(intent);
    return time && { ...time, intent, status };
  }
}

const lackingError = (page: Answer): Error =>
  incompleteError(page.node, readIncomplete(page), 'they may have a payment of the subscription. Ask an archive.');
