// The key, the payee and the product that a reference stands for. An outbox stores them once, and never changes them.
import { createHash } from 'node:crypto';

import {
  PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, ParadoxError, createCancelIntent, signIntent,
} from '@phantom-paradox/core';
import type { Key, Signer } from '@phantom-paradox/core';

import { wrong } from '../config.js';
import type { PayerParts } from '../payable.js';
import { attemptOf } from '../records.js';
import { lastPayment } from './payments.js';
import type { StoredPayment } from './payments.js';

/** One subscription, as a call names it. */
export interface Subscriber {
  readonly reference: string;
  readonly key: Signer;
  readonly to: Key;
  readonly product: string;
}

/** What the outbox stores, as JSON. Python has the same in PostgreSQL. */
interface Stored extends Pick<Subscriber, 'to' | 'product'> {
  readonly key: Key;
}

// A time in the year 9999. Lots and bids delete the records with a link whose intents have expired.
const never = 253_400_000_000n;

/** An Identity compares one call with what the outbox has for its reference. */
export class Identity {
  private readonly name: string;
  private isStored = false;

  constructor(
    private readonly parts: PayerParts,
    private readonly subscriber: Subscriber,
    private readonly signal: AbortSignal | undefined,
  ) {
    const digest = createHash('sha256').update(subscriber.reference).digest('hex');
    this.name = `subscription ${parts.settings.network.hash} ${digest}`;
  }

  /** Throws if the reference stands for another subscription. If the key has a payment, it stores the identity. */
  async check(last: Pick<StoredPayment, 'intent'> | undefined): Promise<void> {
    if (last !== undefined && last.intent.to !== this.subscriber.to) {
      throw await this.conflict(this.subscriber.key.address, `with the payee ${last.intent.to}`);
    }
    if (!this.isStored) {
      await this.compare((await this.read()) ?? (last && (await this.add())));
    }
  }

  /** Stores the identity before a payment is stored. It throws if another call was first with a different one. */
  async keep(): Promise<void> {
    if (!this.isStored) {
      await this.compare(await this.add());
    }
  }

  private async compare(text: string | undefined): Promise<void> {
    if (text === undefined) {
      return;
    }

    const stored = this.parse(text);
    const { key, to, product } = this.subscriber;
    if (stored.key !== key.address) {
      throw await this.conflict(stored.key, `with the key ${stored.key}, which derives from another secret`);
    }
    if (stored.to !== to) {
      throw await this.conflict(stored.key, `with the payee ${stored.to}`);
    }
    if (stored.product !== product) {
      const advice = "If only the label has changed, pass the old label as the plan's id";
      throw await this.conflict(stored.key, `to the product ${JSON.stringify(stored.product)}. ${advice}`);
    }
    this.isStored = true;
  }

  private parse(text: string): Stored {
    try {
      const { key, to, product } = JSON.parse(text) as Stored;
      return { key, to, product };
    } catch {
      throw wrong('store', `its record "${this.name}" is not that of a subscription`);
    }
  }

  /** Returns the error that names the last payment of the subscription which has the reference. */
  private async conflict(key: Key, what: string): Promise<Error> {
    const last = await lastPayment(this.parts.settings, key);
    const detail = `the payment of a subscription ${what}. Another subscription needs a reference of its own`;
    const context = { reference: this.subscriber.reference, id: last?.record.id ?? '', detail };
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, context);
  }

  private async read(): Promise<string | undefined> {
    const { shared, store } = this.parts.settings;
    if (shared !== undefined) {
      return shared.note(this.name);
    }

    const record = await store.get(this.name);
    return record && (record.link ?? '');
  }

  /** Stores the identity unless the outbox has one, and returns the one that it has then. */
  private async add(): Promise<string> {
    const { settings: { shared, turns }, lock } = this.parts;
    const { key, to, product } = this.subscriber;
    const text = JSON.stringify({ key: key.address, to, product } satisfies Stored);
    if (shared !== undefined) {
      await shared.addNote(this.name, text);
      return (await this.read()) ?? text;
    }

    const inTurn = async (): Promise<string> => (await this.read()) ?? this.write(text);
    return lock.run(this.name, () => turns.guard.run(`charge ${this.name}`, inTurn, this.signal), this.signal);
  }

  /**
   * Stores a text in a store that has only records. Each record needs an intent, and one without a signature would be
   * read for every payment. So this one has a cancel from the key's own address, which is never sent and moves nothing.
   */
  private async write(text: string): Promise<string> {
    const { network, store } = this.parts.settings;
    const { key } = this.subscriber;
    const cancel = createCancelIntent(network, { from: key.address, nonce: 1n, created: never });
    const attempt = attemptOf(network, await signIntent(network, key, cancel));

    await store.set({ reference: this.name, wish: 'subscription', named: true, known: true, ...attempt, link: text });
    return text;
  }
}
