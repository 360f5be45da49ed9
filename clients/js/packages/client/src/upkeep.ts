// Cancels the resting intents that would leave a key without a free nonce, and offers the client's own asks again (docs/spec/resting.md).
import {
  PARADOX_ERROR__CLIENT__BID, PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, createCancelIntent, intentId,
  isParadoxError, parseIntentText, signIntent,
} from '@phantom-paradox/core';
import type { AskIntent, Intent, IntentId, Key, SignedIntent, Signer } from '@phantom-paradox/core';

import { fetchAsks } from './asks.js';
import { readLot } from './bidlinks.js';
import { reach } from './bidstatus.js';
import type { Inquiry } from './bidstatus.js';
import { describeResting, oldestAsks, pendingWith, restingAsks, rests } from './blockers.js';
import { awaitFloor, floorLag, isFarBehind } from './moved.js';
import { abortable } from './nodes.js';
import { askNonces, isFree, nonceWindow } from './nonces.js';
import type { Displaced } from './notices.js';
import { cancelledByUser } from './offers.js';
import type { Offers } from './offers.js';
import { storedLinks } from './outbox.js';
import type { Attempt, OfferHistory } from './outbox.js';
import type { SentIntent } from './plan.js';
import { states } from './sender.js';
import { isStalled } from './status.js';
import { successorOf } from './successors.js';
import type { Wishes } from './wishes.js';

// How long a cancel may take to settle, in addition to the network's window, in milliseconds.
const timeout = 120_000;
// It leaves the user some of the 64 cancels that a node pools for a wallet.
const cancelsAtOnce = 48;
// How often one call frees nonces that others then take.
const maxRounds = 16;

const isFull = (error: unknown): error is Error => isParadoxError(error, PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL);

/** What a client remembers of one key's upkeep. */
export interface KeyState {
  /** @deprecated Upkeep does not use it. */
  inspected?: bigint;
  running?: Promise<string | undefined> | undefined;
  /** Set while the store is known to have no unfinished cancel of the key. */
  finished?: boolean;
}

/** A Keeper performs the upkeep of one key during one call. */
export class Keeper {
  // It is zero once an unused nonce is known to hold the floor back.
  private floorLag = floorLag;

  constructor(
    private readonly inquiry: Inquiry,
    private readonly wishes: Wishes,
    private readonly offers: Offers,
    private readonly state: KeyState,
    private readonly from: Key,
    private readonly signer: Signer,
  ) {}

  /** Submits a wish of a kind. If the key has no nonce, it makes room, and does so again while other calls take that first. */
  async submit(kind: Intent['kind'], send: () => Promise<SentIntent>): Promise<SentIntent> {
    let cause: string | undefined;
    let floor: bigint | undefined;
    for (let round = 0; ; round++) {
      try {
        const sent = await send();
        await this.resume(sent.signed).catch((error: unknown) => this.notePostponed(error)); // the intent is sent all the same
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

    const isDue = sent.kind !== 'revoke' && this.state.running === undefined && this.state.finished !== true;
    const failure = isDue ? await this.run(() => this.finishAll(false)) : undefined;
    if (failure !== undefined) {
      this.notePostponed(failure);
    }
  }

  private notePostponed(cause: unknown): void {
    this.inquiry.settings.onNotice({ node: '', error: new Error(`freeing the key's nonces is left to a later call: ${String(cause)}`) });
  }

  /** Frees a nonce for an intent of a kind. Its error names what holds the oldest one. */
  async makeRoom(
    kind: Intent['kind'], hasRoom = (): Promise<boolean> => this.wishes.nonces.hasFree(this.from, this.signer.address, this.inquiry.signal),
  ): Promise<void> {
    await this.finishAll(true);

    // Asks that are offered again can take all nonces that their cancels have freed, so a second pass may be needed.
    for (let pass = 0; pass < 2 && !(await hasRoom()); pass++) {
      await this.unblock(kind);
    }
  }

  /** Removes what holds the oldest nonce of a full window. */
  private async unblock(kind: Intent['kind']): Promise<void> {
    const { inquiry, from, signer } = this;
    const { floor, next, taken } = await this.nonces();

    // The node has the later intents, but lacks the ask for which the client holds the oldest nonce.
    const lost = from === signer.address && next === floor + 1n && taken.size >= reach ? await this.offers.ownAsk(from, next) : undefined;
    const oldest = lost === undefined ? oldestAsks(await restingAsks(inquiry, from, signer.address, floor), floor) : [lost];
    if (oldest.length === 0) {
      return this.unblockOther(floor + 1n, kind);
    }
    if (oldest.length < nonceWindow) {
      return this.displace(oldest);
    }
    if (kind === 'ask') {
      throw new Error('open asks hold all of them, so cancel the oldest');
    }
    return this.displace(oldest.slice(0, 1), 'open asks held all nonces of the key');
  }

  /** Does the same for an intent that is not an ask. A payment that waits for funds yields only to a revoke. */
  private async unblockOther(nonce: bigint, kind: Intent['kind']): Promise<void> {
    const status = await pendingWith(this.inquiry, this.from, this.signer.address, nonce);
    if (status?.intent === undefined) {
      throw new Error(`the oldest has the nonce ${nonce}`);
    }

    if (rests(status) && (isStalled(status) || status.intent.kind !== 'pay' || kind === 'revoke')) {
      await this.displace([status.intent], 'it could not settle');
    } else if (kind === 'revoke') {
      await this.settles(status.id);
    } else {
      throw new Error(`the oldest is ${describeResting(status.id, status.intent)}${rests(status) ? '; cover or cancel it' : ''}`);
    }
  }

  /** Cancels intents, and waits for that. Without a reason to end them, it offers the client's own asks again. */
  private async displace(list: readonly Intent[], reason?: string): Promise<void> {
    for (let k = 0; k < list.length; k += cancelsAtOnce) {
      const nonces = k > 0 ? await this.nonces() : undefined;
      const group = list.slice(k, k + cancelsAtOnce).filter((ask) => nonces === undefined || isFarBehind(nonces, ask.nonce));
      try {
        for (const old of group) {
          await this.signCancel(old, reason);
        }
      } finally {
        await this.finishAll(true);
      }
    }
  }

  private async signCancel(old: Intent, reason: string | undefined): Promise<void> {
    const status = await this.inquiry.status(old);
    const isDead = status.state === 'unknown' || isStalled(status);
    const ended = reason ?? (isDead ? 'it could no longer be bought' : await this.offers.whyNotOwn(old));

    // A cancel that lives one second less than usual announces a successor.
    const usual = this.cancelOf(old, await this.inquiry.now());
    await this.offers.begin(old, await this.sign(ended === undefined ? { ...usual, expires: usual.expires - 1n } : usual), ended);
  }

  private cancelOf({ nonce }: Intent, created: bigint): Intent {
    return createCancelIntent(this.inquiry.settings.network, { from: this.from, signer: this.signer.address, nonce, created });
  }

  private sign(draft: Intent): Promise<SignedIntent> {
    return signIntent(this.inquiry.settings.network, this.signer, draft, { signal: this.inquiry.signal });
  }

  /** Submits the key's stored cancels, and concludes those that have ended. With `wait`, it waits for them. */
  private async finishAll(wait: boolean): Promise<void> {
    const { network } = this.inquiry.settings;
    this.state.finished = false;
    const records = await this.offers.of(this.from, this.signer.address);
    records.sort((a, b) => Number(a.offer.nonces.at(-1)) - Number(b.offer.nonces.at(-1)));
    const moves = records.flatMap(({ reference, offer: { move } }) => (move ? [{ reference, ...move }] : []));
    const answers = await this.send(moves.map(({ cancel }) => cancel));

    for (const [k, { reference, text, cancel }] of moves.entries()) {
      if (wait || (answers[k] !== 'pending' && answers[k] !== 'accepted')) {
        await this.finish(reference, parseIntentText(network, text), cancel, answers[k]!);
      }
    }
    this.state.finished = moves.length === 0;
  }

  /** Returns the state of each submitted intent, or the code of its refusal. */
  private async send(attempts: readonly Attempt[]): Promise<string[]> {
    const results = await this.wishes.sender.sendAll(attempts.map((a) => this.wishes.signedOf(a)), this.inquiry.signal);
    return results.map((result) => result.state ?? result.refused.code);
  }

  /** Waits for the end of an offer's cancel, given the node's answer to it, and concludes the offer. */
  private async finish(reference: string, old: Intent, cancel: Attempt, answer: string): Promise<void> {
    const id = intentId(this.inquiry.settings.network, old);
    const isKnown = states.includes(answer);

    if (answer === 'pruned') {
      this.report({ id, intent: old, reason: 'the node cannot prove that the cancel has settled' });
    } else if (answer === 'equivocation') { // another cancel is pending, and frees the nonce just as well
      await this.offers.change(reference, { ended: cancelledByUser, move: undefined });
      await this.settles(id);
    } else if (isKnown && (await this.settles(cancel.id))) {
      try {
        this.report({ id, intent: old, ...(await this.offerAgain(reference, old, this.wishes.signedOf(cancel))) });
      } catch (cause) { // an offer that cannot be made now must not keep the other cancels from freeing nonces
        return this.notePostponed(cause);
      }
    }

    await this.offers.change(reference, { move: undefined });
    if (!isKnown && !['pruned', 'equivocation', 'nonce_used', 'expired'].includes(answer)) {
      throw new Error(`the cancel of ${describeResting(id, old)} is refused as ${answer}`);
    }
  }

  /** Waits for the end of an intent, and reports whether it is proven to have settled. */
  private async settles(id: IntentId): Promise<boolean> {
    const { clock, file } = this.inquiry.settings;
    const deadline = clock.now() + timeout + Number(file.params.max_wait_ms);
    while (clock.now() < deadline) {
      const status = await this.inquiry.status(id);
      if (status.state === 'settled' || status.state === 'dropped' || isStalled(status)) {
        return status.state === 'settled';
      }
      await this.inquiry.pause();
    }
    throw new Error(`${id} has not settled in time`);
  }

  /** Submits the successor of an intent whose cancel has settled, unless its offer has ended. */
  private async offerAgain(reference: string, old: Intent, cancel: Intent): Promise<Pick<Displaced, 'successor' | 'reason'>> {
    const read = async (): Promise<Partial<OfferHistory>> => (await this.inquiry.settings.store.get(reference))?.offer ?? {};
    const next = await this.inquiry.status(successorOf(old));
    if (next.state !== 'unknown' && next.state !== 'dropped') { // it was sent before a crash
      return { successor: next.id };
    }

    await this.endIfOutdated(reference, old, cancel.created);
    const before = await read();
    if (before.ended === undefined && before.move !== undefined && before.move.successor === undefined) {
      await this.signSuccessor(reference, old);
    }

    const { ended, move } = await read();
    if (ended !== undefined && cancel.expires < this.cancelOf(old, cancel.created).expires) {
      await this.retract(old).catch(() => undefined); // the offer then shows as pending until the nonce is used
    }
    if (ended !== undefined || move?.successor === undefined) {
      return { reason: ended ?? 'another client with this store has concluded it' };
    }
    await this.offers.remember(this.wishes.signedOf(move.successor));
    const [answer = ''] = await this.send([move.successor]);
    if (states.includes(answer)) {
      return { successor: move.successor.id };
    }

    const reason = `the node refuses it as ${answer}`;
    await this.offers.change(reference, { ended: reason });
    return { reason };
  }

  /** Cancels the nonce of an announced successor that will not come. The user may be cancelling it too, so no payment should get it. */
  private async retract(old: Intent): Promise<void> {
    const next = successorOf(old);
    if (isFree(await awaitFloor(this.inquiry, old, this.floorLag), next.nonce)) {
      await this.wishes.send(await this.sign(this.cancelOf(next, await this.inquiry.now())), '', this.inquiry.signal);
    }
  }

  /** Ends an offer if the wallet has named another price for its goods since the time of the cancel, or has parted with them. */
  private async endIfOutdated(reference: string, old: Intent, cancelled: bigint): Promise<void> {
    if (old.kind !== 'ask') {
      return;
    }
    const { settings, nodes, signal } = this.inquiry;
    const asks = await fetchAsks(settings, nodes, { from: old.from, item: old.item, show: 'all' }, signal);
    const lots = await storedLinks(settings, `lot ${old.from} ${old.item} `);

    if (asks.some(({ ask }) => ask.created > cancelled) || lots.some((link) => readLot(settings.network, link).opened > cancelled)) {
      await this.offers.change(reference, { ended: 'the wallet has named a new price since' });
    } else if (old.quantity === undefined && (await this.hasParted(old))) {
      await this.offers.change(reference, { ended: 'the item has changed hands' });
    }
  }

  /** Reports whether an ask is for a unique item that the wallet has not owned ever since. */
  private async hasParted(old: AskIntent): Promise<boolean> {
    try {
      const { owner, parted } = await this.inquiry.item(old.item);
      return owner !== old.from || parted >= old.created;
    } catch (error) {
      if (!isParadoxError(error, PARADOX_ERROR__CLIENT__BID)) {
        throw error;
      }
      return true; // the item has left the vault
    }
  }

  /** Signs and stores the successor of a cancelled ask. */
  private async signSuccessor(reference: string, old: Intent): Promise<void> {
    const draft = successorOf(old);
    const nonces = await awaitFloor(this.inquiry, old, this.floorLag);
    if (old.nonce > nonces.floor) {
      this.floorLag = 0;
    }
    if (!isFree(nonces, draft.nonce)) {
      const byOtherTab = (await this.inquiry.settings.store.get(reference))?.offer?.nonces.includes(`${draft.nonce}`);
      const ended = 'its new nonce is not free, for example because another device has cancelled it';
      return byOtherTab ? undefined : this.offers.change(reference, { ended });
    }

    return this.sign(draft).then(
      (ask) => this.offers.succeed(reference, old, ask),
      (error: unknown) => {
        this.inquiry.signal?.throwIfAborted();
        return this.offers.change(reference, { ended: `the new ask was not signed: ${String(error)}` });
      },
    );
  }

  private nonces(): ReturnType<typeof askNonces> {
    return askNonces(this.inquiry.nodes, this.from, this.signer.address, this.inquiry.signal);
  }

  private report(displaced: Displaced): void {
    const { id, intent, successor, reason } = displaced;
    const end = successor === undefined ? `has ended: ${reason}` : `is on offer again as ${successor}`;
    const error = new Error(`${describeResting(id, intent)} was cancelled to free the key's nonces, and ${end}`);
    this.inquiry.settings.onWarning({ node: '', error, displaced });
  }
}
