import {
  PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED,
  PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__CLIENT__UNCERTAIN, ParadoxError, encodeHex, intentId, intentText, isParadoxError, parseIntentText,
  parseSignature, signIntent, signingKey,
} from '@phantom-paradox/core';
import type { Intent, IntentId, Key, NodeAttempt, SignedIntent, Signer } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { conflictError } from './conflict.js';
import { incompleteError } from './incomplete.js';
import { Lock } from './lock.js';
import type { Nodes } from './nodes.js';
import { Nonces, margin } from './nonces.js';
import type { Attempt, OutboxRecord } from './outbox.js';
import { Sender } from './sender.js';
import { fetchStatus } from './status.js';
import type { IntentStatus } from './status.js';
import type { NetworkTime } from './time.js';

/** An intent that a node has. */
export interface SentIntent {
  readonly id: IntentId;
  readonly signed: SignedIntent;
  /** Call again with it, and nothing is signed twice. */
  readonly reference: string;
  /** The node that took it. */
  readonly node: string;
  readonly state: 'pending' | 'accepted' | 'settled' | 'dropped';
  /** It had been signed before, and that one was sent again. */
  readonly resumed: boolean;
}

/** What a nonce and a time make an intent of. */
export interface WishPlan {
  readonly signer: Signer;
  readonly from: Key;
  /** The wish without nonce and times, as text. */
  readonly wish: string;
  readonly reference: string | undefined;
  /** Whether a named wish whose intent has expired is signed anew. */
  readonly renew: boolean;
  /** A cancel's own; undefined where a free one is looked for. */
  readonly nonce: bigint | undefined;
  readonly build: (nonce: bigint, created: bigint, signer?: Key) => Intent;
  /** Runs before a new wish gets its nonce. An intent that it returns stands for the wish. */
  readonly prepare?: ((draft: Intent) => Promise<SentIntent | undefined>) | undefined;
  /** Runs once the nonce is chosen. If it throws, nothing is drafted. */
  readonly check?: (() => Promise<void>) | undefined;
}

// In the last tenth of a lifetime, a caller may have no time left to repeat a call.
const lateShare = 10n;

// The errors that say nothing about an intent.
const silences: readonly number[] = [PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED, PARADOX_ERROR__CLIENT__NODE_PROBLEM, PARADOX_ERROR__CLIENT__MALFORMED_ANSWER];

const sessionEnds: readonly string[] = ['session_volume', 'session_expired', 'unknown_session'];

type Refusal = ParadoxError<typeof PARADOX_ERROR__CLIENT__REFUSED>;

/**
 * Wishes become intents: each is drafted under one nonce, kept, signed, kept again, and sent until a node has it. What may have
 * left is sent again as it is. Once it has expired it is signed anew under the same nonce, so the network takes at most one.
 */
export class Wishes {
  readonly sender: Sender;
  readonly nonces: Nonces;
  private readonly lock = new Lock();
  // The references that a call is working on. An equal wish is not a retry of those.
  private readonly active = new Set<string>();
  // Only a failed call leaves an open record, so the store is not read for a status until the count has changed.
  private failures = 0;
  private noneOpenAt: number | undefined;

  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly time: NetworkTime,
  ) {
    this.sender = new Sender(settings, nodes);
    this.nonces = new Nonces(settings, nodes, time);
  }

  /** Turns a wish into an intent that a node has. */
  async submit(plan: WishPlan, signal?: AbortSignal): Promise<SentIntent> {
    signal?.throwIfAborted();
    const { store, clock } = this.settings;
    const started = clock.now();

    // Without a reference, a wish continues an equal one whose fate is unknown, so that a plain retry does not pay twice.
    const open = (r: OutboxRecord): boolean => isOpen(r) && !this.active.has(r.reference) && this.isOf(r, plan);
    const reference =
      plan.reference ?? (await store.list()).find(open)?.reference ?? encodeHex(crypto.getRandomValues(new Uint8Array(16)));

    const sent = await this.exclusive(reference, async () => {
      signal?.throwIfAborted();
      const kept = await store.get(reference);
      if (kept === undefined || (await this.passesOn(kept, plan, signal))) {
        const other = await plan.prepare?.(plan.build(1n, await this.time.now(signal)));
        if (other !== undefined) {
          return this.adopt(other, plan, reference);
        }
        return this.begin(plan, reference, undefined, signal).catch(async (error: unknown) => {
          await this.prolong(reference, started, false).catch(() => undefined); // the caller needs the first error
          throw error;
        });
      }
      if (!this.isOf(kept, plan)) {
        throw await this.conflict(kept, signal);
      }
      if (kept.foreign) {
        throw foreignError('', kept.id);
      }
      return this.resume({ ...kept, named: kept.named || plan.reference !== undefined }, plan, signal).catch(async (error: unknown) => {
        await this.prolong(reference, started, true, signal).catch(() => undefined); // the caller needs the first error
        const silent = isParadoxError(error) && silences.includes(error.code);
        throw silent && maybeSent(kept) ? uncertainError(kept, [{ node: '', reason: error.message }], error) : error;
      });
    }).catch((error: unknown) => {
      this.failures++;
      throw error;
    });
    return sent ?? this.submit(plan, signal);
  }

  /** Reports whether another key may sign the wish of a record, because all that a session key has signed for it was refused or dropped. */
  private async passesOn(record: OutboxRecord, plan: WishPlan, signal?: AbortSignal): Promise<boolean> {
    const { network } = this.settings;
    const old = parseIntentText(network, record.text);
    const key = signingKey(old);
    if (key === old.from || key === plan.signer.address || intentId(network, plan.build(old.nonce, old.created, key)) !== record.id) {
      return false;
    }
    const statuses = await this.statuses(record, signal).catch(() => undefined);
    return statuses?.every((s) => s.state === 'dropped' || (s.state === 'unknown' && record.sessionOver === true)) ?? false;
  }

  /** Lets an intent that a node has stand for a wish. */
  private async adopt(sent: SentIntent, plan: WishPlan, reference: string): Promise<SentIntent> {
    const { sig, form } = sent.signed;
    const text = intentText(this.settings.network, sent.signed);
    await this.acknowledge({ reference, wish: plan.wish, named: plan.reference !== undefined, known: true, id: sent.id, text, sig, ...(form && { form }) });
    return { ...sent, reference };
  }

  /** A caller repeats a payment whose wait has failed. If it may be paid all the same, the next equal wish continues it. */
  async noteWait({ id, intent, state }: IntentStatus, failed: boolean): Promise<void> {
    const { network, store } = this.settings;
    if (intent?.kind !== 'pay' || signingKey(intent) === intent.from) {
      return;
    }
    if (!failed) {
      return this.conclude(id, 'settled', (r) => r.stalled === true);
    }

    const { sig, form } = intent;
    const record = (await store.list()).find((r) => attemptsOf(r).some((a) => a.id === id)) ??
      { reference: id, wish: '', named: false, known: true, id, text: intentText(network, intent), sig, ...(form && { form }) };

    // An earlier signature can settle in the place of a dropped one.
    const mayBePaid = state === 'pending' || (record.id === id && record.earlier !== undefined && (await this.statuses(record).then((all) => all.some((s) => 'accepted' in s), () => true)));
    if (mayBePaid && !record.named && !this.active.has(record.reference)) {
      await store.set({ ...record, known: false, refused: true, stalled: true });
      this.failures++;
    }
  }

  /** Makes the next equal wish a new one if the caller is shown the end of an intent whose answer was lost. */
  async conclude(id: IntentId, state: string, counts: (r: OutboxRecord) => boolean = () => true): Promise<void> {
    if (this.noneOpenAt === this.failures || (state !== 'settled' && state !== 'dropped')) {
      return;
    }
    const failures = this.failures;
    const records = (await this.settings.store.list().catch(() => undefined))?.filter(isOpen);
    if (records?.length === 0) {
      this.noneOpenAt = failures;
    }
    for (const record of records ?? []) {
      const attempts = attemptsOf(record);
      const ended = attempts.some((a) => a.id === id) && (state === 'settled' || attempts.length === 1);
      if (ended && counts(record) && !this.active.has(record.reference)) {
        await this.close(record).catch(() => undefined); // the status holds all the same
      }
    }
  }

  /** Stops equal wishes from continuing a record. It stays, because an error has given its reference to the caller. */
  private close(record: OutboxRecord): Promise<void> {
    return this.settings.store.set({ ...record, named: true, known: true });
  }

  /**
   * Keeps an open record for another lifetime after a failed call that began at `started`: a retry that was in time, so that retries
   * outlast an outage, or a first call that has taken nearly all of the lifetime.
   */
  private async prolong(reference: string, started: number, isRetry: boolean, signal?: AbortSignal): Promise<void> {
    const { store, network, clock } = this.settings;
    const record = await store.get(reference);
    if (record === undefined || !isOpen(record)) {
      return;
    }
    const intent = parseIntentText(network, record.text);
    const lifetime = intent.expires - intent.created;
    const took = BigInt(Math.floor((clock.now() - started) / 1000));
    const now = isRetry ? await this.time.now(signal).catch(() => BigInt(Math.floor(clock.now() / 1000))) : intent.created + took;
    if (isRetry ? !hasLapsed(record, intent, now - took) : took >= lifetime - lifetime / lateShare) {
      await store.set({ ...record, retryUntil: Number(now + lifetime) });
    }
  }

  /** Returns the error that names the attempt of a record which has come furthest. */
  private async conflict(record: OutboxRecord, signal?: AbortSignal): Promise<Error> {
    const { network } = this.settings;
    const statuses = await this.statuses(record, signal).catch(() => []);
    const status = (['settled', 'accepted', 'pending', 'unknown', 'dropped'] as const)
      .map((state) => statuses.find((s) => s.state === state))
      .find((s) => s !== undefined);
    const intent = status?.intent ?? parseIntentText(network, record.text);
    return conflictError(network, record.reference, intentId(network, intent), intent, status?.state ?? 'unknown');
  }

  /** Sends what earlier runs of the program signed and no node is known to have. */
  async resumeAll(signal?: AbortSignal): Promise<SentIntent[]> {
    const { network, store } = this.settings;
    const sent: SentIntent[] = [];
    for (const { reference } of await store.list()) {
      await this.exclusive(reference, async () => {
        const record = await store.get(reference);
        if (record?.sig !== undefined && !record.known && !this.awaitsRenewal(record) && parseIntentText(network, record.text).expires > (await this.time.now(signal))) {
          sent.push(await this.deliver(record, true, signal));
        }
      });
    }
    return sent;
  }

  /** Reports whether the caller was told that a session key's intent is refused. Only a new call may send it under the key's next session. */
  private awaitsRenewal(record: OutboxRecord): boolean {
    return record.refused === true && 'signer' in parseIntentText(this.settings.network, record.text);
  }

  /** Sends a signed intent until a node has it. */
  async send(signed: SignedIntent, reference: string, signal?: AbortSignal): Promise<SentIntent> {
    return (await this.hand(signed, reference, signal)).sent;
  }

  private async hand(signed: SignedIntent, reference: string, signal?: AbortSignal): Promise<{ sent: SentIntent; foreign: boolean }> {
    const { foreign, ...taken } = await this.sender.send(signed, reference, signal);
    this.nonces.note(signed);
    return { sent: { ...taken, signed, reference, resumed: false }, foreign };
  }

  private exclusive<T>(reference: string, task: () => Promise<T>): Promise<T> {
    this.active.add(reference);
    return this.lock.run(reference, () => {
      this.active.add(reference);
      return task().finally(() => this.active.delete(reference));
    });
  }

  /** Reports whether a record is of a wish, however its amount and its mint are spelled. */
  private isOf(record: OutboxRecord, plan: WishPlan): boolean {
    const { network } = this.settings;
    const { nonce, created } = parseIntentText(network, record.text);
    return record.wish === plan.wish || intentId(network, plan.build(plan.nonce ?? nonce, created)) === record.id;
  }

  /** Drafts, signs and sends an intent. With `expired`, it takes the place and the nonce of that one. */
  private async begin(plan: WishPlan, reference: string, expired: OutboxRecord | undefined, signal?: AbortSignal): Promise<SentIntent> {
    const { store, network } = this.settings;
    const keep = async (nonce: bigint): Promise<OutboxRecord> => {
      await plan.check?.();
      const draft = plan.build(nonce, await this.time.now(signal));
      const record: OutboxRecord = {
        reference, wish: plan.wish, named: plan.reference !== undefined, known: false,
        id: intentId(network, draft), text: intentText(network, draft), ...(expired && { earlier: attemptsOf(expired) }),
        ...(expired?.stalled && { stalled: true }),
      };
      await store.set(record);
      return record;
    };
    const fixed = expired === undefined ? plan.nonce : parseIntentText(network, expired.text).nonce;
    const draft = await (fixed === undefined ? this.nonces.take(plan.from, plan.signer.address, keep, signal) : keep(fixed));

    const record = await this.sign(draft, plan.signer, signal).catch(async (error: unknown) => {
      if (!draft.named && expired === undefined) {
        await store.delete(reference); // the caller cannot continue it, so its nonce is free again
      }
      throw error;
    });
    const sent = await this.deliver(record, expired !== undefined, signal);
    return { ...sent, resumed: sent.id !== record.id };
  }

  /** Continues a record. It returns nothing if the wish comes too late to be the retry of what that has paid. */
  private async resume(record: OutboxRecord, plan: WishPlan, signal?: AbortSignal): Promise<SentIntent | undefined> {
    const intent = parseIntentText(this.settings.network, record.text);
    const now = await this.time.now(signal);
    const over = intent.expires <= now;
    const isRevoke = intent.kind === 'revoke';
    const isOpening = intent.kind === 'session';
    const statuses = record.known || record.stalled || over || isRevoke || isOpening || record.earlier !== undefined ? await this.statuses(record, signal) : [];

    const paidNothing = record.stalled === true && statuses.every((s) => s.state === 'dropped');
    // A revoke supersedes only what was signed before it, so one that no node has is signed anew.
    const outdated = isRevoke && statuses.every((s) => s.state === 'unknown');
    if (plan.reference === undefined && (paidNothing || outdated || (hasLapsed(record, intent, now) && statuses.some((s) => 'accepted' in s)))) {
      await this.close(record);
      return undefined;
    }

    // Leaders leave out what an earlier session of the key had no room for. A new signature under the same nonce takes its place.
    const last = statuses.filter((s) => s.state !== 'unknown').at(-1);
    if (last?.state === 'pending' && last.why?.stalled && last.why.code === 'session_expired' && signingKey(intent) !== intent.from) {
      await this.settings.clock.sleep(now > intent.created ? 0 : 1000, signal);
      return this.begin(plan, record.reference, record, signal);
    }

    // No clock ends a pending intent: a height that is under way may hold it.
    const found = await this.found(record, statuses, (s) => s.state === 'pending' || (!over && s.id === record.id));
    if (found !== undefined) {
      return found;
    }
    if (isOpening && !statuses.some(lacksHeights)) {
      await plan.prepare?.(plan.build(intent.nonce, now)); // it throws if another approval has given the key a session
    }
    if (!over) {
      return { ...(await this.deliver(await this.sign(record, plan.signer, signal), maybeSent(record), signal)), resumed: true };
    }

    const lacking = statuses.find(lacksHeights);
    if (lacking !== undefined && !(await this.unspent(intent, signal))) {
      throw doubtError(lacking, record);
    }
    if (intent.expires + margin > now || (record.named && maybeSent(record) && !plan.renew)) {
      throw new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, { reference: record.reference, id: record.id, expires: intent.expires });
    }

    // Only "dropped" is final. What a node does not know may be in a height that it has not seen.
    const gone = statuses.every((s) => s.state === 'dropped') && record.earlier === undefined;
    return this.begin(plan, record.reference, gone ? undefined : record, signal);
  }

  /** Asks what became of everything that was signed for a record. */
  private statuses(record: OutboxRecord, signal?: AbortSignal): Promise<IntentStatus[]> {
    return Promise.all(attemptsOf(record).map((a) => fetchStatus(this.settings, this.nodes, a.id, signal)));
  }

  /** Acknowledges and returns the attempt that a height has taken, or else a known one for which `counts` holds. */
  private async found(record: OutboxRecord, statuses: readonly IntentStatus[], counts: (s: IntentStatus) => boolean): Promise<SentIntent | undefined> {
    const known = statuses.filter((s) => s.state !== 'unknown').reverse();
    const status = known.find((s) => 'accepted' in s) ?? known.find(counts);
    if (status === undefined) {
      return undefined;
    }
    await this.acknowledge(record);
    const signed = this.signedOf(attemptsOf(record).find((a) => a.id === status.id)!);
    return { id: status.id, signed, reference: record.reference, node: status.node, state: status.state, resumed: true };
  }

  /** Reports whether the nonce of an expired intent shows that no height took it. That of a session key cannot: the network forgets it. */
  private async unspent(intent: Intent, signal?: AbortSignal): Promise<boolean> {
    const path = `/api/user/nonce?wallet=${intent.from}`;
    return signingKey(intent) === intent.from && (await this.nodes.ask({ path, signal }, (a) => a.amount('next'))) === intent.nonce;
  }

  /** Notes that a node has an intent. A record without the caller's reference is needed only while two of its signatures can settle. */
  private async acknowledge(record: OutboxRecord): Promise<void> {
    await (record.named || (record.stalled && record.earlier) ? this.settings.store.set({ ...record, known: true }) : this.settings.store.delete(record.reference));
  }

  /** Signs a draft and keeps the signature. A record that is signed stays as it is. */
  private async sign(draft: OutboxRecord, signer: Signer, signal?: AbortSignal): Promise<OutboxRecord> {
    const { network, store } = this.settings;
    if (draft.sig !== undefined) {
      return draft;
    }
    const { sig, form } = await signIntent(network, signer, parseIntentText(network, draft.text), { signal });
    const record = { ...draft, sig, ...(form && { form }) };
    await store.set(record);
    return record;
  }

  /** Sends a signed record. `again` tells that something of it may have left before, which no refusal now takes back. */
  private async deliver({ sessionOver, ...record }: OutboxRecord, again: boolean, signal?: AbortSignal): Promise<SentIntent> {
    if (sessionOver) {
      await this.settings.store.set(record); // this time a node may take it
    }
    try {
      const { sent, foreign } = await this.hand(this.signedOf(record as Attempt), record.reference, signal);
      if (foreign && !again) {
        await this.acknowledge({ ...record, foreign }); // a reference stays with it, because this is only a node's word
        throw foreignError(sent.node, sent.id);
      }
      await this.acknowledge(record).catch((error: unknown) => {
        throw uncertainError(record, [{ node: sent.node, reason: `it has the intent, but the store failed: ${String(error)}` }], error);
      });
      return { ...sent, resumed: again };
    } catch (error) {
      if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
        throw error;
      }
      if (sessionEnds.includes(error.context.code)) {
        await this.settings.store.set({ ...record, refused: true, sessionOver: (sessionOver === true || !again) && error.context.unanimous });
      }
      if (again) {
        return this.refusedAgain(record, error, signal);
      }
      if (!record.named) {
        // The next wish gets the nonce of one that all nodes refused, so the network can take at most one of the two.
        await (error.context.unanimous ? this.settings.store.delete(record.reference) : this.settings.store.set({ ...record, refused: true }));
      }
      throw error;
    }
  }

  /** Judges the refusal of a record that may have left before. It is final only if another intent has used the nonce. */
  private async refusedAgain(record: OutboxRecord, error: Refusal, signal?: AbortSignal): Promise<SentIntent> {
    const { code, node, detail, unanimous } = error.context;
    if (code === 'expired') {
      throw uncertainError(record, [{ node, reason: `${code}: ${detail}` }], error);
    }
    if (code !== 'nonce_used' || !unanimous) {
      throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...error.context, unanimous: false }, { cause: error });
    }

    const statuses = await this.statuses(record, signal);
    const found = await this.found(record, statuses, (s) => s.state === 'pending');
    if (found !== undefined) {
      return found;
    }
    const lacking = statuses.find(lacksHeights);
    if (lacking !== undefined) {
      throw doubtError(lacking, record);
    }
    if (!record.named) {
      await this.settings.store.delete(record.reference);
    }
    throw error;
  }

  /** Returns a stored attempt as a signed intent. */
  signedOf({ text, sig, form }: Attempt): SignedIntent {
    return { ...parseIntentText(this.settings.network, text), sig: parseSignature(sig), ...(form && { form }) };
  }
}

/** Everything that was signed for a record, the oldest first. */
function attemptsOf({ earlier = [], id, text, sig, form }: OutboxRecord): readonly Attempt[] {
  return sig === undefined ? earlier : [...earlier, { id, text, sig, ...(form && { form }) }];
}

const maybeSent = (record: OutboxRecord): boolean => attemptsOf(record).length > 0;

/** Reports whether an equal wish without a reference may be the retry of a record. */
const isOpen = (r: OutboxRecord): boolean => (!r.named || r.reference.trim() === '') && !r.known && maybeSent(r);

const hasLapsed = (record: OutboxRecord, intent: Intent, now: bigint): boolean => now >= intent.expires && now >= (record.retryUntil ?? 0);

const lacksHeights = (s: IntentStatus): s is IntentStatus & { state: 'unknown' } => s.state === 'unknown' && s.first !== undefined;

const uncertainError = ({ id, reference }: OutboxRecord, attempts: readonly NodeAttempt[], cause: unknown): Error =>
  new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts }, { cause });

function foreignError(node: string, id: IntentId): Error {
  const detail =
    'another process with this key has signed the same intent for another payment, so this one is not made; ' +
    'pay again, under another reference if it has one, and give each process a session key of its own';
  return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node, id, code: 'equivocation', field: '', detail, closing: false, unanimous: true });
}

function doubtError(status: IntentStatus & { state: 'unknown' }, { reference }: OutboxRecord): Error {
  const doubt = `they may have settled ${status.id}: ask an archive, and forget the reference "${reference}" only if they have not.`;
  return incompleteError(status.node, status, doubt);
}
