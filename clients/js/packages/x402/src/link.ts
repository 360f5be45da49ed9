// What both sides ask of the nodes. Only a proof makes an intent count.
import type { IntentStatus, ParadoxClientConfig } from '@phantom-paradox/client';
import { NetworkTime, Nodes, fetchStatus, readConfirmed, settle } from '@phantom-paradox/client/internal';
import type { Answer, Settings } from '@phantom-paradox/client/internal';
import { PARADOX_ERROR__CLIENT__INVALID_CONFIG, PARADOX_ERROR__CLIENT__REFUSED, ParadoxError, encodeIntentList, isParadoxError } from '@phantom-paradox/core';
import type { IntentId, RefusalCode, SignedIntent, Slice } from '@phantom-paradox/core';

import { remembering, verifyNatively } from './signature.js';
import { PaymentError } from './wire.js';

/** A verified confirmation or receipt. */
export interface Proven {
  readonly height: number;
  /** The slice of a confirmation. */
  readonly slice?: Slice;
}

export const configError = (field: string, detail: string): Error => new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field, detail });

export function provenBy(status: IntentStatus): Proven | undefined {
  if ('accepted' in status) {
    return { height: status.accepted.height, ...(status.confirmed && { slice: status.confirmed }) };
  }
  return status.confirmed && { height: Number(status.confirmed.height), slice: status.confirmed };
}

/** A refusal that every node has given. */
export class UnanimousRefusal extends PaymentError {}

/** A Link is the connection to the nodes of a network with a window. */
export class Link {
  readonly settings: Settings;
  readonly nodes: Nodes;
  readonly time: NetworkTime;
  /** The window in whole seconds. */
  readonly window: number;

  constructor(config: ParadoxClientConfig) {
    this.settings = { ...settle(config), verify: remembering(verifyNatively) };
    const { params } = this.settings.file;
    if (params.slice_ms === undefined) {
      throw configError('network', 'x402 needs a network with a window; found one with --window, such as `paradox testnet up --window 30s`');
    }

    this.nodes = new Nodes(this.settings);
    this.time = new NetworkTime(this.settings, this.nodes);
    this.window = Math.ceil(params.max_wait_ms / 1000);
  }

  /** Asks one node for the confirmation of an intent, and waits a few seconds if the intent is pending there. */
  confirmation(id: IntentId, signal: AbortSignal): Promise<Proven | undefined> {
    return this.nodes.ask({ path: `/api/intents/${id}?wait=confirmed`, signal, accept: [404] }, (a) => this.read(a, id, signal));
  }

  /** Asks all nodes for a confirmation or a receipt. */
  async proof(id: IntentId, signal: AbortSignal): Promise<Proven | undefined> {
    return provenBy(await this.status(id, signal));
  }

  status(id: IntentId, signal: AbortSignal): Promise<IntentStatus> {
    return fetchStatus(this.settings, this.nodes, id, signal, { all: true });
  }

  /**
   * Submits an intent and waits a few seconds for its proof. It throws a PaymentError if the nodes refuse the intent and have no proof.
   * Each attempt begins at another node, because one may keep the intent to itself.
   */
  async submit(id: IntentId, intent: SignedIntent, attempt: number, signal: AbortSignal): Promise<Proven | undefined> {
    const { nodes } = this.settings;
    const question = {
      path: '/api/intents?wait=confirmed', body: encodeIntentList([intent]), accept: [400, 409, 413, 422, 429], signal,
      ...(attempt > 0 && { first: nodes[attempt % nodes.length]! }),
    };
    try {
      return (await this.nodes.ask(question, (a) => this.read(admitted(a, id), id, signal))) ?? (await this.proof(id, signal));
    } catch (error) {
      const all: unknown[] = error instanceof Error && error.cause instanceof AggregateError ? error.cause.errors : [error];
      const refusal = all.find((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED));
      if (refusal === undefined) {
        throw error;
      }

      const proven = await this.proof(id, signal);
      if (proven === undefined) {
        const { code, detail } = refusal.context;
        const alike = all.filter((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED) && e.context.code === code);
        throw new (alike.length >= this.nodes.order().length ? UnanimousRefusal : PaymentError)(code, detail, id);
      }
      return proven;
    }
  }

  /** Repeats a step until it has a result or throws a PaymentError. It gives undefined once the time is up or every node has lied. */
  async persist<T>(seconds: number, step: (attempt: number, signal: AbortSignal) => Promise<T | undefined>): Promise<T | undefined> {
    const { clock, pollInterval } = this.settings;
    const end = clock.now() + seconds * 1000;
    for (let attempt = 0; clock.now() < end && this.nodes.order().length > 0; attempt++) {
      try {
        const result = await step(attempt, AbortSignal.timeout(Math.max(Math.ceil(end - clock.now()), 1)));
        if (result !== undefined) {
          return result;
        }
      } catch (error) {
        if (error instanceof PaymentError) {
          throw error;
        }
        this.notice(error);
      }
      await clock.sleep(pollInterval);
    }
    return undefined;
  }

  notice(error: unknown): void {
    this.settings.onNotice({ node: '', error: error instanceof Error ? error : new Error(String(error)) });
  }

  private async read(a: Answer, id: IntentId, signal: AbortSignal): Promise<Proven | undefined> {
    const { confirmed } = await readConfirmed(this.settings, this.nodes, a, id, signal);
    return confirmed && { height: Number(confirmed.height), slice: confirmed };
  }
}

/** Returns the result of a submitted intent, and throws a refusal, after which the next node is asked. */
function admitted(a: Answer, id: IntentId): Answer {
  const [result] = a.objects('results');
  if (result === undefined) {
    throw a.wrong('one result for each intent is wanted');
  }
  const state = result.textOr('state', '');
  if (state !== '' && state !== 'dropped') {
    return result;
  }

  const code = result.textOr('code', 'dropped').slice(0, 40);
  const detail = result.textOr('detail', 'the node has dropped the intent').slice(0, 300);
  if (code === 'rate_limited' || code === 'pool_full') {
    throw a.wrong(`${code}: ${detail}`);
  }
  throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node: a.node, id, code: code as RefusalCode, field: '', detail, closing: false, unanimous: false });
}
