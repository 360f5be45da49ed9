// What both sides ask of the nodes. Only a proof makes an intent count.
import type { IntentStatus, ParadoxClientConfig } from '@phantom-paradox/client';
import { NetworkTime, Nodes, configError, demandShares, exchangeNatively, fetchStatus, isStalled, readConfirmed, readResult, sendPatiently, sendingError, settle } from '@phantom-paradox/client/internal';
import type { Answer, Settings, Submitted } from '@phantom-paradox/client/internal';
import { PARADOX_ERROR__CLIENT__REFUSED, ParadoxError, encodeIntentList, isParadoxError } from '@phantom-paradox/core';
import type { IntentId, Key, RefusalCode, SignedIntent, Slice } from '@phantom-paradox/core';

import { remembering, verifyNatively } from './signature.js';
import { PaymentError } from './wire.js';

/** Where a verified confirmation or receipt has an intent. */
export type Proven = Pick<Slice, 'height' | 'generation'>;

export const provenBy = (status: IntentStatus): Proven | undefined => ('accepted' in status ? status.accepted.header : status.confirmed);

/** The nonces above a key's floor that the network takes. */
export const nonceWindow = 1024n;

/** What a node reports of the nonces of a key. Its pending intents count. */
export interface NonceReading {
  readonly floor: bigint;
  readonly isTaken: (nonce: bigint) => boolean;
}

/** A Link is the connection to the nodes of a network with a window. */
export class Link {
  readonly settings: Settings;
  readonly nodes: Nodes;
  readonly time: NetworkTime;
  /** The window in whole seconds. */
  readonly window: number;
  /** How long a request waits for a proof, in seconds: 15 by default. */
  readonly proofWait: number;
  private readonly warned = new Set<string>();

  constructor(config: ParadoxClientConfig) {
    this.settings = { ...settle(config), verify: remembering(verifyNatively), ...(config.fetch === undefined && { exchange: exchangeNatively }) };
    const { params } = this.settings.file;
    if (params.slice_ms === undefined) {
      throw configError('network', 'x402 needs a network with a window; found one with --window, such as `paradox testnet up --window 30s`');
    }

    this.nodes = new Nodes(this.settings);
    this.time = new NetworkTime(this.settings, this.nodes);
    this.window = Math.ceil(params.max_wait_ms / 1000);
    this.proofWait = (1.5 * this.settings.answerTimeout) / 1000;
  }

  /** Asks one node for the confirmation of an intent, and waits a few seconds if the intent is pending there. */
  confirmation(id: IntentId, signal: AbortSignal): Promise<Proven | undefined> {
    return this.nodes.ask({ path: `/api/intents/${id}?wait=confirmed`, signal, accept: [404] }, (a) => this.read(a, id, signal));
  }

  nonces(from: Key, signer: Key): Promise<NonceReading> {
    return this.nodes.ask({ path: `/api/user/nonce?wallet=${from}${signer === from ? '' : `&signer=${signer}`}` }, (a) => {
      const [next, taken] = [a.amount('next'), a.textOr('taken', '')];
      return { floor: a.amount('floor'), isTaken: (nonce) => next === 0n || nonce < next || taken[Number(nonce - next)] === '1' };
    });
  }

  /** Throws unless the network's rules have shares. It asks a node only if the network file lacks them. */
  demandShares(): Promise<void> {
    return demandShares({ settings: this.settings, nodes: this.nodes, signal: undefined }, 'shares');
  }

  /** Asks all nodes, until one has a confirmation or a receipt. */
  status(id: IntentId, signal: AbortSignal): Promise<IntentStatus> {
    return fetchStatus(this.settings, this.nodes, id, signal, { all: true });
  }

  /**
   * Submits an intent and waits a few seconds for its proof. It throws a PaymentError if every node refuses the intent and none has a proof.
   * Each attempt begins at another node, because one may keep the intent to itself. Once each has had its turn, it also throws for a stalled
   * intent, which can still settle, but is not worth a wait.
   */
  async submit(id: IntentId, intent: SignedIntent, attempt: number, signal: AbortSignal): Promise<Proven | undefined> {
    const { nodes } = this.settings;
    const question = {
      path: '/api/intents?wait=confirmed', body: encodeIntentList([intent]), accept: [400, 409, 413, 422, 429], signal,
      ...(attempt > 0 && { first: nodes[attempt % nodes.length]! }),
    };
    const sent = { network: this.settings.network, id, signed: intent };
    let failure: Error | undefined;
    const send = (): Promise<Proven | undefined> => this.nodes.ask(question, (a) => this.read(admitted(a, sent), id, signal))
      .catch((error: unknown) => Promise.reject(sendingError(error, id, id)));
    const confirmed = await sendPatiently(this.settings, send, signal).catch((error: Error) => void (failure = error));
    if (confirmed !== undefined) {
      return confirmed;
    }

    const status = await this.status(id, signal);
    const proven = provenBy(status);
    if (proven === undefined && status.state === 'pending' && isStalled(status) && attempt >= nodes.length - 1) {
      const cause = new PaymentError(status.why!.code.slice(0, 40), status.why!.detail.slice(0, 300), id);
      throw new PaymentError('settlement_pending', `${id} is stalled: ${cause.detail}`, id, { cause });
    }
    if (proven !== undefined || failure === undefined) {
      return proven;
    }
    if (isParadoxError(failure, PARADOX_ERROR__CLIENT__REFUSED) && failure.context.unanimous) {
      throw new PaymentError(failure.context.code.slice(0, 40), failure.context.detail.slice(0, 300), id);
    }
    throw failure;
  }

  /** Repeats a step until it has a result or throws a PaymentError. It gives undefined once the time is up or every node has lied. */
  async persist<T>(seconds: number, step: (attempt: number, signal: AbortSignal) => Promise<T | undefined>): Promise<T | undefined> {
    const { clock, pollInterval } = this.settings;
    const end = clock.now() + seconds * 1000;
    for (let attempt = 0; clock.now() < end && this.nodes.order().length > 0; attempt++) {
      const result = await step(attempt, AbortSignal.timeout(Math.max(Math.ceil(end - clock.now()), 1)))
        .catch((error: unknown) => (error instanceof PaymentError ? Promise.reject(error) : this.notice(error)));
      if (result !== undefined) {
        return result;
      }
      await clock.sleep(pollInterval);
    }
    return undefined;
  }

  notice(error: unknown): undefined {
    this.settings.onNotice({ node: '', error: error instanceof Error ? error : new Error(String(error)) });
  }

  /** Reports a fault of the setup once, also on the console, because notices are silent by default. */
  warn(text: string): void {
    if (!this.warned.has(text)) {
      this.warned.add(text);
      console.warn(`x402: ${text}`);
      this.notice(text);
    }
  }

  private async read(a: Answer, id: IntentId, signal: AbortSignal): Promise<Proven | undefined> {
    return (await readConfirmed(this.settings, this.nodes, a, id, signal)).confirmed;
  }
}

/** Returns the result of a submitted intent, and throws a refusal, after which the next node is asked. */
function admitted(a: Answer, sent: Submitted): Answer {
  const { id } = sent;
  const [result = a] = a.objects('results');
  if (readResult(result, sent).state === 'dropped') {
    const refusal = { code: result.textOr('code', 'dropped') as RefusalCode, field: '', detail: result.textOr('detail', 'the node has dropped the intent') };
    throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal, node: a.node, id, closing: false, unanimous: false });
  }
  return result;
}
