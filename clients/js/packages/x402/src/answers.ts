// Gets the answer that a payment has bought, for as long as the seller keeps it.
import { createHash } from 'node:crypto';

import { margin } from '@phantom-paradox/client/internal';
import type { IntentId } from '@phantom-paradox/core';
import type { PaymentRequired, SettleResponse } from '@x402/core/types';

import { longestTimeout } from './calls.js';
import type { Call, Calls } from './calls.js';
import { Delivery, isAnswer, responseOf } from './delivery.js';
import type { Reply } from './delivery.js';
import type { Link } from './link.js';
import { PaymentError, decodeHeader, retention } from './wire.js';
import type { AskAgain } from './wire.js';

/** A call that is paid and has no answer. */
export interface UnansweredCall {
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
const denial = /^(duplicate_payment|wrong_realm|No matching payment requirements)/;

const endOf = ({ intent }: Call): number => Number(intent.expires + retention);

/** Answers sends payments, and remembers the calls that are still owed an answer. */
export class Answers {
  /** The calls that are paid, and that nobody is asking for. */
  private readonly owed = new Set<Call>();

  constructor(
    private readonly link: Link,
    private readonly calls: Calls,
  ) {}

  /** Sends a payment for the first time. It returns the answer, or the reply for which nothing is charged. */
  async buy(call: Call, request: Request, asker: string, signal: AbortSignal): Promise<Response> {
    const { proofWait, settings: { clock } } = this.link;
    const { method, url, headers } = request;
    await digestOf(request, signal)
      .then((digest) => this.calls.sending(call, { method, url, digest, asker, header: headers.get('payment-signature')! }))
      .catch((error: unknown) => this.link.notice(error)); // Only a restart would miss the record.

    const delivery = this.delivery(request, asker, call.timeout);
    const reply = await delivery.send(signal, { first: true });
    if (isAnswer(reply)) {
      await this.calls.close(call, proofWait, true)
        .then((paid) => (paid ? this.calls.forget(call) : undefined), (error: unknown) => this.link.notice(error));
      return reply as Response;
    }

    const paid = await this.calls.close(call, Math.max(Number(call.intent.expires + margin) - clock.now() / 1000, 0) + proofWait);
    return paid ? this.insist(call, delivery, signal, reply) : responseOf(reply);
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

    const headers = new Headers(request.headers);
    headers.set('payment-signature', call.sent!.header);
    const delivery = this.delivery(new Request(request.clone(), { headers }), call.sent!.asker, longestTimeout);
    return this.insist(call, delivery, request.signal).catch((error: unknown) => (request.signal.aborted ? Promise.reject(error as Error) : undefined));
  }

  async resume(): Promise<IntentId[]> {
    const close = async (call: Call): Promise<IntentId[]> => {
      if (!(await this.calls.close(call, longestTimeout))) {
        return [];
      }
      await (call.sent === undefined || this.isOver(call) ? this.calls.forget(call) : this.owed.add(call));
      return [call.id];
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
    return this.stillOwed().flatMap((call) => (call.sent ? [{ id: call.id, method: call.sent.method, url: call.sent.url, until: endOf(call) }] : []));
  }

  /** Asks for a paid answer until it comes, the signal aborts, or the seller no longer has it. */
  private async insist(call: Call, delivery: Delivery, signal: AbortSignal | undefined, last?: Reply): Promise<Response> {
    const { clock, pollInterval } = this.link.settings;
    this.owed.delete(call);
    let denials = 0;
    for (let k = 0; !signal?.aborted && denials < mostDenials && !this.isOver(call); k++) {
      await clock.sleep(pauses[Math.min(k, pauses.length - 1)]! * pollInterval, signal).catch(() => undefined);
      last = await delivery.send(signal);
      if (isAnswer(last)) {
        await this.forget(call);
        return last as Response;
      }
      denials += Number(isDenial(last));
    }

    await (signal?.aborted ? this.owed.add(call) : this.forget(call));
    const cause = last instanceof Response ? last : last?.error;
    const askAgain: AskAgain = (options) => this.insist(call, delivery, options?.signal);
    const error = new PaymentError('paid_without_answer', `${call.id} is paid, and ${delivery.asker} has not answered`, call.id, { cause });
    throw Object.assign(error, { askAgain });
  }

  /** The seller may wait once for the payer's open payments, and once for the confirmation. */
  private delivery(request: Request, asker: string, timeout: number): Delivery {
    return new Delivery(this.link.settings.fetch, request, asker, timeout + 3 * this.link.proofWait);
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

function isDenial(reply: Reply): boolean {
  if (!(reply instanceof Response)) {
    return reply.error instanceof PaymentError; // the answer is too large
  }
  const reason = decodeHeader<SettleResponse>(reply.headers.get('payment-response'))?.errorReason
    ?? decodeHeader<PaymentRequired>(reply.headers.get('payment-required'))?.error;
  return typeof reason === 'string' && denial.test(reason);
}

/** Returns a digest of all that the caller has put into a request. With the headers in it, one user of a payer cannot get another's answer. */
async function digestOf(request: Request, signal: AbortSignal): Promise<string> {
  const headers = [...request.headers].filter(([name]) => name !== 'payment-signature' && name !== 'access-control-expose-headers');
  const hash = createHash('sha256').update(JSON.stringify([request.method, request.url, headers]));
  const sink = new WritableStream<Uint8Array>({ write: (part) => void hash.update(part) });
  await (request.body && request.clone().body?.pipeTo(sink, { signal, preventCancel: true }));
  return hash.digest('base64url');
}
