// The payer's rules for a call with a reference: one attempt at a time, which any process can join, and a new one only after it has ended unpaid.
import { margin } from '@phantom-paradox/client/internal';
import { PARADOX_ERROR__CLIENT__INVALID_CONFIG, isParadoxError, signingKey, totalOf } from '@phantom-paradox/core';
import type { IntentId, Key, PayIntent } from '@phantom-paradox/core';

import { digestOf } from './answers.js';
import type { Answers } from './answers.js';
import { grace, longestTimeout } from './calls.js';
import type { Call, Calls, Claimant, Shared } from './calls.js';
import { isAnswer, responseOf } from './delivery.js';
import type { Link } from './link.js';
import type { NonceHolds } from './nonceholds.js';
import type { Attempt, Purchases, Records } from './purchases.js';
import { PaymentError, decodeHeader, readPayment } from './wire.js';
import type { Payment } from './wire.js';

/** An offer that upstream's client has approved for a request. */
export interface Order {
  /** The origin that has made the offer. */
  readonly asker: string;
  /** Signs the payment, and returns its call and its header. */
  readonly sign: (claimant?: Claimant) => Promise<{ readonly call: Call; readonly header: string }>;
}

/** A request with a reference. */
interface Wish {
  readonly reference: string;
  readonly request: Request;
  readonly digest: string;
  readonly signal: AbortSignal;
}

type Sent = Extract<Records['sent'], { header: string }>;

// How many attempts of other calls one call sees fail before it gives up.
const mostTurns = 16;

/** References takes calls with a reference through their attempts. */
export class References {
  constructor(
    private readonly link: Link,
    private readonly calls: Calls,
    private readonly answers: Answers,
    private readonly purchases: Purchases,
    private readonly holds: NonceHolds,
    /** The payer's signing key. */
    private readonly key: Key,
  ) {}

  /** Returns the response to a request with a reference. Without an order, it gives undefined if a new payment is needed. */
  async fetch(reference: string, request: Request, signal: AbortSignal, order?: Order): Promise<Response | undefined> {
    const wish = { reference, request, signal, digest: await digestOf(request, signal, { withHeaders: false }) };
    for (let turn = 0; turn < mostTurns; turn++) {
      signal.throwIfAborted();
      const latest = (await this.purchases.attempts(reference)).at(-1);
      const claim = await latest?.get('claim');
      if (claim !== undefined && claim.digest !== wish.digest) {
        const { id } = (await this.purchases.find(reference)) ?? {};
        throw new PaymentError('reference_conflict', `the reference "${reference}" belongs to another request; restore that, or use a new reference`, id);
      }

      const end = await latest?.get('end');
      let response: Response | undefined;
      if (claim !== undefined && end?.state !== 'unpaid') {
        response = await this.join(wish, latest!, claim, end);
      } else if (order === undefined) {
        return undefined;
      } else {
        response = await this.begin(wish, latest?.next() ?? this.purchases.first(reference), order);
      }
      if (response !== undefined) {
        return response;
      }
    }
    throw new PaymentError('settlement_pending', `${mostTurns} attempts of other calls with the reference "${reference}" have failed; repeat the call later`);
  }

  /** Ends the attempts that no process can still be working on, and returns the payments that were charged. */
  async resume(): Promise<IntentId[]> {
    const past = (await this.link.time.now()) - margin;
    return this.purchases.eachOpen(async (attempt, claim) => {
      const sent = claim.time < past ? await this.awaitSent(attempt, claim) : undefined;
      const call = sent && (await this.restore(attempt, claim, sent));
      if (call === undefined || call.intent.expires >= past) {
        return undefined;
      }

      // An attempt without a proof stays open, and does not keep the payer from starting.
      const paid = await this.calls.close(call, this.link.proofWait).catch((error: unknown) => this.link.notice(error));
      await (paid && this.calls.forget(call));
      return paid?.id;
    });
  }

  /** Deletes a purchase, unless that would drop a payment which can still settle. */
  async forget(reference: string): Promise<void> {
    const attempts = (await this.purchases.attempts(reference)).reverse();

    // Forgetting is the remedy for a damaged record.
    const isDamage = (error: unknown): boolean => error instanceof PaymentError || isParadoxError(error, PARADOX_ERROR__CLIENT__INVALID_CONFIG);
    const open = await (attempts[0] && this.openPayment(attempts[0]).catch((error: Error) => (isDamage(error) ? undefined : Promise.reject(error))));
    const left = open === undefined ? -1n : open.expires + margin - (await this.link.time.now());
    if (left >= 0n) {
      const remedy = `repeat its call with the same key to end it, or forget it in ${left + 1n} s`;
      throw new PaymentError('settlement_pending', `the purchase "${reference}" is open, and its payment can still settle; ${remedy}`, open?.id);
    }

    for (const attempt of attempts) {
      await attempt.delete();
    }
  }

  /** Returns the payment of an open attempt. Until that is stored, the time of the claim stands for its expiry. */
  private async openPayment(attempt: Attempt): Promise<{ id?: IntentId; expires: bigint } | undefined> {
    const claim = await attempt.get('claim');
    if (claim === undefined || (await attempt.get('end')) !== undefined) {
      return undefined;
    }

    const sent = await attempt.get('sent');
    return sent?.id === undefined ? { expires: BigInt(claim.time) } : { id: sent.id, expires: this.paymentIn(sent.header).intent.expires };
  }

  /** Claims an attempt, and pays. It gives undefined if another call has the attempt. */
  private async begin({ reference, request, digest, signal }: Wish, attempt: Attempt, order: Order): Promise<Response | undefined> {
    const { method, url } = request;
    const steps: { held?: PayIntent; isClaimed?: boolean } = {};
    const claimant: Claimant = {
      holdNonce: async (intent) => (await this.holds.hold(intent)) && Boolean((steps.held = intent)),
      claim: async (intent) => {
        const { to: payee, mint, created } = intent;
        const terms = { payee, mint, amount: `${totalOf(intent)}`, time: Number(created) };
        steps.isClaimed = await attempt.add('claim', { reference, ...this.purchases.owner, method, url, digest, ...terms });
        if (!steps.isClaimed) {
          throw new Error('another call has claimed the attempt');
        }
      },
    };

    const signed = await order.sign(claimant).catch(async (error: unknown) => {
      await (steps.held && this.holds.release(steps.held));
      if (steps.isClaimed) {
        await this.abandon(attempt);
      } else if (await attempt.isClaimed()) {
        return undefined; // That call may also have taken the funds that this one lacks.
      }
      throw error;
    });
    if (signed === undefined) {
      return undefined;
    }

    // After a failed write the record may exist all the same, so the payment is cancelled, not discarded.
    const { call, header } = signed;
    const { asker } = order;
    Object.assign(call, { sent: { method, url, digest, asker, header }, shared: this.share(attempt, call, true) });
    const cancel = (): Promise<unknown> => this.calls.close(call, this.link.proofWait);
    const isStored = await attempt.add('sent', { id: call.id, header, asker }).catch(async (error: unknown) => {
      await cancel();
      await this.abandon(attempt);
      throw error;
    });
    if (!isStored) {
      await cancel();
      return undefined;
    }
    return responseOf(await this.answers.pursue(call, request, signal));
  }

  /** Returns the answer of another call's attempt, or undefined once that has ended unpaid. */
  private async join({ request, signal }: Wish, attempt: Attempt, claim: Records['claim'], end: Records['end'] | undefined): Promise<Response | undefined> {
    const sent = await this.awaitSent(attempt, claim, signal);
    if (sent === undefined) {
      return undefined;
    }

    const call = await this.restore(attempt, claim, sent);
    if (end?.state === 'paid') {
      call.paid = { id: end.id, amount: BigInt(end.amount), fee: BigInt(end.fee) };
      return this.answers.askFor(call, request, signal);
    }
    const reply = await this.answers.pursue(call, request, signal);
    return isAnswer(reply) ? (reply as Response) : undefined;
  }

  /** Waits for the payment of a claim. It abandons the attempt if the claim's writer seems to have died before it has signed. */
  private async awaitSent(attempt: Attempt, claim: Records['claim'], signal?: AbortSignal): Promise<Sent | undefined> {
    const { clock, pollInterval } = this.link.settings;
    const age = Number(await this.link.time.now()) - claim.time;
    const deadline = clock.now() + grace - Math.max(age, 0) * 1000;

    let sent = await attempt.get('sent');
    while (sent === undefined && clock.now() < deadline) {
      await clock.sleep(pollInterval, signal);
      sent = await attempt.get('sent');
    }
    return sent?.id === undefined ? this.abandon(attempt) : sent;
  }

  /** Ends an attempt from which no payment has left. If one has after all, it returns that. */
  private async abandon(attempt: Attempt): Promise<Sent | undefined> {
    const sent = (await attempt.add('sent', {})) ? undefined : await attempt.get('sent');
    if (sent?.id !== undefined) {
      return sent;
    }
    await attempt.add('end', { state: 'unpaid' });
    return undefined;
  }

  /** Returns the call of a stored payment. That is verified, so an edited record cannot get the key to sign anything. */
  private async restore(attempt: Attempt, { method, url, digest }: Records['claim'], { header, asker }: Sent): Promise<Call> {
    const { network } = this.link.settings;
    const { id, intent } = this.paymentIn(header);

    // The network forgets the nonces of a session key, and would then take a cancel of one that has paid.
    const longestAge = BigInt(Math.max(...Object.values(network.maxAge).map(Number)));
    const isRemembered = this.key === intent.from || (await this.link.time.now()) < intent.created + longestAge;
    const isOwn = signingKey(intent) === this.key && intent.from === this.purchases.owner.wallet;

    const call = { id, intent, timeout: longestTimeout, sent: { method, url, digest, asker, header }, shared: this.share(attempt, { id, intent }, isOwn && isRemembered) };
    await this.calls.refresh(call);
    return call;
  }

  private paymentIn(header: string): Payment {
    const { network, verify } = this.link.settings;
    const payment = decodeHeader(header);
    return readPayment(network, String(payment?.accepted?.extra?.['realm']), payment?.payload, verify);
  }

  private share(attempt: Attempt, { id, intent }: Pick<Call, 'id' | 'intent'>, canSign: boolean): Shared {
    // Once a purchase is forgotten, the next one has the same names for its records.
    const isOwn = async (): Promise<boolean> => (await attempt.get('sent'))?.id === id;
    return {
      canSign,
      addFinal: async (final) => (await isOwn()) && attempt.add('final', final),
      final: async () => {
        const final = await attempt.get('final');
        return final && (await isOwn()) ? final : undefined;
      },
      hasEnded: async () => (await attempt.get('end')) !== undefined || !(await isOwn()),
      end: async (paid) => {
        if (await isOwn()) {
          await attempt.add('end', paid === undefined ? { state: 'unpaid' } : { state: 'paid', id: paid.id, amount: `${paid.amount}`, fee: `${paid.fee}` });
        }
        await this.holds.release(intent);
      },
    };
  }
}
