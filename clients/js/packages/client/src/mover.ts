// A move has four steps (docs/spec/resting.md). Each stores its result first, so that the key's next call continues after a crash.
//
// 1. `signCancel` stores the cancel of the old ask.
// 2. `finishAll` submits that, and `finish` waits for its receipt.
// 3. `offerAgain` stores and submits the successor, unless the offer has ended.
// 4. `finish` reports the result, and forgets the cancel.
import {
  PARADOX_ERROR__CLIENT__BID, createCancelIntent, intentId, isParadoxError, parseIntentText, signIntent, verifyIntent,
} from '@phantom-paradox/core';
import type { AskIntent, Intent, IntentId, Key, SignedIntent, Signer } from '@phantom-paradox/core';

import { fetchAsks } from './asks.js';
import { askLags, behindError } from './behind.js';
import { readLot } from './bidlinks.js';
import { isTaken } from './bidstatus.js';
import type { Inquiry } from './bidstatus.js';
import { describeResting } from './blockers.js';
import { awaitFloor, floorLag, isFarBehind } from './moved.js';
import { announcesMove } from './moved.js';
import { askNonces, isFree } from './nonces.js';
import type { KeyNonces } from './nonces.js';
import type { Displaced } from './notices.js';
import { cancelledByUser } from './offers.js';
import type { Offers } from './offers.js';
import { storedLinks } from './outbox.js';
import type { Attempt, OfferHistory } from './outbox.js';
import { idsIn } from './proofs.js';
import { shareNonce } from './records.js';
import { states } from './sender.js';
import { throwIfAborted } from './signals.js';
import { isStalled } from './status.js';
import { successorOf } from './successors.js';
import type { Wishes } from './wishes.js';

// How long a cancel may take to settle, in addition to the network's window, in milliseconds.
const timeout = 120_000;
// It leaves the user some of the 64 cancels that a node pools for a wallet.
const cancelsAtOnce = 48;
// What a node answers to a cancel whose height it has deleted.
const forgotten = ['pruned', 'nonce_used', 'expired'];
const unproven = 'the node cannot prove that the cancel has settled; look for a sale before you list it again';

/** A Mover cancels the intents of one key, and offers the client's own asks again. */
export class Mover {
  // It is zero once an unused nonce is known to hold the floor back.
  private floorLag = floorLag;

  constructor(
    private readonly inquiry: Inquiry,
    private readonly wishes: Wishes,
    private readonly offers: Offers,
    private readonly from: Key,
    private readonly signer: Signer,
  ) {}

  /** Cancels intents, and waits for that. Without a reason to end them, it offers the client's own asks again. */
  async displace(list: readonly Intent[], reason?: string): Promise<void> {
    for (let k = 0; k < list.length; k += cancelsAtOnce) {
      let group = list.slice(k, k + cancelsAtOnce);
      if (k > 0) { // The groups before may have freed enough.
        const nonces = await this.nonces();
        group = group.filter((ask) => isFarBehind(nonces, ask.nonce));
      }

      try {
        for (const old of group) {
          await this.signCancel(old, reason);
        }
      } finally {
        await this.finishAll(true);
      }
    }
  }

  /** Moves asks whatever their age, after it has cancelled the unused nonces below them. */
  async moveAll(asks: readonly Intent[], unused: readonly bigint[]): Promise<void> {
    for (let k = 0; k < unused.length; k += cancelsAtOnce) {
      const cancels: IntentId[] = [];
      for (const nonce of unused.slice(k, k + cancelsAtOnce)) {
        const cancel = await this.sign(this.cancelOf({ nonce }, await this.inquiry.now()));
        cancels.push((await this.wishes.send(cancel, this.inquiry.signal)).id);
      }
      for (const id of cancels) {
        await this.settles(id);
      }
    }

    for (let k = 0; k < asks.length; k += cancelsAtOnce) {
      await this.displace(asks.slice(k, k + cancelsAtOnce));
    }
  }

  private async signCancel(old: Intent, reason: string | undefined): Promise<void> {
    const status = await this.inquiry.status(old);
    const isDead = status.state === 'unknown' || isStalled(status);
    const ended = reason ?? (isDead ? 'it could no longer be bought' : await this.offers.whyNotOwn(old));

    // A cancel that lives one second less than usual announces a successor.
    const usual = this.cancelOf(old, await this.inquiry.now());
    await this.offers.begin(status.intent ?? old, await this.sign(ended === undefined ? { ...usual, expires: usual.expires - 1n } : usual), ended);
  }

  private cancelOf({ nonce }: Pick<Intent, 'nonce'>, created: bigint): Intent {
    return createCancelIntent(this.inquiry.settings.network, { from: this.from, signer: this.signer.address, nonce, created });
  }

  private sign(draft: Intent): Promise<SignedIntent> {
    return signIntent(this.inquiry.settings.network, this.signer, draft, { signal: this.inquiry.signal });
  }

  /** Submits the key's stored cancels, and concludes those that have ended. With `wait`, it waits for them. It returns their number. */
  async finishAll(wait: boolean): Promise<number> {
    const { network } = this.inquiry.settings;
    const records = await this.offers.of(this.from, this.signer.address);
    records.sort((a, b) => Number(a.offer.nonces.at(-1)) - Number(b.offer.nonces.at(-1)));
    const moves = records.flatMap(({ reference, offer: { move } }) => (move ? [{ reference, ...move }] : []));
    const answers = await this.send(moves.map(({ cancel }) => cancel));

    for (const [k, { reference, text, cancel }] of moves.entries()) {
      const { answer, detail } = answers[k]!;
      if (wait || (answer !== 'pending' && answer !== 'accepted')) {
        await this.finish(reference, parseIntentText(network, text), this.wishes.signedOf(cancel), answer, detail);
      }
    }
    return moves.length;
  }

  /** Returns the state of each submitted intent, or the code and the detail of its refusal. */
  private async send(attempts: readonly Attempt[]): Promise<{ answer: string; detail: string }[]> {
    const results = await this.wishes.sender.sendAll(attempts.map((a) => this.wishes.signedOf(a)), this.inquiry.signal);
    return results.map((result) => ({ answer: result.state ?? result.refused.code, detail: result.refused?.detail ?? '' }));
  }

  /** Waits for the end of an offer's cancel, given the node's answer to it, and concludes the offer. */
  private async finish(reference: string, old: Intent, cancel: Intent, answer: string, detail: string): Promise<void> {
    const { network } = this.inquiry.settings;
    const id = intentId(network, old);
    const forgetCancel = (): Promise<void> => this.offers.change(reference, { move: undefined });

    if (forgotten.includes(answer)) {
      return this.finishForgotten(reference, old, cancel, answer);
    }
    if (answer === 'equivocation') { // Another cancel is pending, and frees the nonce just as well.
      if (!(await this.namesMove(detail))) {
        await this.offers.change(reference, { ended: cancelledByUser, move: undefined });
      }
      await this.settles(id);
      return;
    }
    if (!states.includes(answer)) {
      await forgetCancel();
      throw new Error(`the cancel of ${describeResting(id, old)} is refused as ${answer}`);
    }
    if (!(await this.settles(intentId(network, cancel)))) { // The ask was sold, or its user's cancel came first.
      return forgetCancel();
    }
    return this.conclude(reference, old, cancel);
  }

  /** Reports whether a refusal names the cancel of a move, which a node can hold long after it has expired. */
  private async namesMove(detail: string): Promise<boolean> {
    const [id] = idsIn(detail);
    return id !== undefined && announcesMove(this.inquiry.settings.network, (await this.inquiry.status(id)).intent);
  }

  /** Concludes an offer whose cancel may have settled in a height that the node has deleted or not yet reached. */
  private async finishForgotten(reference: string, old: Intent, cancel: Intent, answer: string): Promise<void> {
    const { settings, nodes, signal } = this.inquiry;
    const status = await this.inquiry.status(old);
    if (isTaken(status)) {
      return this.offers.change(reference, { move: undefined });
    }

    // A successor is signed only after the cancel's receipt.
    const offer = (await settings.store.get(reference))?.offer;
    if (offer?.move?.successor !== undefined || (await this.inquiry.status(cancel)).state === 'settled') {
      return this.conclude(reference, old, cancel);
    }

    if (answer === 'expired' && status.state !== 'dropped') {
      const lags = await askLags(nodes, cancel.expires, signal);
      if (lags.find(({ node }) => node === status.node)?.answer !== false) {
        return this.notePostponed(behindError(status.node));
      }
      if (status.state === 'pending') {
        return this.offers.change(reference, { move: undefined });
      }
    }

    await this.offers.change(reference, { ended: offer?.ended ?? unproven });
    return this.conclude(reference, old, cancel);
  }

  /** Offers a cancelled intent again, reports the result, and forgets the cancel. */
  private async conclude(reference: string, old: Intent, cancel: Intent): Promise<void> {
    try {
      this.report({ id: intentId(this.inquiry.settings.network, old), intent: old, ...(await this.offerAgain(reference, old, cancel)) });
    } catch (cause) { // An offer that cannot be made now must not keep the other cancels from freeing nonces.
      return this.notePostponed(cause);
    }
    return this.offers.change(reference, { move: undefined });
  }

  /** Waits for the end of an intent, and reports whether it is proven to have settled. */
  async settles(id: IntentId): Promise<boolean> {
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

    const isAnnounced = announcesMove(this.inquiry.settings.network, cancel);
    if (!shareNonce(old, cancel) || !isAnnounced || !(await this.hasSigned(old, (await read()).move?.ask))) {
      const reason = (await read()).ended ?? 'nothing proves that this key has signed and moved it';
      await this.offers.change(reference, { ended: reason });
      return { reason };
    }

    await this.endIfOutdated(reference, old, cancel.created);
    const before = await read();
    if (before.ended === undefined && before.move !== undefined && before.move.successor === undefined) {
      await this.signSuccessor(reference, old);
    }

    const { ended, move } = await read();
    if (ended !== undefined) {
      await this.retract(old).catch(() => undefined); // the offer then shows as pending until the nonce is used
    }
    if (ended !== undefined || move?.successor === undefined) {
      return { reason: ended ?? 'another client with this store has concluded it' };
    }
    await this.offers.remember(this.wishes.signedOf(move.successor));
    const answer = (await this.send([move.successor]))[0]?.answer ?? '';
    if (states.includes(answer)) {
      return { successor: move.successor.id };
    }

    const reason = `the node refuses it as ${answer}`;
    if (answer === 'nonce_out_of_window' && !(await this.isFloorHeldBack(cancel))) {
      throw new Error(reason); // The node may only be behind, so the successor is tried again until it expires.
    }
    await this.offers.change(reference, { ended: reason });
    return { reason };
  }

  /** Reports whether the node has settled a cancel, and still shows an unused nonce below it. */
  private async isFloorHeldBack(cancel: Intent): Promise<boolean> {
    const hasSettled = (await this.inquiry.status(cancel)).state === 'settled';
    const { next } = await this.nonces();
    return hasSettled && next !== 0n && next < cancel.nonce;
  }

  /** Reports whether the text of a move is an ask with a valid signature. Anyone who can write the store can edit it. */
  private async hasSigned(old: Intent, stored: Attempt | undefined): Promise<boolean> {
    const { network } = this.inquiry.settings;
    const shown = stored === undefined ? (await this.inquiry.status(old)).intent : undefined; // 0.8.0 stores none.
    try {
      return old.kind === 'ask' && verifyIntent(network, shown ?? this.wishes.signedOf(stored!)) === intentId(network, old);
    } catch {
      return false;
    }
  }

  /** Cancels the nonce of an announced successor that will not come. The user may be cancelling it too, so no payment should get it. */
  private async retract(old: Intent): Promise<void> {
    const next = successorOf(old);
    if (isFree(await awaitFloor(this.inquiry, old, this.floorLag), next.nonce)) {
      await this.wishes.send(await this.sign(this.cancelOf(next, await this.inquiry.now())), this.inquiry.signal);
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
        throwIfAborted(this.inquiry.signal);
        return this.offers.change(reference, { ended: `the new ask was not signed: ${String(error)}` });
      },
    );
  }

  /** Asks for the key's nonces. */
  nonces(): Promise<KeyNonces> {
    return askNonces(this.inquiry.nodes, this.from, this.signer.address, this.inquiry.signal);
  }

  /** Reports a failure that a later call can repair. */
  notePostponed(cause: unknown): void {
    this.inquiry.settings.onNotice({ node: '', error: new Error(`freeing the key's nonces is left to a later call: ${String(cause)}`) });
  }

  private report(displaced: Displaced): void {
    const { id, intent, successor, reason } = displaced;
    const end = successor === undefined ? `has ended: ${reason}` : `is on offer again as ${successor}`;
    const error = new Error(`${describeResting(id, intent)} was cancelled to free the key's nonces, and ${end}`);
    this.inquiry.settings.onWarning({ node: '', error, displaced });
  }
}
