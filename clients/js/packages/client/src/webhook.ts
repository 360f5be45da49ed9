// The calls of a node's webhook, which are signed as https://www.standardwebhooks.com describes.
import { PARADOX_ERROR__CLIENT__INVALID_WEBHOOK, ParadoxError, isParadoxError, mintOf } from '@phantom-paradox/core';
import type { IntentId, Key, Network } from '@phantom-paradox/core';

import { Answer } from './json.js';
import { checkRequest, invalid as invalidRequest } from './request.js';
import type { RequestInput } from './request.js';
import { lacksMint } from './unreadable.js';

// How far the time of a call may be from the clock, in milliseconds. It bounds replays.
const tolerance = 300_000;
// The most bytes of a body. A node sends at most 64 kB.
const longestBody = 16 << 20;
const types: readonly string[] = ['wallet.settled', 'wallet.confirmed', 'wallet.voided'];

/** A request to the shop's service. */
export interface WebhookCall {
  /** The node's `webhook.secret`. */
  readonly secret: string;
  readonly headers: Pick<Headers, 'get'> | Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The body as it came, not parsed, of at most 16 MiB. Bound it while you read it, too. */
  readonly body: string | Uint8Array;
}

/** A payment in a webhook call. */
export interface WebhookPayment {
  readonly id: IntentId;
  readonly from: Key;
  readonly to: Key;
  readonly mint: Key;
  /** In base units, as the client reads every bigint. */
  readonly amount: bigint;
  readonly memo: string | undefined;
  /**
   * Reports whether it has a request's payee, mint and reference, and at least its amount. It throws for a request
   * with shares.
   */
  readonly pays: (request: RequestInput) => boolean;
}

/** A share of a payment or a sale in a webhook call. `to` is the wallet that has received it. It pays no request. */
export interface WebhookShare extends Omit<WebhookPayment, 'pays'> {
  readonly kind: 'pay' | 'buy';
}

/** A call of a node's webhook. It is that node's word, and has no receipts. */
export interface WebhookEvent {
  /** The same in each repetition of the call. */
  readonly id: string;
  /** A type of a newer node has no payments. */
  readonly type: 'wallet.settled' | 'wallet.confirmed' | 'wallet.voided' | (string & Record<never, never>);
  readonly height: number;
  /** The payments to the wallet. What it has paid, sold or earned as fees is left out. */
  readonly payments: readonly WebhookPayment[];
  /** The wallet's shares of payments to others, and of sales. */
  readonly shares: readonly WebhookShare[];
  /**
   * The ids of further payments and shares, in mints that the network file lacks. `paradox network update` gets
   * those.
   */
  readonly unreadable?: readonly IntentId[];
}

const invalid = (detail: string, cause?: unknown): Error =>
  new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_WEBHOOK, { detail }, { cause });

/** Returns no bytes for a text that is not base64. */
function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  try {
    return Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
  } catch {
    return new Uint8Array();
  }
}

function header({ headers }: WebhookCall, name: string): string {
  const value: unknown =
    typeof headers.get === 'function'
      ? headers.get(name)
      : Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
  if (typeof value !== 'string' || value === '') {
    throw invalid(`it has no header ${name}`);
  }
  return value;
}

/** Returns the bytes of a body within the bound. A text has at least as many bytes as characters. */
function bytesOf(body: string | Uint8Array): Uint8Array {
  const bytes =
    typeof body === 'string'
      ? new TextEncoder().encode(body.slice(0, longestBody + 1))
      : new Uint8Array(body.buffer, body.byteOffset, body.byteLength);
  if (bytes.length > longestBody) {
    throw invalid('its body has more than 16 MiB');
  }
  return bytes;
}

async function signatureOf(secret: Uint8Array<ArrayBuffer>, prefix: string, body: Uint8Array): Promise<Uint8Array> {
  const head = new TextEncoder().encode(prefix);
  const signed = new Uint8Array(head.length + body.length);
  signed.set(head);
  signed.set(body, head.length);
  const key = await crypto.subtle.importKey('raw', secret, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
  return new Uint8Array(await crypto.subtle.sign('HMAC', key, signed));
}

/** Compares in a time that does not depend on where the bytes differ. */
const equal = (got: Uint8Array, want: Uint8Array): boolean =>
  got.length === want.length && want.reduce((difference, byte, k) => difference | (byte ^ got[k]!), 0) === 0;

/** Returns the body of a call whose signature and time hold. */
async function verified(call: WebhookCall, now: number): Promise<string> {
  const secret = fromBase64(`${call.secret ?? ''}`.trim().replace(/^whsec_/, ''));
  if (secret.length === 0) {
    throw invalid('the secret is not whsec_ and base64');
  }
  if (typeof call.body !== 'string' && !ArrayBuffer.isView(call.body)) {
    throw invalid('the body must be the text or the bytes that came, not parsed JSON');
  }

  const body = bytesOf(call.body);
  const time = header(call, 'webhook-timestamp');
  const signatures = header(call, 'webhook-signature').split(' ', 16).filter((s) => s.startsWith('v1,'));
  const want = await signatureOf(secret, `${header(call, 'webhook-id')}.${time}.`, body);
  if (!signatures.some((s) => equal(fromBase64(s.slice(3)), want))) {
    throw invalid('no signature holds; compare the secret, and pass the body as it came');
  }
  if (!(Math.abs(now - Number(time) * 1000) <= tolerance)) {
    throw invalid('its time is more than five minutes from this clock');
  }
  return new TextDecoder().decode(body);
}

function readRow(network: Network, to: Key, a: Answer): Omit<WebhookPayment, 'pays'> {
  const [amount, memo] = [a.amount('amount'), a.has('memo') ? a.text('memo') : undefined];
  return { id: a.id('id'), from: a.key('counterparty'), to, mint: mintOf(network, a.key('mint')).mint, amount, memo };
}

function readShare(network: Network, to: Key, a: Answer): WebhookShare {
  return { ...readRow(network, to, a), kind: a.text('kind') === 'pay' ? 'pay' : 'buy' };
}

function readPayment(network: Network, to: Key, a: Answer): WebhookPayment {
  const row = readRow(network, to, a);
  const { mint, amount, memo } = row;
  const pays = (input: RequestInput): boolean => {
    const r = checkRequest(network, input);
    if (r.shares !== undefined) {
      throw invalidRequest('it has shares, and a webhook shows only what one wallet has received. Use findPayment');
    }
    return memo !== undefined && r.reference === memo && r.to === to && r.mint === mint && amount >= (r.amount ?? 1n);
  };
  return { ...row, pays };
}

/** Checks the signature and the time of a call, and reads it. */
export async function readWebhook(network: Network, call: WebhookCall, now: number): Promise<WebhookEvent> {
  const body = await verified(call, now);
  const id = header(call, 'webhook-id');
  try {
    const message = new Answer('the node', 'the webhook', JSON.parse(body));
    const type = message.text('type');
    if (!types.includes(type)) {
      return { id, type, height: 0, payments: [], shares: [] };
    }

    const data = message.object('data');
    const isShare = (i: Answer): boolean => i.raw('leg') === 'share';
    const received = data.objects('intents')
      .filter((i) => (i.text('kind') === 'pay' || isShare(i)) && i.text('direction') === 'in');
    const isUnknown = (i: Answer): boolean => lacksMint(network, i.raw('mint'));
    const known = received.filter((i) => !isUnknown(i));
    const payments = known.filter((i) => !isShare(i)).map((i) => readPayment(network, data.key('wallet'), i));
    const shares = known.filter(isShare).map((i) => readShare(network, data.key('wallet'), i));
    const unreadable = received.filter(isUnknown).map((i) => i.id('id'));
    return { id, type, height: data.number('height'), payments, shares, ...(unreadable.length > 0 && { unreadable }) };
  } catch (error) {
    throw invalid(isParadoxError(error) ? error.message : 'its body is not JSON', error);
  }
}
