import {
  PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED, PARADOX_ERROR__CLIENT__TRANSACTION_FAILED,
  PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, ParadoxError, isParadoxError, signatureFromBytes,
} from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Question } from './exchange.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { throwIfAborted } from './signals.js';

// How long a transaction is followed, in milliseconds: a blockhash lives for 30 s on Solana and up to a minute
// on a testnet, and its end has to be finalised.
const patience = 90_000;
// How often the same bytes are sent again while the chain does not show them, in milliseconds.
const resendEvery = 2_000;
// How many of several nodes must report a success, a failure or a refusal.
const witnesses = 2;

/** How far a node says that a transaction has come. */
interface Progress {
  readonly node?: string;
  readonly state: string;
  readonly detail: string;
  readonly expired: boolean;
}

const unseen: Progress = { state: 'unseen', detail: '', expired: false };

const readProgress = (a: Answer): Progress =>
  ({ node: a.node, state: a.text('state'), detail: a.textOr('detail', ''), expired: a.raw('expired') === true });

const hasLanded = ({ state }: Progress): boolean => state === 'confirmed' || state === 'finalized';

const readSignature = (a: Answer): string => a.text('signature');

/** Returns the error of each node that was asked. */
export function causesOf(error: unknown): readonly unknown[] {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof AggregateError ? cause.errors : [error];
}

/** Reports whether a node's error is one that it would repeat. */
function refusedForGood(error: unknown): boolean {
  return isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && error.context.status < 500 && ![408, 429].includes(error.context.status);
}

/** Reports whether every node that was asked answered with a refusal of its own, which a proxy's error page and an internal error are not. */
function turnedAway(error: unknown): boolean {
  return causesOf(error).every((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && e.context.code !== '' && e.context.status !== 500);
}

/** Sends one signed transaction, again and again, until its fate is known. */
export class Relay {
  /** Whether the transaction may have gone out. From then on, only the chain can say that it failed. */
  out = false;
  /** Whether a node has last called the transaction expired. That is enough to offer a higher fee, but not to sign again. */
  overdue = false;
  private readonly signature: string;
  private readonly began: number;
  private refusal: unknown;
  // Whether the last poll has found one node that shows a success, and no other that answers.
  private wasAlone = false;

  /**
   * `builder` is the node that drafted the transaction. It is asked first, because only it knows when the draft expires.
   * Of a transaction that its wallet has sent, only the signature is given.
   */
  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly transaction: Uint8Array | string,
    private readonly builder: string,
    private readonly signal: AbortSignal | undefined,
  ) {
    this.began = settings.clock.now();
    if (typeof transaction === 'string') {
      this.signature = transaction;
      this.out = true;
      return;
    }
    // Nodes follow a transaction that its sponsor has not signed by the wallet's signature, which is the second.
    const at = transaction[0] === 2 && transaction.subarray(1, 65).every((b) => b === 0) ? 65 : 1;
    this.signature = signatureFromBytes(transaction.slice(at, at + 64));
  }

  /** Gives the signature once the chain has confirmed the transaction. */
  async confirm(): Promise<string> {
    const { clock, pollInterval } = this.settings;
    let sendAt = 0;
    for (const end = clock.now() + patience; clock.now() < end; await clock.sleep(pollInterval, this.signal)) {
      let refused = false;
      if (typeof this.transaction !== 'string' && clock.now() >= sendAt) {
        refused = await this.send(this.transaction);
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
  private async send(transaction: Uint8Array): Promise<boolean> {
    const body = new TextEncoder().encode(JSON.stringify({ transaction: btoa(String.fromCharCode(...transaction)) }));
    const question = { path: '/api/vault/transactions', body, contentType: 'application/json', first: this.builder, deniable: true, signal: this.signal };
    try {
      // A node, or its only endpoint, can accept a transaction and drop it.
      await (this.out ? this.nodes.askAll(question, readSignature) : this.nodes.ask(question, readSignature));
      this.out = true;
      return false;
    } catch (error) {
      throwIfAborted(this.signal);
      const problem = isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) ? error.context : undefined;
      // The refusal of another node hides how the builder failed.
      this.out ||= !turnedAway(error) || (problem !== undefined && problem.node !== this.builder);
      this.refusal = error;
      if (!refusedForGood(error)) {
        return false;
      }
      this.out ||= this.settings.nodes.length >= witnesses && !(await this.othersRefuse(question));
      return true;
    }
  }

  /**
   * Gives a refused transaction to every node, because the one that refused it may have passed it on. Reports whether
   * two of them refuse it, and none accepts it.
   */
  private async othersRefuse(question: Question): Promise<boolean> {
    try {
      await this.nodes.askAll(question, readSignature);
      return false;
    } catch (error) {
      throwIfAborted(this.signal);
      return causesOf(error).filter(refusedForGood).length >= witnesses;
    }
  }

  /**
   * Asks how far the transaction has come. People sign again after a failure, so of several nodes two must report it,
   * and none may show the transaction succeeding. A success needs a second node too, unless all are down but a builder that denies it.
   */
  private async progress(): Promise<Progress> {
    const question = { path: `/api/vault/transactions/${this.signature}`, first: this.builder, signal: this.signal };
    try {
      const [told, second] = await Promise.all([this.nodes.ask(question, readProgress), this.nodes.secondOpinion(question, readProgress)]);
      this.overdue = told.expired;
      const isSeconded = second !== undefined && second.node !== told.node && hasLanded(second);
      if ((told.state !== 'failed' && hasLanded(told) === isSeconded) || this.settings.nodes.length < witnesses) {
        return told;
      }

      const began = this.settings.clock.now();
      const all = (await this.nodes.askAll(question, readProgress)).map(({ answer }) => answer);
      const landed = all.filter(hasLanded);
      const failed = all.filter(({ state, expired }) => state === 'failed' && expired === told.expired);
      const onlyBuilderDenies = told.state === 'failed' && all.length <= witnesses;
      const isAlone = all.length === 1 && landed.length === 1;
      const mayStandAlone = landed.length === 1 && (onlyBuilderDenies || (isAlone && this.wasAlone));
      this.wasAlone = isAlone;
      if (landed.length >= witnesses || (mayStandAlone && !(await this.nodes.slowBeside(landed[0]!.node, began, this.signal, this.began)))) {
        return landed[0]!;
      }
      const isShown = all.some(({ state }) => state !== 'failed' && state !== 'unseen');
      this.out ||= isShown;
      return !isShown && failed.length >= witnesses ? failed[0]! : unseen;
    } catch {
      throwIfAborted(this.signal);
      return unseen;
    }
  }
}
