// Decides when a key needs upkeep, and which resting intents must go (docs/spec/resting.md). mover.ts moves them.
import { PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, isParadoxError } from '@phantom-paradox/core';
import type { Intent, Key, Signer } from '@phantom-paradox/core';

import { isTaken, reach } from './bidstatus.js';
import type { Inquiry } from './bidstatus.js';
import { describeResting, findPending, oldestAsks, restingAsks, rests } from './blockers.js';
import { Mover } from './mover.js';
import { nonceWindow } from './nonces.js';
import type { Offers } from './offers.js';
import type { SentIntent } from './plan.js';
import { abortable, throwIfAborted } from './signals.js';
import { isStalled } from './status.js';
import type { Wishes } from './wishes.js';

// How often one call frees nonces that others then take.
const maxRounds = 16;

const isFull = (error: unknown): error is Error => isParadoxError(error, PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL);

/** What a client remembers of one key's upkeep. */
export interface KeyState {
  running?: Promise<string | undefined> | undefined;
  /** Set while the store is known to have no unfinished cancel of the key. */
  finished?: boolean;
}

/** A Keeper performs the upkeep of one key during one call. */
export class Keeper {
  private readonly mover: Mover;

  constructor(
    private readonly inquiry: Inquiry,
    private readonly wishes: Wishes,
    private readonly offers: Offers,
    private readonly state: KeyState,
    private readonly from: Key,
    private readonly signer: Signer,
  ) {
    this.mover = new Mover(inquiry, wishes, offers, from, signer);
  }

  /** Submits a wish of a kind. If the key has no nonce, it makes room, and does so again while other calls take that first. */
  async submit(kind: Intent['kind'], send: () => Promise<SentIntent>): Promise<SentIntent> {
    let cause: string | undefined;
    let floor: bigint | undefined;
    for (let round = 0; ; round++) {
      try {
        const sent = await send();
        await this.resume(sent.signed).catch((error: unknown) => this.mover.notePostponed(error)); // the intent is sent all the same
        return sent;
      } catch (error) {
        if (!isFull(error)) {
          throw error;
        }
        if (round === maxRounds || (round > 0 && floor === this.floor)) {
          error.message += cause === undefined ? '' : `: ${cause}`;
          throw error;
        }
      }
      floor = this.floor;
      cause = await this.awaitRoom(kind);
    }
  }

  private get floor(): bigint | undefined {
    return this.wishes.nonces.floorOf(this.from, this.signer.address);
  }

  /** Makes room once the key's running upkeep has ended, and returns the message of a failure. */
  async awaitRoom(kind: Intent['kind'], hasRoom?: () => Promise<boolean>): Promise<string | undefined> {
    // Concurrent calls share one upkeep. A revoke can cancel more than the others, so it has its own.
    const { state, inquiry } = this;
    do {
      await abortable(state.running ?? Promise.resolve(''), inquiry.signal);
    } while (kind === 'revoke' && state.running !== undefined);
    return abortable(state.running ?? this.run(() => this.makeRoom(kind, hasRoom)), inquiry.signal);
  }

  /** Moves an own ask whose nonce a wish has. The receipt of its cancel frees that wish. */
  async release(ask: Intent): Promise<void> {
    const { state, inquiry } = this;
    while (state.running !== undefined) {
      await abortable(state.running, inquiry.signal);
    }

    const failure = await this.run(() => this.wishes.nonces.withhold(this.from, () => this.moveUpTo(ask), ask.nonce));
    throwIfAborted(inquiry.signal);
    if (failure !== undefined) {
      this.mover.notePostponed(failure);
    }
  }

  /** A successor fits only once the floor has reached its ask, so nothing is cancelled unless all lower nonces can be freed. */
  private async moveUpTo(last: Intent): Promise<void> {
    const { inquiry, from } = this;
    const status = await inquiry.status(last);
    if (status.state !== 'pending' || isTaken(status)) {
      return;
    }

    const { floor } = await this.mover.nonces();
    const lower = (await restingAsks(inquiry, from, from, floor)).filter(({ nonce }) => nonce < last.nonce);
    const objections = await Promise.all(lower.map((ask) => this.offers.whyNotOwn(ask)));
    const waiting = await findPending(inquiry, from, from, (i, s) => i.nonce < last.nonce && i.kind !== 'ask' && rests(s));
    const unused = await this.wishes.nonces.unusedBelow(from, last.nonce, inquiry.signal);
    if (unused === undefined || waiting !== undefined || objections.some((why) => why !== undefined)) {
      throw new Error(`${describeResting(status.id, last)} cannot move while another intent has a lower nonce`);
    }

    this.state.finished = false;
    await this.mover.moveAll([...lower, last], unused);
  }

  /** Runs a task as the key's only upkeep, and returns the message of its failure. */
  private run(task: () => Promise<void>): Promise<string | undefined> {
    this.state.running = task()
      .then(() => undefined, (error: unknown) => (error instanceof Error ? error.message : String(error)))
      .finally(() => { this.state.running = undefined; });
    return this.state.running;
  }

  /** Remembers a sent ask, and continues an interrupted upkeep. It waits for no height. */
  private async resume(sent: Intent): Promise<void> {
    if (sent.kind === 'ask') {
      await this.offers.remember(sent, this.floor);
    }

    if (sent.kind === 'revoke' || this.state.running !== undefined || this.state.finished) {
      return;
    }

    const failure = await this.run(async () => {
      this.state.finished = (await this.mover.finishAll(false)) === 0;
    });
    if (failure !== undefined) {
      this.mover.notePostponed(failure);
    }
  }

  /** Frees a nonce for an intent of a kind. Its error names what holds the oldest one. */
  async makeRoom(
    kind: Intent['kind'], hasRoom = (): Promise<boolean> => this.wishes.nonces.hasFree(this.from, this.signer.address, this.inquiry.signal),
  ): Promise<void> {
    this.state.finished = false;
    await this.mover.finishAll(true);

    // Asks that are offered again can take all nonces that their cancels have freed, so a second pass may be needed.
    for (let pass = 0; pass < 2 && !(await hasRoom()); pass++) {
      await this.unblock(kind);
    }
  }

  /** Removes what holds the oldest nonce of a full window. */
  private async unblock(kind: Intent['kind']): Promise<void> {
    const { inquiry, from, signer } = this;
    const { floor, next, taken } = await this.mover.nonces();

    // The node has the later intents, but lacks the ask for which the client holds the oldest nonce.
    const lacksOldest = next === floor + 1n && taken.size >= reach;
    const lost = lacksOldest && from === signer.address ? await this.offers.ownAsk(from, next) : undefined;
    if (lost !== undefined) {
      return this.mover.displace([lost]);
    }

    const oldest = oldestAsks(await restingAsks(inquiry, from, signer.address, floor), floor);
    if (oldest.length === 0) {
      return this.unblockOther(floor + 1n, kind);
    }
    if (oldest.length < nonceWindow) {
      return this.mover.displace(oldest);
    }
    if (kind === 'ask') {
      throw new Error('open asks hold all of them, so cancel the oldest');
    }
    return this.mover.displace(oldest.slice(0, 1), 'open asks held all nonces of the key');
  }

  /** Does the same for an intent that is not an ask. A payment that waits for funds yields only to a revoke. */
  private async unblockOther(nonce: bigint, kind: Intent['kind']): Promise<void> {
    const status = await findPending(this.inquiry, this.from, this.signer.address, (intent) => intent.nonce === nonce);
    if (status?.intent === undefined) {
      throw new Error(`the oldest has the nonce ${nonce}`);
    }

    if (rests(status) && (isStalled(status) || status.intent.kind !== 'pay' || kind === 'revoke')) {
      await this.mover.displace([status.intent], 'it could not settle');
    } else if (kind === 'revoke') {
      await this.mover.settles(status.id);
    } else {
      throw new Error(`the oldest is ${describeResting(status.id, status.intent)}${rests(status) ? '; cover or cancel it' : ''}`);
    }
  }
}
