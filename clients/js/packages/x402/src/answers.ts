// Gets the answer that a payment has bought, for as long as the seller keeps it.
import { createHash } from 'node:crypto';

import { margin } from '@phantom-paradox/client/internal';
import type { IntentId } from '@phantom-paradox/core';

import { longestTimeout } from './calls.js';
import type { Call, Calls } from './calls.js';
import { Delivery, isAnswer, outcomeIn, reasonIn, responseOf } from './delivery.js';
import type { Reply } from './delivery.js';
import type { Link } from './link.js';
import { PaymentError, retention } from './wire.js';
import type { AskAgain } from './wire.js';

/** A call that is paid and has no answer. */
export interface UnansweredCall {
  /** The payment that is proven. */
  readonly id: IntentId;
  readonly method: string;
  readonly url: string;
  /** When the seller deletes the answer, in unix seconds. */
  readonly until: number;
}

// The pauses before a paid request is sent again, in poll intervals. The last one is repeated.
const pauses = [0, 2, 4, 8];

// How often a seller may say that it has no answer. Behind a load balancer, another process may have it.
const mostDenials = 3;

// The reasons with which a seller says so. Upstream gives the last for the realm of another store.
const denial = /^(duplicate_payment|wrong_realm|payment_due|No matching payment requirements)/;

const endOf = ({ intent }: Call): number => Number(intent.expires + retention);

/** Answers sends payments, and remembers the calls that are still owed an answer. */
export class Answers {
  /** The calls that are paid, and that nobody is asking for. */
  private readonly owed = new Set<Call>();

  constructor(
    private readonly link: Link,
    private readonly calls: Calls,
    private readonly fetch: typeof globalThis.fetch,
  ) {}

  /** Sends a payment for the first time. It returns the answer, or the reply for which nothing is charged. */
  async buy(call: Call, request: Request, asker: string, signal: AbortSignal): Promise<Response> {
    const { method, url, headers } = request;
    await digestOf(request, signal)
      .then((digest) => this.calls.sending(call, { method, url, digest, asker, header: headers.get('payment-signature')! }))
      .catch((error: unknown) => this.link.notice(error)); // Only a restart would miss the record.

    return responseOf(await this.pursue(call, request, signal, asker));
  }

  /** Sends a stored payment, pays its bill, and ends its call. It returns the answer, or the reply for which nothing is charged. */
  async pursue(call: Call, request: Request, signal: AbortSignal, asker: string = call.sent!.asker): Promise<Reply> {
    const { proofWait, settings: { clock } } = this.link;
    const delivery = this.delivery(request, asker, call.timeout);
    const reply = await this.present(call, delivery, signal);
    if (isAnswer(reply)) {
      await this.calls.close(call, proofWait, outcomeIn(reply)?.amount !== '0')
        .then((paid) => paid && this.calls.forget(call), (error: unknown) => this.link.notice(error));
      return reply;
    }
    if (call.release === undefined) {
      signal.throwIfAborted(); // A call that has joined an attempt leaves it to the one that has signed.
    }

    const untilExpiry = call.shared?.canSign === false ? 0 : Math.max(Number(call.intent.expires + margin) - clock.now() / 1000, 0);
    return (await this.calls.close(call, untilExpiry + proofWait)) ? this.insist(call, delivery, signal, reply) : reply;
  }

  /** Asks for the answer of a call that is paid. */
  askFor(call: Call, request: Request, signal: AbortSignal): Promise<Response> {
    return this.insist(call, this.delivery(request, call.sent!.asker, longestTimeout), signal);
  }

  /** Sends a payment whose call has ended, once. */
  async resend(request: Request, asker: string, signal: AbortSignal): Promise<Response> {
    const reply = await this.delivery(request, asker, longestTimeout).send(signal);
    const call = [...this.owed].find(({ sent }) => sent?.header === request.headers.get('payment-signature'));
    if (call !== undefined && isAnswer(reply)) {
      await this.forget(call);
    }
    return responseOf(reply);
  }

  /** Returns the answer that an earlier call with the same request is owed. Without one, the request must be paid for. */
  async recover(request: Request): Promise<Response | undefined> {
    const similar = this.stillOwed().filter(({ sent }) => sent?.method === request.method && sent.url === request.url);
    const digest = similar.length > 0 ? await digestOf(request, request.signal) : undefined;
    const call = similar.find((c) => c.sent!.digest === digest && this.owed.has(c));
    if (call === undefined) {
      return undefined;
    }

    return this.askFor(call, request.clone(), request.signal).catch((error: unknown) => (request.signal.aborted ? Promise.reject(error as Error) : undefined));
  }

  async resume(): Promise<IntentId[]> {
    const close = async (call: Call): Promise<IntentId[]> => {
      const paid = await this.calls.close(call, longestTimeout);
      if (paid === undefined) {
        return [];
      }
      await (call.sent === undefined || this.isOver(call) ? this.calls.forget(call) : this.owed.add(call));
      return [paid.id];
    };

    // A record whose cancel every node refuses stays as long as its answer, and does not keep the payer from starting.
    const refused = async (call: Call, error: Error): Promise<IntentId[]> => {
      if (!(error.cause instanceof PaymentError)) {
        throw error;
      }
      this.link.notice(error);
      await (this.isOver(call) ? this.calls.forget(call) : undefined);
      return [];
    };
    return (await Promise.all((await this.calls.left()).map((call) => close(call).catch((error: Error) => refused(call, error))))).flat();
  }

  unanswered(): UnansweredCall[] {
    return this.stillOwed().flatMap((call) => (call.sent ? [{ id: call.paid!.id, method: call.sent.method, url: call.sent.url, until: endOf(call) }] : []));
  }

  /** Sends a payment until the seller has decided: once more after a bill, and under a reference while another call's run may be under way. */
  private async present(call: Call, delivery: Delivery, signal: AbortSignal): Promise<Reply> {
    const notice = (error: unknown): undefined => this.link.notice(error);
    for (let k = 0; ; k++) {
      const reply = await delivery.paying(call.sent?.header).send(signal, { first: k === 0 });
      const reason = isAnswer(reply) ? '' : reasonIn(reply);
      if (reason === 'payment_due' && (await this.calls.payBill(call, outcomeIn(reply)?.amount).catch(notice))) {
        continue;
      }
      if (reason !== 'duplicate_payment' || !(await this.mayBeRunning(call).catch(notice))) {
        return reply;
      }
      await this.pause(k, signal);
    }
  }

  private async mayBeRunning(call: Call): Promise<boolean> {
    const { shared, intent } = call;
    return shared !== undefined && (await this.link.time.now()) <= intent.expires && !(await shared.hasEnded()) && !(await this.calls.isRevoked(call));
  }

  private pause(k: number, signal: AbortSignal | undefined): Promise<void> {
    const { clock, pollInterval } = this.link.settings;
    return clock.sleep(pauses[Math.min(k, pauses.length - 1)]! * pollInterval, signal).catch(() => undefined);
  }

  /** Asks for a paid answer until it comes, the signal aborts, or the seller no longer has it. */
  private async insist(call: Call, delivery: Delivery, signal: AbortSignal | undefined, last?: Reply): Promise<Response> {
    this.owed.delete(call);
    let denials = 0;
    for (let k = 0; !signal?.aborted && denials < mostDenials && !this.isOver(call); k++) {
      await this.pause(k, signal);
      last = await delivery.paying(call.sent?.header).send(signal);
      if (isAnswer(last)) {
        await this.forget(call);
        return last as Response;
      }
      denials += Number(isDenial(call, last));
    }

    // A call with a reference is asked for by that alone.
    await (signal?.aborted && call.shared === undefined ? this.owed.add(call) : this.forget(call));
    const cause = last instanceof Response ? last : last?.error;
    const askAgain: AskAgain = (options) => this.insist(call, delivery, options?.signal);
    const { id } = call.paid!;
    const error = new PaymentError('paid_without_answer', `${id} is paid, and the seller has not answered`, id, { cause });
    throw Object.assign(error, { askAgain });
  }

  /** The seller may wait once for the payer's open payments, and once for the confirmation. */
  private delivery(request: Request, asker: string, timeout: number): Delivery {
    return new Delivery(this.fetch, request, asker, timeout + 3 * this.link.proofWait);
  }

  private stillOwed(): Call[] {
    [...this.owed].filter((call) => this.isOver(call)).forEach((call) => void this.forget(call));
    return [...this.owed];
  }

  private isOver(call: Call): boolean {
    return this.link.settings.clock.now() / 1000 > endOf(call);
  }

  private forget(call: Call): Promise<void> {
    this.owed.delete(call);
    return this.calls.forget(call);
  }
}

function isDenial({ sent }: Call, reply: Reply): boolean {
  if (!(reply instanceof Response)) {
    return reply.error instanceof PaymentError; // the answer is too large
  }

  // A tool's plain error comes from the server itself, while over HTTP it may be a gateway's.
  return denial.test(reasonIn(reply)) || (reply.status === 500 && sent?.url.startsWith('mcp:') === true);
}

/**
 * Returns a digest of all that the caller has put into a request. With the headers in it, one user of a payer cannot get another's answer.
 * Under a reference, that tells the users apart instead.
 */
export async function digestOf(request: Request, signal: AbortSignal, { withHeaders = true } = {}): Promise<string> {
  const headers = [...request.headers].filter(([name]) => withHeaders && name !== 'payment-signature' && name !== 'access-control-expose-headers');
  const hash = createHash('sha256').update(JSON.stringify([request.method, request.url, headers]));
  const sink = new WritableStream<Uint8Array>({ write: (part) => void hash.update(part) });
  await (request.body && request.clone().body?.pipeTo(sink, { signal, preventCancel: true }));
  return hash.digest('base64url');
}
