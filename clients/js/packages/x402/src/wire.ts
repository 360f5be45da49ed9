// The format of a payment (docs/spec/x402.md).
import { createHash } from 'node:crypto';

import {
  checkIntentAtAnyRate, intentFromJson, intentTextBytes, isParadoxError, messageToSign, signatureBytes, signingKey, textId,
  verifyIntentSignature,
} from '@phantom-paradox/core';
import type { IntentId, Network, PayIntent, SignedIntent } from '@phantom-paradox/core';
import type { PaymentPayload } from '@x402/core/types';

import { verifyNatively } from './signature.js';

/**
 * The longest PAYMENT-SIGNATURE header, in bytes. Clients echo a route's description in it, and this is twice the
 * longest offer that Node.js reads by default.
 */
export const maxHeaderBytes = 32 << 10;

/** The longest header that a payer sends with the route's description. nginx and Apache refuse a line of 8 KiB. */
const maxEchoingBytes = 6 << 10;

/** The longest body that is sold or bought, in bytes. Both sides hold it in memory. */
export const maxAnswerBytes = 32 << 20;

/** How long a seller's records outlive their intent, and so how long a payer asks for a paid answer, in seconds. */
export const retention = 600n;

/** Asks again for a paid answer, until it comes, the seller's record ends, or the signal aborts. */
export type AskAgain = (options?: { readonly signal?: AbortSignal }) => Promise<Response>;

/** A PaymentError reports why a payment is refused, or why a call has no answer. */
export class PaymentError extends Error {
  override readonly name = 'PaymentError';
  /** Set on `paid_without_answer`. It pays nothing. */
  declare readonly askAgain?: AskAgain;

  constructor(
    /** One of the reasons in docs/spec/x402.md, or a node's code. */
    readonly code: string,
    readonly detail: string,
    /** The intent, if one was signed. */
    readonly id?: IntentId,
    options?: ErrorOptions,
  ) {
    super(`${code}: ${detail}`, options);
  }
}

/** A payment whose form, signature and secret are checked. */
export interface Payment {
  readonly id: IntentId;
  readonly intent: SignedIntent<PayIntent>;
  /** What the payer has sent as the signature of the final payment. It is not checked yet. */
  readonly final?: unknown;
}

/** Returns the name that x402 has for a network. CAIP-2 allows 32 characters after the colon. */
export const networkName = (network: Network): `paradox:${string}` => `paradox:${network.hash.slice(0, 32)}`;

/** Reports whether a value is so many bytes in base64url without padding. */
export const isBytes = (value: unknown, length: number): value is string =>
  typeof value === 'string' && value.length === Math.ceil((length * 4) / 3) && /^[\w-]+$/.test(value);

export const memoOf = (realm: string, secret: string): string => `x402 ${createHash('sha256').update(`paradox/x402/1 ${realm} ${secret}`).digest('base64url')}`;

/** Reads one of x402's headers, which are JSON objects in base64. */
export function decodeHeader<T = PaymentPayload>(header: string | null): Partial<T> | undefined {
  try {
    const value: unknown = header !== null && /^[A-Za-z0-9+/]*={0,2}$/.test(header) && JSON.parse(Buffer.from(header, 'base64').toString());
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

export const encodeHeader = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64');

/** Returns a payment's header, without the route's description if that makes it long. No seller needs the echo. */
export function withoutLongEcho(header: string): string {
  const payment = header.length > maxEchoingBytes ? decodeHeader(header) : undefined;
  if (payment === undefined) {
    return header;
  }

  const resource = payment.resource && { url: payment.resource.url };
  const extensions = { ...payment.extensions, bazaar: undefined };
  return encodeHeader({ ...payment, resource, extensions });
}

/** Checks all of a payload that needs neither an offer nor a node, except the rate of its fee. */
export function readPayment(network: Network, realm: string, payload: unknown, verify = verifyNatively): Payment {
  const { intent: json, secret, final } = Object(payload) as Record<string, unknown>;
  if (!isBytes(secret, 32)) {
    throw new PaymentError('invalid_payload', 'payload.secret must be 32 bytes in base64url');
  }

  let intent: SignedIntent;
  try {
    intent = intentFromJson(network, JSON.stringify(json ?? null));
    checkIntentAtAnyRate(network, intent);
  } catch (error) {
    const code = isParadoxError(error) && 'code' in error.context ? String(error.context.code) : 'invalid_payload';
    throw new PaymentError(code, `payload.intent: ${(error as Error).message.slice(0, 300)}`);
  }
  if (intent.kind !== 'pay') {
    throw new PaymentError('wrong_kind', `the intent is of the kind ${intent.kind}, not a payment`);
  }
  if (intent.memo !== memoOf(realm, secret)) {
    throw new PaymentError('wrong_memo', "the memo is not that of this seller's realm and the secret");
  }

  const text = intentTextBytes(network, intent);
  if (!isSignedOver(intent, text, verify)) {
    throw new PaymentError('bad_signature', `the signature is not that of ${signingKey(intent)} over the intent`);
  }
  return { id: textId(text), intent, ...(final !== undefined && { final }) };
}

/** Reports whether the signature of an intent with this text holds by the cofactored rule. */
export function isSignedOver(intent: SignedIntent, text: Uint8Array, verify = verifyNatively): boolean {
  const key = signingKey(intent);
  const signed = [key, messageToSign(key, text, intent.form), signatureBytes(intent.sig)] as const;
  return verify(...signed) || verifyIntentSignature(...signed);
}
