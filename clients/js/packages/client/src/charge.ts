// A payment that ends as paid or as unpaid. A plain one that its wallet cannot afford stays pending, and holds up the wallet's later ones.
import {
  PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, PARADOX_ERROR__CLIENT__REFUSED, ParadoxError, feeOf, isParadoxError, mintOf, parseAmount, parseKey,
} from '@phantom-paradox/core';
import type { IntentId, PayInput } from '@phantom-paradox/core';

import { checkWish, wrongArgument } from './arguments.js';
import type { Abortable, Wish } from './client.js';
import { margin } from './nonces.js';
import { amountText, entryOf, fundsOf } from './payable.js';
import type { PayerParts } from './payable.js';
import { isStalled } from './status.js';
import type { Why } from './status.js';
import type { SentIntent } from './wishes.js';

/** A payment whose reference needs to be unique only for its wallet. */
export type ChargeWish = Omit<Wish<PayInput>, 'renew'> & { readonly reference: string };

type Outcome = { readonly paid: true; readonly id: IntentId; readonly height: number } | { readonly paid: false; readonly why: Why };

/** The end of a charge: confirmed (without a window: accepted) in a height, or not pending at any node. `reference` is its name in the outbox. */
export type Charge = Outcome & { readonly reference: string };

/** Makes at most one payment per wallet and reference, and waits for its outcome. */
export async function charge(parts: PayerParts, wish: ChargeWish, options?: Abortable): Promise<Charge> {
  checkWish(parts.settings, wish, ['reference', 'from', 'memo', 'lifetime'], options);
  if (String(wish.reference ?? '').trim() === '') {
    throw wrongArgument('reference', 'a charge needs one, so that it can be repeated');
  }
  const { network, store } = parts.settings;
  const from = parseKey(wish.from ?? wish.signer.address);
  const reference = `${from}: ${wish.reference}`;
  const mint = mintOf(network, wish.mint);
  const amount = parseAmount(wish.amount, mint);

  return parts.lock.run(reference, async () => {
    // Once something is signed, the balance says nothing: this very payment may have lowered it.
    if ((await store.get(reference)) === undefined) {
      const missing = amount + feeOf(network, amount) - fundsOf(await entryOf(parts.client, from, mint, options));
      if (missing > 0n) {
        return { reference, paid: false, why: { code: 'uncovered', detail: `the balance lacks ${amountText(missing, mint)}` } };
      }
    }
    return { reference, ...(await conclude(parts, { ...wish, reference }, options)) };
  });
}

/** Sends a payment and follows it to its end. It cancels one that cannot go on. */
async function conclude({ client, settings, time }: PayerParts, wish: ChargeWish, options?: Abortable): Promise<Outcome> {
  const { store, clock, pollInterval } = settings;
  let obstacle: Why | undefined;

  for (; ; await clock.sleep(pollInterval, options?.signal)) {
    const now = await time.now(options?.signal);
    let sent: SentIntent;
    try {
      sent = await client.pay({ ...wish, renew: false }, options);
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED)) {
        if (now < error.context.expires + margin) {
          continue;
        }
        return { paid: false, why: obstacle ?? { code: 'expired', detail: 'no height took it in time' } };
      }

      const record = await store.get(wish.reference);
      if (record === undefined || !isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) || !(error.context.unanimous || record.sessionOver)) {
        throw error;
      }
      await store.set({ ...record, refused: true, known: true }); // so that `resume` does not send it
      return { paid: false, why: { code: error.context.code, detail: error.context.detail } };
    }

    for await (const status of client.follow(sent, options)) {
      const height = 'accepted' in status ? status.accepted.height : status.confirmed?.height;
      if (height !== undefined) {
        return { paid: true, id: sent.id, height: Number(height) };
      }
      // Only `pay` looks at every signature of the reference, so it must see the drop too.
      if (status.state === 'dropped' && sent.state === 'dropped') {
        return { paid: false, why: obstacle ?? status.why };
      }
      if (status.state !== 'pending') {
        break;
      }
      if (obstacle === undefined && (isStalled(status) || status.why?.code === 'uncovered' || status.why?.code === 'no_entry')) {
        obstacle = status.why;
        await client.cancel({ signer: wish.signer, intent: sent }, options).catch((error: unknown) => checkCancel(error, sent.id, status.why!));
      }
    }
  }
}

/** Ends the wait for a payment that the key cannot cancel. It returns if the payment has ended or is being cancelled. */
function checkCancel(error: unknown, id: IntentId, why: Why): void {
  if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
    throw error;
  }
  if (!['nonce_used', 'equivocation'].includes(error.context.code)) {
    const detail = `${why.detail}; it stays pending until it expires, since its cancel was refused: ${error.context.detail}`;
    throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...error.context, id, code: why.code, field: '', detail, unanimous: false });
  }
}
