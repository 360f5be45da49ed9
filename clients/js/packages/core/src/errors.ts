import type * as codes from './codes.js';
import type { RefusalCode, Share } from './types.js';

/** What one node answered, or the reason why it did not. */
export interface NodeAttempt {
  readonly node: string;
  readonly reason: string;
}

/** The context of each error, by its number. Members are added, never changed. */
export interface ParadoxErrorContexts {
  [codes.PARADOX_ERROR__ENCODING__INVALID_KEY]: { text: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_HASH]: { text: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_ID]: { text: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_SIGNATURE]: { text: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_HEX]: { text: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_JSON]: { what: string; detail: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_CBOR]: { what: string; detail: string };
  [codes.PARADOX_ERROR__ENCODING__INVALID_CID]: { text: string };
  [codes.PARADOX_ERROR__NETWORK__INVALID_FILE]: { field: string; problem: string; remedy: string };
  [codes.PARADOX_ERROR__NETWORK__UNKNOWN_MINT]: { mint: string; network: string; known: readonly string[] };
  [codes.PARADOX_ERROR__INTENT__INVALID]: { code: RefusalCode; field: string; detail: string };
  [codes.PARADOX_ERROR__INTENT__INVALID_AMOUNT]: { amount: string; detail: string };
  [codes.PARADOX_ERROR__INTENT__INVALID_LIFETIME]: { kind: string; seconds: number; longest: number };
  [codes.PARADOX_ERROR__INTENT__MALFORMED_TEXT]: { line: number; detail: string };
  [codes.PARADOX_ERROR__CERTIFICATE__INVALID]: { detail: string };
  [codes.PARADOX_ERROR__RECEIPT__INVALID_PROOF]: { id: string; detail: string };
  [codes.PARADOX_ERROR__PROOF__UNREADABLE]: { detail: string };
  [codes.PARADOX_ERROR__PROOF__INVALID]: { detail: string };
  [codes.PARADOX_ERROR__SIGNER__WRONG_KEY]: { expected: string; actual: string };
  [codes.PARADOX_ERROR__SIGNER__WRONG_SIGNATURE]: { signer: string };
  [codes.PARADOX_ERROR__SIGNER__INVALID_SECRET]: { detail: string };
  [codes.PARADOX_ERROR__SIGNER__FEATURE_MISSING]: { wallet: string; feature: string };
  [codes.PARADOX_ERROR__SIGNER__ALTERED_MESSAGE]: { wallet: string };
  [codes.PARADOX_ERROR__SIGNER__NOT_SPONSORED]: { sponsor: string; detail: string };
  [codes.PARADOX_ERROR__SIGNER__REFUSED]: { signer: string };
  [codes.PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT]: { wallet: string; account: string };
  [codes.PARADOX_ERROR__CLIENT__INVALID_CONFIG]: { field: string; detail: string };
  [codes.PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED]: { attempts: readonly NodeAttempt[] };
  [codes.PARADOX_ERROR__CLIENT__NODE_LIED]: { node: string; claim: string; detail: string };
  [codes.PARADOX_ERROR__CLIENT__WRONG_NETWORK]: { node: string; field: string; expected: string; actual: string };
  [codes.PARADOX_ERROR__CLIENT__NODE_PROBLEM]: {
    node: string;
    status: number;
    code: string;
    /** Narrows the code, as `searching` does `not_ready`. */
    reason?: string;
    field: string;
    detail: string;
    remedy: string;
    retryAfter: number;
  };
  [codes.PARADOX_ERROR__CLIENT__MALFORMED_ANSWER]: { node: string; path: string; detail: string };
  [codes.PARADOX_ERROR__CLIENT__CLOCK_SKEW]: { node: string; seconds: number; tolerated: number };
  [codes.PARADOX_ERROR__CLIENT__REFUSED]: {
    node: string;
    id: string;
    code: RefusalCode;
    field: string;
    detail: string;
    /** With no_entry: the wallet has an entry, and is closing it. */
    closing: boolean;
    /** All nodes refused it. That is no proof, so in either case only the same call is a safe retry. */
    unanimous: boolean;
  };
  /** `missing` is in base units, and is set if the wallet has too little. */
  [codes.PARADOX_ERROR__CLIENT__CANNOT_PAY]: { wallet: string; missing?: bigint; detail: string };
  [codes.PARADOX_ERROR__CLIENT__UNCERTAIN]: { id: string; reference: string; attempts: readonly NodeAttempt[] };
  [codes.PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT]: {
    reference: string;
    id: string;
    /** The payee, the mint and the amount in base units of the earlier intent, if it is a payment. */
    to?: string;
    mint?: string;
    amount?: bigint;
    /** The shares that the payment has on top of `amount`, if it has any. */
    shares?: readonly Share[];
    /** Its state. While that is `unknown`, it may be settled. */
    state?: 'unknown' | 'pending' | 'accepted' | 'settled' | 'dropped';
    /** All this in words. */
    detail?: string;
  };
  [codes.PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED]: { reference: string; id: string; expires: bigint };
  /** The generated reference and the id of the stored intent. */
  [codes.PARADOX_ERROR__CLIENT__UNFINISHED]: { reference: string; id: string };
  [codes.PARADOX_ERROR__CLIENT__EARLIER_PAYMENTS]: {
    wallet: string;
    signer: string;
    /** The outbox's absolute path, or its name in PostgreSQL. */
    outbox: string;
    /** The key has made the payment `id`, which may still be `open`, or its history was `deleted` or has `too_many` rows. */
    reason: 'paid' | 'open' | 'deleted' | 'too_many';
    id?: string;
    /** The value of the store's option `after` that accepts it. An open payment has none. */
    after?: string;
    detail: string;
    remedy: string;
  };
  [codes.PARADOX_ERROR__CLIENT__INVALID_REQUEST]: { detail: string };
  [codes.PARADOX_ERROR__CLIENT__INVALID_WEBHOOK]: { detail: string };
  [codes.PARADOX_ERROR__CLIENT__NOT_REFUNDABLE]: { id: string; detail: string };
  [codes.PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE]: {
    node: string;
    /** The node keeps all heights from this one on. */
    first: number;
    /** HTTP APIs that claim to have the others. Any peer can make that claim, so the client does not ask them. */
    archives: readonly string[];
    detail: string;
  };
  [codes.PARADOX_ERROR__CLIENT__UNREADABLE]: { node: string; id: string; version: number; mint?: string; detail: string };
  [codes.PARADOX_ERROR__CLIENT__NODES_DISAGREE]: { what: string; answers: readonly { node: string; answer: string }[] };
  [codes.PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL]: { wallet: string; signer: string };
  [codes.PARADOX_ERROR__CLIENT__DROPPED]: { id: string; code: RefusalCode; detail: string };
  [codes.PARADOX_ERROR__CLIENT__TRANSACTION_FAILED]: { signature: string; detail: string };
  [codes.PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN]: { signature: string };
  [codes.PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED]: { signature: string };
  [codes.PARADOX_ERROR__CLIENT__BID]: { detail: string };
  [codes.PARADOX_ERROR__REACT__NO_PROVIDER]: { hook: string };
  [codes.PARADOX_ERROR__GOSSIP__INVALID_CONFIG]: { field: string; detail: string };
  [codes.PARADOX_ERROR__GOSSIP__NO_NODE]: { attempts: readonly NodeAttempt[] };
  [codes.PARADOX_ERROR__GOSSIP__CLOSED]: Readonly<Record<string, never>>;
}

/** The number of an error. */
export type ParadoxErrorCode = keyof ParadoxErrorContexts;

// A name in braces is replaced by that member of the context.
const messages: { readonly [C in ParadoxErrorCode]: string } = {
  1000: '"{text}" is not a key; base58 of 32 bytes is wanted',
  1001: '"{text}" is not a digest; base58 of 32 bytes is wanted',
  1002: '"{text}" is not an intent id; a CIDv1 (raw, sha2-256) in base32 is wanted, bafkrei…',
  1003: '"{text}" is not a signature; base58 or padded base64 of 64 bytes is wanted',
  1004: '"{text}" is not lower-case hexadecimal of the wanted length',
  1005: 'reading {what}: it is not the JSON that is wanted: {detail}',
  1006: 'reading {what}: it is not canonical dag-cbor of the wanted shape: {detail}',
  1007: '"{text}" is not the CID of a batch or bundle; CIDv1, dag-cbor, sha2-256 in base32 is wanted',
  1100: 'network file: {field} {problem}; {remedy}',
  1101: '"{mint}" is not a mint of {network}; it has {known}; `paradox network update` gets added mints',
  1200: 'the intent is invalid: {code}: {field}: {detail}',
  1201: '"{amount}" is not an amount: {detail}',
  1202: 'the {kind} cannot live {seconds} s; 1 to {longest} s are allowed',
  1203: 'line {line} of the text is not that of an intent: {detail}',
  1300: 'the certificate does not hold: {detail}',
  1301: 'the proof of {id} does not hold: {detail}',
  1302: 'bad input: {detail}; choose another file',
  1303: 'check failed: {detail}',
  1400: 'the signer is {actual}, but the intent must be signed by {expected}',
  1401: 'the signature that {signer} returned does not hold over the text; do not use this wallet until it is repaired',
  1402: 'the secret is unusable: {detail}',
  1403: '{wallet} cannot sign this: it lacks {feature}; connect another wallet',
  1404: '{wallet} signed other bytes than the text that it was given; nothing was sent',
  1405: '{signer} did not sign; nothing was sent',
  1406: 'the account {account} of {wallet} belongs to a program (a multisig, a passkey wallet) and cannot sign a text; let it delegate to a key that can: paradox wallet delegate',
  1407: 'the sponsor {sponsor} does not pay for the transaction: {detail}',
  2000: 'client configuration: {field}: {detail}',
  2001: 'no node answered: {attempts}; check the connection or name other nodes',
  2002: 'the node {node} lied about {claim}: {detail}; it is not used again by this client',
  2003: 'the node {node} is of another network: its {field} is {actual}, the network file has {expected}',
  2004: 'the node {node} answered {status} {code}: {field} {detail} {remedy}',
  2005: 'the answer of {node} to {path} is malformed: {detail}',
  2006: 'this clock and that of {node} differ by {seconds} s, {tolerated} s are tolerated; set the clock of this machine',
  2007: 'the node {node} refused {id}: {code}: {field} {detail}',
  2008: 'the intent {id} is signed, and whether a node has it is unknown: {attempts}; call again with reference {reference}',
  2009: 'the reference {reference} belongs to another intent, {id}: {detail}',
  2010: 'the intent {id} of reference {reference} expired at {expires}; a minute later, the same call with renew: true signs it anew, and at most one of the two can settle',
  2011: 'nodes disagree about {what}: {answers}',
  2012: 'all nonces of {signer} for {wallet} are in use; wait until one of its intents is settled',
  2013: 'the intent {id} was dropped: {code}: {detail}; that is a node\'s word, so to try again repeat the same call, with renew: \'unpaid\'',
  2014: 'the transaction {signature} failed: {detail}; nothing was moved',
  2015: 'the transaction {signature} may have been sent, and the chain does not show it yet; look at the balance in two minutes, before you try again',
  2016: 'the store has the equal intent {id}, which was made without a reference and may settle or have settled, so nothing is signed; to continue it, call pay or ask with its terms and reference: "{reference}"; to make this one in addition, first call forget("{reference}")',
  2017: 'the key {signer} {detail}, and the outbox {outbox} is new to that key, so it could pay a job again and signs nothing; use the outbox that has paid, or {remedy}',
  2020: 'the payment request is not valid: {detail}',
  2021: 'the webhook call is not valid: {detail}',
  2022: 'the payment {id} cannot be refunded: {detail}',
  2030: 'the node {node} lacks heights before {first}: {detail}',
  2031: 'the node {node} shows the intent {id} in {detail}',
  2040: 'the transaction {signature} expired before it landed, and nothing was moved; try again, and sign within 30 seconds',
  2050: 'the bid or the lot cannot be used: {detail}',
  2060: 'the wallet {wallet} cannot pay: {detail}',
  3000: '{hook} is used outside of ParadoxProvider; wrap the tree in <ParadoxProvider client={client}>',
  4000: 'gossip configuration: {field}: {detail}',
  4001: 'no node takes gossip: {attempts}; name other addresses, or send over HTTP',
  4002: 'the connection to the gossip is closed; connect again',
};

// A value from outside is cut: a message goes to logs and screens.
const longestValue = 400;

function show(value: unknown): string {
  if (Array.isArray(value)) {
    return value.map(show).join(', ');
  }
  if (typeof value === 'object' && value !== null) {
    return Object.values(value).map(show).filter((part) => part !== '').join(': ');
  }
  const text = String(value);
  return text.length > longestValue ? `${text.slice(0, longestValue)}…` : text;
}

/** The message of an error number with its context. */
export function getErrorMessage<C extends ParadoxErrorCode>(code: C, context: ParadoxErrorContexts[C]): string {
  const values = context as Readonly<Record<string, unknown>>;
  return messages[code].replace(/\{(\w+)\}/g, (_, name: string) => show(values[name] ?? ''));
}

/**
 * An error of a Paradox package. `code` is stable, `context` has the values that a program may want, typed by the code:
 * {@link isParadoxError} narrows both.
 */
export class ParadoxError<C extends ParadoxErrorCode = ParadoxErrorCode> extends Error {
  readonly code: C;
  readonly context: Readonly<ParadoxErrorContexts[C]>;

  constructor(code: C, context: ParadoxErrorContexts[C], options?: ErrorOptions) {
    super(`${getErrorMessage(code, context)} (Paradox error ${code})`, options);
    this.name = 'ParadoxError';
    this.code = code;
    this.context = Object.freeze({ ...context });
  }
}

/** Reports whether a value is an error of a Paradox package, and with a code, whether it is that one. */
export function isParadoxError<C extends ParadoxErrorCode = ParadoxErrorCode>(error: unknown, code?: C): error is ParadoxError<C> {
  // By name, since two copies of this module may be loaded.
  const named = error instanceof Error && error.name === 'ParadoxError' && typeof (error as ParadoxError).code === 'number';
  return named && (code === undefined || (error as ParadoxError).code === code);
}
