import {
  PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED, PARADOX_ERROR__CLIENT__TRANSACTION_FAILED,
  PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, ParadoxError, isParadoxError, signatureFromBytes,
} from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

// How long a transaction is followed, in milliseconds: a blockhash lives for up to a minute, and its end has to be finalised.
const patience = 90_000;
// How often the same bytes are sent again while the chain does not show them, in milliseconds.
const resendEvery = 2_000;

/** How far a node says that a transaction has come. */
interface Progress {
  readonly state: string;
  readonly detail: string;
  readonly expired: boolean;
}

const unseen: Progress = { state: 'unseen', detail: '', expired: false };

const readProgress = (a: Answer): Progress => ({ state: a.text('state'), detail: a.textOr('detail', ''), expired: a.raw('expired') === true });

/** Reports whether every node that was asked answered with a refusal of its own, which a proxy's error page and an internal error are not. */
function turnedAway(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  const errors: readonly unknown[] = cause instanceof AggregateError ? cause.errors : [error];
  return errors.every((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && e.context.code !== '' && e.context.status !== 500);
}

/** Sends one signed transaction, again and again, until its fate is known. */
export class Relay {
  /** Whether the transaction may have gone out. From then on, only the chain can say that it failed. */
  out = false;
  private readonly signature: string;
  private refusal: unknown;

  /** `builder` is the node that drafted the transaction. It is asked first, because only it knows when the draft expires. */
  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly transaction: Uint8Array,
    private readonly builder: string,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.signature = signatureFromBytes(transaction.slice(1, 65));
  }

  /** Gives the signature once the chain has confirmed the transaction. */
  async confirm(): Promise<string> {
    const { clock, pollInterval } = this.settings;
    let sendAt = 0;
    for (const end = clock.now() + patience; clock.now() < end; await clock.sleep(pollInterval, this.signal)) {
      let refused = false;
      if (clock.now() >= sendAt) {
        refused = await this.send();
        sendAt = clock.now() + resendEvery;
      }

      const { state, detail, expired } = await this.progress();
      const { signature } = this;
      if (state === 'confirmed' || state === 'finalized') {
        return signature;
      }
      if (state === 'failed') {
        throw expired
          ? new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED, { signature })
          : new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_FAILED, { signature, detail });
      }
      this.out ||= state !== 'unseen';
      if (refused && !this.out) {
        break;
      }
    }
    throw this.out ? new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, { signature: this.signature }) : this.refusal;
  }

  /** Sends the transaction, and reports whether it was refused for good. */
  private async send(): Promise<boolean> {
    const body = new TextEncoder().encode(JSON.stringify({ transaction: btoa(String.fromCharCode(...this.transaction)) }));
    const question = { path: '/api/vault/transactions', body, contentType: 'application/json', first: this.builder, signal: this.signal };
    try {
      await this.nodes.ask(question, (a) => a.text('signature'));
      this.out = true;
      return false;
    } catch (error) {
      this.signal?.throwIfAborted();
      const problem = isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) ? error.context : undefined;
      // The refusal of another node hides how the builder failed.
      this.out ||= !turnedAway(error) || (problem !== undefined && problem.node !== this.builder);
      this.refusal = error;
      return problem !== undefined && problem.status < 500 && problem.status !== 408 && problem.status !== 429;
    }
  }

  /**
   * Asks how far the transaction has come. People sign again after a failure, so it holds only if no node shows the
   * transaction succeeding. An expiry of one that went out also needs an answer of every node.
   */
  private async progress(): Promise<Progress> {
    const question = { path: `/api/vault/transactions/${this.signature}`, first: this.builder, signal: this.signal };
    try {
      const told = await this.nodes.ask(question, readProgress);
      if (told.state !== 'failed') {
        return told;
      }
      const all = (await this.nodes.askAll(question, readProgress)).map(({ answer }) => answer);
      const complete = !told.expired || !this.out || all.length >= this.settings.nodes.length;
      return all.find(({ state }) => state !== 'failed' && state !== 'unseen') ?? (complete ? told : unseen);
    } catch {
      this.signal?.throwIfAborted();
      return unseen;
    }
  }
}
