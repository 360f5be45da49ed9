import {
  PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__CLIENT__UNCERTAIN, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED, PARADOX_ERROR__CLIENT__NODE_LIED, ParadoxError, encodeIntentList, intentId, intentText,
  isParadoxError, maxListLength, parseIntentText, parseSignature, signIntent, signingKey, verifyIntent,
} from '@phantom-paradox/core';
import type { Intent, IntentId, Key, NodeAttempt, RefusalCode, SignatureForm, SignedIntent, Signer } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { incompleteError } from './incomplete.js';
import type { Answer } from './json.js';
import { Lock } from './lock.js';
import type { Nodes } from './nodes.js';
import type { OutboxRecord } from './outbox.js';
import { fetchStatus } from './status.js';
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

/** What a node answered to one intent of a list: its state, or why it is refused. */
export type ListedIntent = { readonly id: IntentId } & (
  | { readonly state: SentIntent['state']; readonly refused?: undefined }
  | { readonly state?: undefined; readonly refused: { readonly code: RefusalCode; readonly field: string; readonly detail: string } }
);

/** What a nonce and a time make an intent of. */
export interface WishPlan {
  readonly signer: Signer;
  readonly from: Key;
  /** The wish without nonce and times, as text. */
  readonly wish: string;
  readonly reference: string | undefined;
  /** A cancel's own; undefined where a free one is looked for. */
  readonly nonce: bigint | undefined;
  readonly build: (nonce: bigint, created: bigint) => Intent;
}

// The nonces of a key that lie above its floor; the network refuses more.
const nonceWindow = 1024n;

// How long after its end an intent counts as over, seconds: leaders' clocks differ.
const margin = 60n;

/**
 * Wishes become intents: each is drafted under one nonce, kept, signed, kept again, and sent until a node has it. What may have
 * left is never signed anew: it is sent again as it is.
 */
export class Wishes {
  private readonly lock = new Lock();
  // Nonces that this client used, by wallet and signing key: a node that is behind would hand them out again.
  private readonly used = new Map<string, Set<bigint>>();

  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly time: NetworkTime,
  ) {}

  /** Turns a wish into an intent that a node has. */
  async submit(plan: WishPlan, signal?: AbortSignal): Promise<SentIntent> {
    return this.lock.run(`reference ${plan.reference ?? plan.wish}`, async () => {
      signal?.throwIfAborted();
      const kept = await this.find(plan);
      if (kept === undefined) {
        return this.begin(plan, signal);
      }
      if (kept.wish !== plan.wish) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, { reference: kept.reference, id: kept.id });
      }
      return this.resume(kept, plan, signal);
    });
  }

  /**
   * The record that a wish goes on with: that of its reference, or without one an equal wish whose fate is unknown, so that a plain
   * second call after a lost connection does not pay twice.
   */
  private async find(plan: WishPlan): Promise<OutboxRecord | undefined> {
    if (plan.reference !== undefined) {
      return this.settings.store.get(plan.reference);
    }
    const all = await this.settings.store.list();
    return all.find((r) => !r.named && !r.known && r.sig !== undefined && r.wish === plan.wish);
  }

  private async begin(plan: WishPlan, signal?: AbortSignal): Promise<SentIntent> {
    const { store, network } = this.settings;
    const created = await this.time.now(signal);
    const key = `${plan.from} ${plan.signer.address}`;

    // The nonce is taken in one step with the draft that holds it.
    const { record, intent } = await this.lock.run(`nonce ${key}`, async () => {
      const nonce = plan.nonce ?? (await this.freeNonce(plan.from, plan.signer.address, signal));
      const draft = plan.build(nonce, created);
      const kept: OutboxRecord = {
        reference: plan.reference ?? crypto.randomUUID(),
        wish: plan.wish,
        named: plan.reference !== undefined,
        id: intentId(network, draft),
        text: intentText(network, draft),
        known: false,
      };
      await store.set(kept);
      return { record: kept, intent: draft };
    });

    try {
      return await this.signAndSend(record, intent, plan.signer, false, signal);
    } catch (error) {
      // It is not signed and has no reference by which the caller could continue it: the nonce is free again.
      const now = await store.get(record.reference);
      if (now !== undefined && !now.named && now.sig === undefined) {
        await store.delete(record.reference);
      }
      throw error;
    }
  }

  private async resume(record: OutboxRecord, plan: WishPlan, signal?: AbortSignal): Promise<SentIntent> {
    const { store, network } = this.settings;
    const intent = parseIntentText(network, record.text);
    const over = intent.expires <= (await this.time.now(signal));
    if (record.sig !== undefined && (record.known || over)) {
      const status = await fetchStatus(this.settings, this.nodes, record.id, signal);
      const taken = status.state === 'accepted' || status.state === 'settled';
      // No clock ends a pending intent: a height that is under way may hold it.
      if (taken || status.state === 'pending' || (!over && status.state !== 'unknown')) {
        await this.acknowledge({ ...record, known: true });
        const signed = signedOf(intent, record.sig, record.form);
        return { id: record.id, signed, reference: record.reference, node: status.node, state: status.state, resumed: true };
      }
      if (over && status.state === 'unknown' && status.first !== undefined && !(await this.unspent(intent, signal))) {
        const doubt = `they may have settled ${record.id}: ask an archive, and forget the reference "${record.reference}" only if they have not.`;
        throw incompleteError(status.node, status, doubt);
      }
    }
    if (!over) {
      return this.signAndSend(record, intent, plan.signer, true, signal);
    }
    const sure = intent.expires + margin <= (await this.time.now(signal));
    if (!sure || (record.named && record.sig !== undefined)) {
      throw new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, { reference: record.reference, id: record.id, expires: intent.expires });
    }
    await store.delete(record.reference); // no header can hold it any more
    return this.begin(plan, signal);
  }

  /** Reports whether the nonce of an expired intent shows that no height took it. That of a session key cannot: the network forgets it. */
  private async unspent(intent: Intent, signal?: AbortSignal): Promise<boolean> {
    const path = `/api/user/nonce?wallet=${intent.from}`;
    return signingKey(intent) === intent.from && (await this.nodes.ask({ path, signal }, (a) => a.amount('next'))) === intent.nonce;
  }

  /** Notes that a node has an intent. A record without the caller's reference is not needed any more. */
  private async acknowledge(record: OutboxRecord): Promise<void> {
    await (record.named ? this.settings.store.set(record) : this.settings.store.delete(record.reference));
  }

  private async signAndSend(record: OutboxRecord, intent: Intent, signer: Signer, resumed: boolean, signal?: AbortSignal): Promise<SentIntent> {
    const { network, store } = this.settings;
    let signed: SignedIntent;
    if (record.sig === undefined) {
      signed = await signIntent(network, signer, intent, { signal });
      await store.set({ ...record, ...signatureOf(signed) });
    } else {
      signed = signedOf(intent, record.sig, record.form);
    }
    try {
      const sent = await this.send(signed, record.reference, signal);
      await this.acknowledge({ ...record, ...signatureOf(signed), known: true });
      return { ...sent, resumed };
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && !record.named) {
        await this.refused({ ...record, ...signatureOf(signed) }, error.context.unanimous);
      }
      throw error;
    }
  }

  /** Forgets an intent that all nodes refused. The next wish gets its nonce, so the network can take at most one of the two. */
  private async refused(record: OutboxRecord, unanimous: boolean): Promise<void> {
    await (unanimous ? this.settings.store.delete(record.reference) : this.settings.store.set({ ...record, refused: true }));
  }

  /** Sends what earlier runs of the program signed and no node is known to have. */
  async resumeAll(signal?: AbortSignal): Promise<SentIntent[]> {
    const sent: SentIntent[] = [];
    for (const record of await this.settings.store.list()) {
      if (record.sig === undefined || record.known) {
        continue;
      }
      const intent = parseIntentText(this.settings.network, record.text);
      if (intent.expires > (await this.time.now(signal))) {
        // It is signed: no signer is asked.
        sent.push(await this.lock.run(`reference ${record.reference}`, () => this.signAndSend(record, intent, noSigner(signingKey(intent)), true, signal)));
      }
    }
    return sent;
  }

  /**
   * Hands a signed intent to one node after the other until one has it. A refusal is asked about at the other nodes too: a node that
   * is behind does not know a deposit or a session yet.
   */
  async send(signed: SignedIntent, reference: string, signal?: AbortSignal): Promise<SentIntent> {
    const id = verifyIntent(this.settings.network, signed);
    const body = encodeIntentList([signed]);
    try {
      const { node, state } = await this.nodes.ask({ path: '/api/intents', body, signal, accept: [400, 409, 413, 422, 429] }, (a) => readResult(a, id));
      this.usedNonces(signed.from, signingKey(signed)).add(signed.nonce);
      return { id, signed, reference, node, state, resumed: false };
    } catch (error) {
      signal?.throwIfAborted();
      throw sendingError(error, id, reference);
    }
  }

  /**
   * Hands in intents that were signed elsewhere: as many as a list holds with each request, in dag-cbor, which a node reads faster than JSON. A
   * refused one keeps no other back.
   */
  async sendAll(list: readonly SignedIntent[], signal?: AbortSignal): Promise<ListedIntent[]> {
    const ids = list.map((signed) => verifyIntent(this.settings.network, signed));
    const out: ListedIntent[] = [];
    for (let k = 0; k < list.length; k += maxListLength) {
      const part = ids.slice(k, k + maxListLength);
      const body = encodeIntentList(list.slice(k, k + maxListLength));
      const results = await this.nodes.ask({ path: '/api/intents', body, signal, accept: [400, 409, 413, 422, 429] }, (a) => {
        const all = a.objects('results');
        if (all.length !== part.length) {
          throw a.wrong('one result for each intent is wanted');
        }
        return all.map((result, n) => readListed(result, part[n]!));
      });
      out.push(...results);
    }
    return out;
  }

  private usedNonces(from: Key, signer: Key): Set<bigint> {
    const name = `${from} ${signer}`;
    const set = this.used.get(name) ?? new Set<bigint>();
    this.used.set(name, set);
    return set;
  }

  /** The lowest nonce that neither the network nor this client has used or promised. */
  async freeNonce(from: Key, signer: Key, signal?: AbortSignal): Promise<bigint> {
    const path = `/api/user/nonce?wallet=${from}${signer === from ? '' : `&signer=${signer}`}`;
    const { floor, next } = await this.nodes.ask({ path, signal }, (a) => {
      const nonce = { floor: a.amount('floor'), next: a.amount('next') };
      if (a.key('wallet') !== from || (nonce.next !== 0n && (nonce.next <= nonce.floor || nonce.next > nonce.floor + nonceWindow))) {
        throw a.wrong(`next ${nonce.next} does not fit floor ${nonce.floor}, or it is of another wallet`);
      }
      return nonce;
    });
    const used = this.usedNonces(from, signer);
    for (const nonce of used) {
      if (nonce <= floor) {
        used.delete(nonce);
      }
    }
    const promised = await this.promised(from, signer);
    for (let nonce = next; nonce > 0n && nonce <= floor + nonceWindow; nonce++) {
      if (!used.has(nonce) && !promised.has(nonce)) {
        return nonce;
      }
    }
    throw new ParadoxError(PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, { wallet: from, signer });
  }

  private async promised(from: Key, signer: Key): Promise<Set<bigint>> {
    const { network, store } = this.settings;
    const now = await this.time.now();
    const nonces = new Set<bigint>();
    for (const record of await store.list()) {
      const intent = parseIntentText(network, record.text);
      if (intent.expires + margin < now) {
        // No header can hold it any more: its nonce is free, unless the network has used it and does not hand it out.
        if (!record.named && (record.sig === undefined || record.refused === true)) {
          await store.delete(record.reference);
        }
        continue;
      }
      if (intent.from === from && signingKey(intent) === signer) {
        nonces.add(intent.nonce);
      }
    }
    return nonces;
  }
}

const states: readonly string[] = ['pending', 'accepted', 'settled', 'dropped'];

// What the bytes and the network file decide was checked here: a node that finds such a fault lies.
const decidedHere: readonly string[] = ['bad_encoding', 'too_large', 'wrong_network', 'unknown_mint', 'too_long_lived', 'bad_amount', 'bad_fee', 'bad_signature'];

/** Reads a result of a list: a refusal is a part of the answer there, and no error. */
function readListed(result: Answer, id: IntentId): ListedIntent {
  try {
    return { id, state: readOne(result, id).state };
  } catch (error) {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
      throw error;
    }
    const { code, field, detail } = error.context;
    return { id, refused: { code, field, detail } };
  }
}

function readResult(a: Answer, id: IntentId): { node: string; state: SentIntent['state'] } {
  const [result, ...more] = a.objects('results');
  if (result === undefined || more.length > 0) {
    throw a.wrong('one result is wanted');
  }
  return readOne(result, id);
}

function readOne(a: Answer, id: IntentId): { node: string; state: SentIntent['state'] } {
  const lie = (detail: string): Error => new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim: `the intent ${id}`, detail });
  if (a.has('id') && a.text('id') !== id) {
    throw lie(`it calls it ${a.text('id').slice(0, 80)}`);
  }
  if (a.has('state')) {
    const state = a.text('state');
    if (!states.includes(state)) {
      throw a.wrong(`state is "${state.slice(0, 40)}"`);
    }
    return { node: a.node, state: state as SentIntent['state'] };
  }
  const code = a.text('code') as RefusalCode;
  const [field, detail] = [a.textOr('field', ''), a.textOr('detail', '')];
  if (decidedHere.includes(code)) {
    throw lie(`it refuses it as ${code}, and it is not: ${detail}`);
  }
  if (code === 'rate_limited' || code === 'pool_full') {
    throw a.wrong(`${code}: ${detail}`); // the node's own bound: another may have room
  }
  throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node: a.node, id, code, field, detail, closing: a.has('closing') && a.raw('closing') === true, unanimous: true });
}

/** The error of an intent that no node took: refused, where a node said so, else uncertain. */
function sendingError(error: unknown, id: IntentId, reference: string): Error {
  const all = error instanceof Error && error.cause instanceof AggregateError ? error.cause.errors : [error];
  const refusals = all.filter((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED));
  const doubts = refusals.filter((e) => e.context.code === 'pruned').map((e) => ({ node: e.context.node, reason: e.context.detail }));
  if (doubts.length > 0) {
    return new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts: doubts }, { cause: error }); // it may be settled
  }
  const [refusal] = refusals;
  if (refusal !== undefined) {
    const unanimous = all.every((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED));
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal.context, unanimous }, { cause: error });
  }
  const attempts: readonly NodeAttempt[] = isParadoxError(error, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED)
    ? error.context.attempts
    : [{ node: '', reason: error instanceof Error ? error.message : String(error) }];
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts }, { cause: error });
}

/** What a signature adds to a record. */
function signatureOf({ sig, form }: SignedIntent): Pick<OutboxRecord, 'sig' | 'form'> {
  return form === undefined ? { sig } : { sig, form };
}

function signedOf(intent: Intent, sig: string, form: SignatureForm | undefined): SignedIntent {
  return { ...intent, sig: parseSignature(sig), ...(form && { form }) };
}

function noSigner(address: Key): Signer {
  return { address, sign: () => Promise.reject(new Error('it is signed already')) };
}
