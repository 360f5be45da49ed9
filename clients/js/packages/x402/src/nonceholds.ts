// Keeps the payers that share a key and a purchase store on different nonces. No node knows of a payment while its handler runs, and
// their outboxes may be apart. A hold protects no money: of two calls that meet on a nonce, at most one is paid.
import { signingKey } from '@phantom-paradox/core';
import type { Intent } from '@phantom-paradox/core';

import type { Link } from './link.js';
import type { PurchaseStore } from './purchasestore.js';

const nameOf = (intent: Intent): string => `nonce.${signingKey(intent)}.${intent.nonce}`;

/** NonceHolds has one record for each nonce of a running attempt. It contains the expiry of the payment, in unix seconds. */
export class NonceHolds {
  constructor(
    private readonly link: Link,
    private readonly store: PurchaseStore,
  ) {}

  /** Holds the nonce of a payment, and reports false if an unexpired payment of another process has it. */
  async hold(intent: Intent): Promise<boolean> {
    const expiry = await this.expiryOf(intent);
    if (expiry !== undefined) {
      if (expiry >= Number(await this.link.time.now())) {
        return false;
      }
      await this.store.delete(nameOf(intent));
    }
    return this.store.add(nameOf(intent), Buffer.from(`${intent.expires}`));
  }

  /** Ends the hold of a payment, unless a later one has taken it over. A hold that stays ends with its payment's expiry. */
  async release(intent: Intent): Promise<void> {
    try {
      if ((await this.expiryOf(intent)) === Number(intent.expires)) {
        await this.store.delete(nameOf(intent));
      }
    } catch (error) {
      this.link.notice(error);
    }
  }

  private async expiryOf(intent: Intent): Promise<number | undefined> {
    const record = await this.store.get(nameOf(intent));
    return record && Number(Buffer.from(record).toString());
  }
}
