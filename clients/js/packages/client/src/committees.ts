import {
  PARADOX_ERROR__CLIENT__NODES_DISAGREE, ParadoxError, checkLeast, createEpochVerifier, decodeHeader, encodeHex, parseEpochs,
} from '@phantom-paradox/core';
import type { Certificate, Committee, EpochVerifier, Header, Receipt, Slice } from '@phantom-paradox/core';

import { Certificates } from './certificates.js';
import type { Settings } from './config.js';
import type { Answer } from './json.js';

// How far an intent's time may be after that of its height, in seconds.
const createdAhead = 30n;
// The paths whose answers can have a receipt or a confirmation.
const hasProofs = /^\/api\/(intents[/?]|statuses|rounds\/\d+\/proof\/)/;

const copy = (c: Certificate): Certificate => ({ ...c, body: c.body.slice(), signatures: c.signatures.map((s) => ({ ...s })) });

/** Returns a proof that shares nothing with the client, so that its holder may alter it or transfer its bytes. */
export function detached<T extends Receipt>(whole: T): T {
  const proof = { ...whole.proof, leaf: whole.proof.leaf.slice(), path: whole.proof.path.map((hash) => hash.slice()) };
  return { ...whole, proof, certificate: copy(whole.certificate), epochs: whole.epochs.map(copy) };
}

/** Committees keeps what a client has verified about the changes of a network's members (docs/spec/answers.md). */
export class Committees {
  /** The longest verified chain. It only grows. */
  private changes: readonly Certificate[] = [];
  /** Set for good once a node's chain contradicts `changes`, because either may be the true one. */
  private fork: Error | undefined;
  readonly verifier: EpochVerifier;
  readonly receipts: Certificates<Header> = new Certificates('receipt');
  readonly confirmations: Certificates<Slice> = new Certificates('confirmation');

  constructor(private readonly settings: Settings) {
    this.verifier = createEpochVerifier(settings.file, settings.verify, settings.network.hash);
  }

  /** Returns a path that asks the node to leave the known changes out of its proofs. */
  omitting(path: string): string {
    const count = this.changes.length;
    return count > 0 && hasProofs.test(path) ? `${path}${path.includes('?') ? '&' : '?'}known_epochs=${count}` : path;
  }

  /** Parses a receipt or a confirmation, and puts back the changes that its node has left out. */
  complete<T extends { readonly epochs: readonly Certificate[] }>(value: unknown, parse: (value: unknown) => T): T {
    const proof = parse(value);
    const omitted = (value as { epochs_omitted?: unknown }).epochs_omitted ?? 0;
    if (typeof omitted !== 'number' || (omitted !== 0 && this.changes[omitted - 1] === undefined)) {
      throw new Error(`epochs_omitted must be a whole number of at most ${this.changes.length}`);
    }
    return { ...proof, epochs: [...this.changes.slice(0, omitted), ...proof.epochs] };
  }

  /** Takes in an answer of /api/network. One that is malformed or does not verify is ignored. */
  hear(a: Answer): void {
    const { file, least } = this.settings;
    let epochs: readonly Certificate[];
    try {
      epochs = parseEpochs(a.raw('epochs'));
      this.verifier(epochs);
      checkLeast(file, epochs, least);
    } catch {
      return;
    }

    try {
      this.learn(epochs);
    } catch (cause) {
      const what = 'the committee; keep only nodes whose members are those of `paradox vault status`';
      const answers = [{ node: a.node, answer: (cause as Error).message }];
      this.fork = new ParadoxError(PARADOX_ERROR__CLIENT__NODES_DISAGREE, { what, answers });
    }
  }

  /** Throws if nodes have proved different members for one epoch. */
  checkAgreed(): void {
    if (this.fork !== undefined) {
      throw this.fork;
    }
  }

  newest(): Committee {
    return this.verifier(this.changes);
  }

  /** Reports whether an epoch is known to have ended. */
  hasEnded(epoch: number): boolean {
    return epoch < this.changes.length;
  }

  /** Reports whether a proof is of an ended epoch before `least`. It is refused, but honest nodes have such proofs. */
  isOutdated(proof?: { readonly epochs: readonly Certificate[] }): boolean {
    if (proof === undefined) {
      return false;
    }

    const epoch = proof.epochs.length;
    return this.hasEnded(epoch) && epoch < (this.settings.least?.epoch ?? 0);
  }

  /** Takes in a verified receipt. It throws for one that lies after the end of its epoch, or is of an ended one and older than its intent. */
  admitReceipt(epochs: readonly Certificate[], header: Header, created = 0n): void {
    const end = this.admit(epochs, header.height);
    if (end !== undefined && header.time > end.time) {
      throw new Error(`it is signed by a past committee: its time is after the end of epoch ${end.epoch}`);
    }
    if (end !== undefined && created > header.time + createdAhead) {
      throw new Error('it is signed by a past committee: the intent is newer than its receipt');
    }
  }

  /** Takes in a verified confirmation, and reports whether its committee may still confirm. */
  admitConfirmation(epochs: readonly Certificate[], height: bigint): boolean {
    return this.admit(epochs, height) === undefined; // Otherwise its node is behind.
  }

  /** Returns the header that ended the epoch of a proof, if one has. It throws for a height after that one. */
  private admit(epochs: readonly Certificate[], height: bigint): Header | undefined {
    this.learn(epochs);
    const change = this.changes[epochs.length];
    const end = change && decodeHeader(change.body);
    if (end !== undefined && height > end.height) {
      throw new Error(`it is signed by a past committee: it is of height ${height}, and epoch ${end.epoch} ended with height ${end.height}`);
    }
    return end;
  }

  /** Keeps a verified chain if it continues the known one, and throws if it departs from it. */
  private learn(epochs: readonly Certificate[]): void {
    const at = epochs.findIndex((c, k) => c !== this.changes[k] && encodeHex(c.body) !== encodeHex((this.changes[k] ?? c).body));
    if (at >= 0) {
      throw new Error(`its change to epoch ${at + 1} is not the one that was verified before`);
    }
    if (epochs.length > this.changes.length) {
      this.changes = epochs;
    }
  }
}
