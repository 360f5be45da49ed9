// The outbox of a client. fate.ts decides what becomes of a wish, course.ts acts on that, and records.ts stores it.
import { PARADOX_ERROR__CLIENT__DROPPED, ParadoxError, parseIntentText, signingKey, verifyIntent } from '@phantom-paradox/core';
import type { Intent, IntentId, SignedIntent } from '@phantom-paradox/core';

import { Inquiry, isTaken } from './bidstatus.js';
import type { Settings } from './config.js';
import { Course, newReference } from './course.js';
import { decide } from './fate.js';
import type { Fate, Hint, Stage } from './fate.js';
import { Glance, glanceWait } from './glance.js';
import type { Lock } from './lock.js';
import type { Nodes } from './nodes.js';
import { Nonces, margin } from './nonces.js';
import type { Attempt, Outbox, OutboxRecord } from './outbox.js';
import { isOf } from './plan.js';
import type { SentIntent, WishPlan } from './plan.js';
import { Search, ownProof } from './proofs.js';
import { deniesReceipt, withReceipt, withoutUndone } from './receipts.js';
import { Recent } from './recent.js';
import {
  attemptOf, attemptsOf, canDouble, fateOf, hasLapsed, inStage, isOpen, isSigned, isTransient, retire, shareNonce, signaturesOf,
  signedOf,
} from './records.js';
import { isVerdict } from './reports.js';
import { Sender } from './sender.js';
import { retrying, unlessOvertaken } from './shared.js';
import { abortable, anySignal, reasonOf, throwIfAborted, timeoutSignal } from './signals.js';
import { isStalled } from './status.js';
import type { IntentStatus } from './status.js';
import { fetchOffer } from './successors.js';
import { otherKeyEvent, statusesOf } from './survey.js';
import type { NetworkTime } from './time.js';
import { twinOf, withTwin } from './twins.js';

// In the last tenth of a lifetime, a caller may have no time left to repeat a call.
const lateShare = 10n;

/** The signals that end the wait for a record while another call of this process, or another process, is working on it. */
interface Waits {
  readonly forCall: AbortSignal | undefined;
  readonly forProcess: AbortSignal | undefined;
}

// How long a restart waits in all for the records that other processes are working on, in milliseconds.
const restartWait = 1_000;

/** Wishes finds the record of each call, and lets one call at a time work on it. */
export class Wishes {
  readonly sender: Sender;
  readonly nonces: Nonces;
  /** The unverified intents by which callers have asked for statuses. A node can leave the intent out of its answer. */
  readonly asked = new Recent<IntentId, Intent>();
  private readonly lock: Lock;
  private readonly active: Set<string>;
  // The store drops a wish without a reference once a node has it. It comes back from here if it is said to have failed.
  private readonly reported = new Recent<IntentId, { readonly record: OutboxRecord; readonly shown: IntentId; stage: Stage }>();
  // The store is not read for a success until the count of failures has changed.
  private noneOpenAt: number | undefined;

  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly time: NetworkTime,
  ) {
    this.lock = settings.turns.wishes;
    this.active = settings.turns.active;
    this.sender = new Sender(settings, nodes);
    this.nonces = new Nonces(settings, nodes, time, this.active);
  }

  /** Turns a wish into an intent that a node has. */
  async submit(plan: WishPlan, signal?: AbortSignal): Promise<SentIntent> {
    throwIfAborted(signal);
    const { store, shared, clock, network } = this.settings;
    shared?.admit(plan.kind, plan.reference);
    const started = clock.now();
    this.nodes.turnTo(plan.from);

    // Without a reference, a wish continues an equal one whose fate is open, so that a plain retry does not pay twice.
    const records = plan.reference === undefined ? await store.active([], (damaged) => !damaged.named) : [];
    const equal = records.filter((r) => isOpen(r) && !this.active.has(r.reference) && isOf(network, r, plan));
    const open = equal.find((r) => !r.failed) ?? equal[0];
    const reference = plan.reference ?? open?.reference ?? newReference();
    const heirs = open?.failed ? this.callsOnNonce(open, records) : [];

    let settled: IntentStatus | undefined;
    const attempt = async (): Promise<SentIntent | undefined> => {
      await abortable(Promise.all(heirs), signal);
      const kept = await store.get(reference);
      const course = new Course(this, this.inquiry(signal), reference, plan);
      try {
        return await (kept === undefined ? course.begin() : course.repeat(kept));
      } catch (error) {
        this.settings.turns.failures++;
        if (shared === undefined || plan.reference === undefined) {
          await this.prolong(reference, started, kept !== undefined, signal).catch(() => undefined); // the caller needs the first error
        }
        throw error;
      } finally {
        settled = course.settled;
      }
    };

    // A call without a reference does not end before its turn, since its retry would pass for another payment until then.
    const waits = plan.reference === undefined ? undefined : { forCall: signal, forProcess: signal };
    if (waits === undefined) {
      this.active.add(reference);
    }

    const sent = await this.exclusive(reference, () => retrying(shared, attempt, signal), waits);
    await (settled && this.observe(settled, false, new Glance(this.settings, signal, Infinity)));
    await Promise.all(shared?.takeAbandoned().map((record) => this.finishFor(record, signal)) ?? []);
    return sent ?? this.submit(plan, signal);
  }

  /** Sends the payment of a worker that seems to have died. Its failure is not that of the running call. */
  private async finishFor(record: OutboxRecord, signal?: AbortSignal): Promise<void> {
    await new Course(this, this.inquiry(signal), record.reference).restart(record)
      .catch(unlessOvertaken)
      .catch((error: Error) => this.settings.onNotice({ node: '', error }));
  }

  /** Sends what earlier runs of the program signed and no node is known to have. It tries each record before it fails. */
  async resumeAll(signal?: AbortSignal): Promise<SentIntent[]> {
    const { store, shared, onWarning } = this.settings;
    const sent: (SentIntent | undefined)[] = [];
    const outages: unknown[] = [];
    const taken: OutboxRecord[] = [];
    const forProcess = anySignal(signal, timeoutSignal(restartWait));
    for (const { reference } of (await (shared?.open(await this.time.now(signal)) ?? store.list())).filter(isUnsent)) {
      await this.resume(reference, await this.time.now(signal), { forCall: signal, forProcess }, taken).then((one) => sent.push(one), unlessOvertaken).catch((cause: unknown) => {
        throwIfAborted(signal);
        if (isVerdict(cause)) {
          onWarning({ node: '', error: new Error(`the outbox's record "${reference}" is not sent: ${cause.message}`, { cause }) });
        } else {
          outages.push(cause);
        }
      });
    }

    if (outages.length > 0) {
      throw outages[0];
    }

    for (const record of taken) {
      await this.storeTaken(record).catch(() => undefined); // a node has it all the same
    }
    return sent.filter((s) => s !== undefined);
  }

  /** Stores that a node has a resumed wish, unless another call has dealt with it meanwhile. */
  private storeTaken(record: OutboxRecord): Promise<void> {
    const { store } = this.settings;
    const update = async (): Promise<void> => {
      const stored = await store.get(record.reference);
      if (stored?.id === record.id && isOpen(stored)) {
        await store.set(record);
      }
    };
    return this.exclusive(record.reference, update, { forCall: undefined, forProcess: timeoutSignal(restartWait) });
  }

  /** Sends one record of an earlier run. If another process keeps it, which may be about to be killed, nothing is stored. */
  private async resume(reference: string, now: bigint, waits: Waits, taken: OutboxRecord[]): Promise<SentIntent | undefined> {
    const { store, network } = this.settings;
    const unsent = async (): Promise<OutboxRecord | undefined> => {
      const record = await store.get(reference);
      return record !== undefined && isUnsent(record) && this.intentOf(record).expires > now ? record : undefined;
    };

    try {
      const restart = (record?: OutboxRecord): Promise<SentIntent | undefined> | undefined =>
        record && new Course(this, this.inquiry(waits.forCall), reference).restart(record, taken);
      return await this.exclusive(reference, () => unsent().then(restart), waits);
    } catch (error) {
      throwIfAborted(waits.forCall);
      if (!waits.forProcess?.aborted || error !== reasonOf(waits.forProcess)) {
        throw error;
      }
    }

    const record = await unsent();
    const isDue = record !== undefined && decide(fateOf(network, record), { call: 'restart' }).actions.includes('send');
    return isDue ? { ...await this.send(this.signedOf(attemptsOf(record).at(-1)!), reference, waits.forCall), resumed: true } : undefined;
  }

  /** Sends an intent that was signed elsewhere until a node has it. */
  async send(signed: SignedIntent, reference: string, signal?: AbortSignal): Promise<SentIntent> {
    const { id, node, state } = await this.sender.send(signed, reference, signal);
    this.nonces.note(signed);

    const sent = { id, node, state, signed, reference, resumed: false };
    if (state === 'dropped' && signed.kind === 'ask') {
      const offer = await fetchOffer(this.settings, this.nodes, id, signal);
      return { ...sent, state: offer.state === 'unknown' ? state : offer.state };
    }
    if (state === 'pending' || state === 'dropped') {
      return sent;
    }
    const status = await this.inquiry(signal).status(id).catch(() => undefined);
    if (status?.state === 'settled') {
      await this.observe(status, false, new Glance(this.settings, signal));
    }
    return { ...sent, state: status !== undefined && 'accepted' in status ? status.state : 'pending' };
  }

  /** Reports whether a stored wish is proven to pay nothing, or leaves its place to a draft. */
  async isVoid(record: OutboxRecord, signal?: AbortSignal, draft?: Intent): Promise<boolean> {
    const { network } = this.settings;
    const old = this.intentOf(record);
    if (!isSigned(record) || (draft !== undefined && shareNonce(old, draft))) {
      return true;
    }

    const inquiry = this.inquiry(signal);
    const fate = fateOf(network, record);
    const isOtherKey = draft !== undefined && ![old.from, signingKey(draft)].includes(signingKey(old));
    if (isOtherKey && !record.receipt && decide(fate, otherKeyEvent(await statusesOf(inquiry, record))).stage === 'new') {
      return true;
    }
    const found = await new Search(inquiry, signaturesOf(network, record), record.omitted).decisive(fate);
    return found?.proof !== undefined && decide(fate, found.proof).stage === 'lost';
  }

  /** Remembers how a call has ended. */
  onReport(record: OutboxRecord, { stage }: Fate, shown = record.id): void {
    const entry = { record, shown, stage };
    attemptsOf(record).forEach(({ id }) => this.reported.set(id, entry));
    this.settings.turns.failures += Number(isOpen(record));
    if (isOpen(record) && record.failed) {
      this.settings.turns.failed.set(record.id, concluding(this.settings, record));
    }
  }

  /** Stores what a status that the caller is shown means for the next equal call. `waited` is set if it ends a wait. */
  async observe(status: IntentStatus, waited = false, glance: Glance = new Glance(this.settings, undefined)): Promise<void> {
    if (status.state === 'settled' || deniesReceipt(status)) {
      await glance.at((store) => this.updateReceipt(store, status));
    }

    // In a shared store, only this client's calls without a reference have anything else to store. None is a payment.
    if (this.settings.shared === undefined) {
      await glance.through(this.noteEnd(this.settings.store, status, waited));
    } else if (this.reported.get(status.id)?.record.named === false) {
      await glance.at((store) => this.noteEnd(store, status, waited));
    }
  }

  private async noteEnd(store: Outbox, status: IntentStatus, waited: boolean): Promise<void> {
    if (status.state === 'settled' || (waited && isTaken(status))) {
      await this.noteSuccess(store, status).catch(() => undefined); // the status holds all the same
    } else if (status.state === 'dropped' || (waited && isStalled(status))) {
      await this.noteFailure(store, status, { hint: status.state === 'dropped' ? 'dropped' : 'stalled' });
    }
  }

  /** Returns the error of a wait whose intent is dropped. */
  async dropError({ id, why, intent = this.askedFor(id) }: Extract<IntentStatus, { state: 'dropped' }>, signal?: AbortSignal): Promise<Error> {
    const error = new ParadoxError(PARADOX_ERROR__CLIENT__DROPPED, { id, ...why });
    const mayHaveTwin = intent !== undefined && why.code !== 'cancelled';
    const twin = mayHaveTwin ? await twinOf(this.inquiry(signal), [intent]).catch(() => undefined) : undefined;
    return twin === undefined ? error : withTwin(error, twin);
  }

  /** Returns a stored attempt as a signed intent. */
  signedOf(attempt: Attempt): SignedIntent {
    return signedOf(this.settings.network, attempt);
  }

  /** Deletes a record. A receipt that is being stored must not bring it back. */
  forget(reference: string): Promise<void> {
    const remove = (): Promise<void> => this.settings.store.delete(reference);
    return this.active.has(reference) ? remove() : this.lock.run(reference, remove);
  }

  /** Stores or removes the receipt of a reference, unless a call is working on that. */
  private async updateReceipt(store: Outbox, status: IntentStatus): Promise<void> {
    const reported = this.reported.get(status.id)?.record;
    const reference = reported?.reference ?? (await store.referenceOf(status.id));
    if (reference === undefined || reported?.named === false || this.active.has(reference)) {
      return;
    }

    // The nodes are asked outside the record's turn, for which the store's other clients would wait.
    const denied = status.state === 'settled' ? undefined : await store.get(reference);
    const undone = denied && await withoutUndone(this.inquiry(undefined), denied, [status]);
    if (status.state !== 'settled' && undone === undefined) {
      return;
    }

    const update = async (): Promise<void> => {
      const record = await store.get(reference);
      const next = record && (withReceipt(record, status) ?? (JSON.stringify(record) === JSON.stringify(denied) ? undone : undefined));
      await (next && store.set(next));
    };
    const { guard } = this.settings.turns;
    await (this.active.has(reference) || this.lock.run(reference, () => guard.run(`wish ${reference}`, update, timeoutSignal(glanceWait))));
  }

  /** Makes the next equal call another payment. After an uncertain call, that takes a receipt. */
  private async noteSuccess(store: Outbox, status: IntentStatus): Promise<void> {
    const { network } = this.settings;
    const proof = ownProof(status);
    const entry = this.reported.get(status.id);
    if (entry !== undefined && proof !== undefined) {
      entry.stage = decide({ ...fateOf(network, entry.record), stage: entry.stage }, proof).stage;
    }

    // A failover by hand sends the same bytes through a client with another store.
    const { failures, failed } = this.settings.turns;
    const conclude = this.nodes.given.has(status.id) ? failed.get(status.id) : undefined;
    if (conclude !== undefined) {
      failed.delete(status.id);
      await conclude().catch(() => undefined); // That store may be closed.
    }

    const open = this.noneOpenAt === failures ? [] : (await store.active()).filter(isOpen);
    if (open.length === 0) {
      this.noneOpenAt = failures;
    }
    for (const record of open.filter((r) => hasAttempt(r, status.id) && !this.active.has(r.reference))) {
      if (proof !== undefined || fateOf(network, record).stage !== 'uncertain') {
        await retire(store, record);
      }
    }
  }

  /** Binds the next equal call to the nonce of an intent that is only said to have failed. */
  private async noteFailure(store: Outbox, { id, intent: shown = this.askedFor(id) }: IntentStatus, hint: Hint): Promise<void> {
    const { network, clock } = this.settings;
    const entry = this.reported.get(id);
    const ofEarlierRun = shown?.kind === 'pay'
      ? { reference: id, wish: '', named: false, known: true, ...attemptOf(network, shown) }
      : undefined;
    const records = await store.active([id]);
    const stored = records.find((r) => hasAttempt(r, id));
    const record = stored ?? (entry === undefined ? ofEarlierRun : entry.record);
    if (record === undefined || (record.id !== id && entry?.shown !== id) || this.active.has(record.reference)) {
      return;
    }

    const intent = this.intentOf(record);
    if (hint.hint === 'dropped' && this.nodes.given.has(id)) {
      this.nonces.forget(intent);
    }

    // A stalled opening or ask for an item is superseded, and can keep its nonce from any replacement.
    const isReplaced = hint.hint === 'stalled' && !canDouble(intent);
    const now = Math.floor(clock.now() / 1000 + this.nodes.clockOffset);
    const lifetime = Number(intent.expires - intent.created);
    const isPast = stored === undefined && (entry ? entry.stage !== 'taken' : now > Number(intent.expires + margin) + lifetime);
    const before = { ...fateOf(network, record), ...(entry && { stage: entry.stage }) };
    const { stage } = decide(before, hint);
    if (record.named || isReplaced || isPast || stage === before.stage) {
      return;
    }

    const failed = { ...inStage(record, stage), retryUntil: now + lifetime };
    await this.lock.run(record.reference, () => store.set(failed)).catch(unlessOvertaken);
    this.onReport(failed, { ...before, stage }, id);

    // A client that only reads takes no nonce, which is when old records go otherwise.
    await this.prune(store, records, BigInt(now) - margin);
  }

  /** Removes those of some records that served only until a time. */
  private async prune(store: Outbox, records: readonly OutboxRecord[], past: bigint): Promise<void> {
    const isOver = (r: OutboxRecord): boolean => isTransient(r) && hasLapsed(r, this.intentOf(r), past) && !this.active.has(r.reference);
    for (const { reference } of records.filter(isOver)) {
      const current = await store.get(reference);
      if (current !== undefined && isOver(current)) {
        await retire(store, current).catch(unlessOvertaken);
      }
    }
  }

  /** Returns the signed intent that a caller has given for an id, if it is valid. */
  private askedFor(id: IntentId): SignedIntent | undefined {
    const signed = this.asked.get(id) as SignedIntent | undefined;
    try {
      return signed !== undefined && verifyIntent(this.settings.network, signed) === id ? signed : undefined;
    } catch {
      return undefined;
    }
  }

  /**
   * Keeps an open record for another lifetime after a failed call that began at `started`: a retry that was in time, so that retries
   * outlast an outage, or a first call that has taken nearly all of the lifetime.
   */
  private async prolong(reference: string, started: number, isRetry: boolean, signal?: AbortSignal): Promise<void> {
    const { store, clock } = this.settings;
    const record = await store.get(reference);
    if (record === undefined || !isOpen(record)) {
      return;
    }
    const intent = this.intentOf(record);
    const lifetime = intent.expires - intent.created;
    const took = BigInt(Math.floor((clock.now() - started) / 1000));
    const now = isRetry ? await this.time.now(signal).catch(() => BigInt(Math.floor(clock.now() / 1000))) : intent.created + took;
    if (isRetry ? !hasLapsed(record, intent, now - took) : took >= lifetime - lifetime / lateShare) {
      await store.set({ ...record, retryUntil: Number(now + lifetime) });
    }
  }

  /** Returns the ends of the running calls to which a refused wish has left its nonce. It must not overtake them. */
  private callsOnNonce(refused: OutboxRecord, records: readonly OutboxRecord[]): Promise<void>[] {
    return records
      .filter((r) => this.active.has(r.reference) && shareNonce(this.intentOf(r), this.intentOf(refused)))
      .map((r) => this.lock.run(r.reference, async () => undefined));
  }

  /** Runs a task as the only call on a record. With `guarded`, that also holds among processes. */
  private exclusive<T>(reference: string, task: () => Promise<T>, guarded?: Waits): Promise<T> {
    const { guard } = this.settings.turns;
    return this.lock.run(reference, () => {
      this.active.add(reference);
      return (guarded ? guard.run(`wish ${reference}`, task, guarded.forProcess) : task()).finally(() => this.active.delete(reference));
    }, guarded?.forCall);
  }

  private intentOf(record: OutboxRecord): Intent {
    return parseIntentText(this.settings.network, record.text);
  }

  private inquiry(signal: AbortSignal | undefined): Inquiry {
    return new Inquiry(this.settings, this.nodes, this.time, signal);
  }
}

/** Returns a function that retires a failed record, unless it has changed. */
function concluding(settings: Settings, { reference, id }: OutboxRecord): () => Promise<void> {
  const conclude = async (store: Outbox): Promise<void> => {
    const record = await store.get(reference);
    if (record?.id === id && record.failed && isOpen(record) && !settings.turns.active.has(reference)) {
      await retire(store, record);
    }
  };
  return () => (settings.shared ? new Glance(settings, undefined).at(conclude) : conclude(settings.store));
}

const isUnsent = (record: OutboxRecord): boolean => record.sig !== undefined && !record.known;

const hasAttempt = (record: OutboxRecord, id: IntentId): boolean => attemptsOf(record).some((a) => a.id === id);
