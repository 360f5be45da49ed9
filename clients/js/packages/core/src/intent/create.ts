import { parseIntentId, parseKey } from '../bytes.js';
import { PARADOX_ERROR__INTENT__INVALID_AMOUNT, PARADOX_ERROR__INTENT__INVALID_LIFETIME, PARADOX_ERROR__NETWORK__UNKNOWN_MINT } from '../codes.js';
import { ParadoxError } from '../errors.js';
import type {
  Action, AskIntent, BuyIntent, CancelIntent, Intent, IntentKind, IssueIntent, Key, Mint, Network, PayIntent, Period, RevokeIntent,
  SessionIntent,
} from '../types.js';
import { checkIntent, findMint } from './check.js';
import { feeOf } from './fee.js';
import { malformed, maxInteger, standingFields } from './fields.js';
import type { Fields } from './fields.js';
import { sortPayees } from './standing.js';
import { compact, formatAmount } from './text.js';

/** An amount: a bigint is base units, a string is in the mint's own unit, such as `'1.5'`. */
export type Amount = bigint | string;

/** What every intent needs besides its wish. */
export interface IntentFrame {
  readonly from: string;
  readonly nonce: bigint;
  /** Unix seconds. */
  readonly created: bigint;
  /** Seconds. By default half an hour (longer with a window), a day for an ask, a week for a session, or the longest that the network allows. */
  readonly lifetime?: number;
}

/** A mint of the network, by its symbol or its key. */
export function mintOf(network: Network, text: string): Mint {
  const mint = findMint(network, text);
  if (mint === undefined) {
    throw new ParadoxError(PARADOX_ERROR__NETWORK__UNKNOWN_MINT, { mint: text, network: network.name, known: network.mints.map((m) => m.symbol) });
  }
  return mint;
}

/** Reads an amount as base units. It rounds nothing. */
export function parseAmount(amount: Amount, mint: Mint): bigint {
  const wrong = (detail: string): Error => new ParadoxError(PARADOX_ERROR__INTENT__INVALID_AMOUNT, { amount: String(amount), detail });
  let base: bigint;
  if (typeof amount === 'bigint') {
    base = amount;
  } else {
    const [, whole, fraction = ''] = /^([0-9]{1,40})(?:\.([0-9]{1,40}))?$/.exec(amount) ?? [];
    if (whole === undefined) {
      throw wrong(`write it in ${mint.symbol} with digits and at most one point, such as 1.5, or give base units as a bigint`);
    }
    const digits = fraction.replace(/0+$/, '');
    if (digits.length > mint.decimals) {
      throw wrong(`${mint.symbol} has ${mint.decimals} decimals`);
    }
    base = BigInt(whole + digits.padEnd(mint.decimals, '0'));
  }
  if (base < 1n) {
    throw wrong('an amount of zero moves nothing');
  }
  if (base > maxInteger) {
    throw wrong(`an intent holds at most ${formatAmount(maxInteger, mint)}`);
  }
  return base;
}

// Lifetimes in seconds by default; what may not live as long lives as long as it may.
const shortLife = 30 * 60;
const askLife = 24 * 3600;
const sessionLife = 7 * 24 * 3600;

function lifetimeOf(network: Network, kind: IntentKind, wanted: number | undefined, isStanding: boolean): bigint {
  const [usual, longest] =
    kind === 'ask' ? [askLife, Number(network.maxAge.ask)] : kind === 'session' && !isStanding ? [sessionLife, Number(network.maxAge.session)] : [network.lifetime ?? shortLife, Number(network.maxAge.default)];
  const seconds = wanted ?? Math.min(usual, longest);
  if (!Number.isInteger(seconds) || seconds < 1 || seconds > longest) {
    throw new ParadoxError(PARADOX_ERROR__INTENT__INVALID_LIFETIME, { kind, seconds, longest });
  }
  return BigInt(seconds);
}

type Wish = Omit<Fields, 'network' | 'from' | 'nonce' | 'created' | 'expires'> & { kind: IntentKind };

function finish<I extends Intent>(network: Network, frame: IntentFrame, wish: Wish): I {
  const intent = compact({
    ...wish,
    network: network.hash,
    from: parseKey(frame.from),
    nonce: frame.nonce,
    created: frame.created,
    expires: frame.created + lifetimeOf(network, wish.kind, frame.lifetime, wish.ends !== undefined),
  });
  checkIntent(network, intent);
  return intent as I;
}

/** A fee as a field: left out where it is zero. */
function feeField(network: Network, amount: bigint): bigint | undefined {
  const fee = feeOf(network, amount);
  return fee === 0n ? undefined : fee;
}

function signerField(from: string, signer: string | undefined): Key | undefined {
  return signer === undefined || signer === from ? undefined : parseKey(signer);
}

/** What a payment needs. */
export interface PayInput extends IntentFrame {
  readonly signer?: string;
  readonly to: string;
  readonly mint: string;
  readonly amount: Amount;
  readonly memo?: string;
}

/** Makes a payment; the fee is filled in. */
export function createPayIntent(network: Network, input: PayInput): PayIntent {
  const mint = mintOf(network, input.mint);
  const amount = parseAmount(input.amount, mint);
  return finish(network, input, {
    kind: 'pay',
    signer: signerField(input.from, input.signer),
    to: parseKey(input.to),
    mint: mint.mint,
    amount,
    fee: feeField(network, amount),
    memo: input.memo,
  });
}

/** What an offer needs. */
export interface AskInput extends IntentFrame {
  /** The only allowed buyer. */
  readonly to?: string;
  readonly mint: string;
  /** The whole price. */
  readonly amount: Amount;
  /** The name of an item of the wallet's own, `<issuer>/<name>`, or with a quantity a mint. */
  readonly item: string;
  readonly quantity?: Amount;
  readonly memo?: string;
}

/** The whole name of an item: a bare name is the wallet's own. */
export function itemOf(issuer: string, name: string): string {
  return name.includes('/') ? name : `${issuer}/${name}`;
}

/** Makes an offer of an item, or of a quantity of another mint. */
export function createAskIntent(network: Network, input: AskInput): AskIntent {
  const mint = mintOf(network, input.mint);
  const goods = input.quantity === undefined ? undefined : mintOf(network, input.item);
  return finish(network, input, {
    kind: 'ask',
    to: input.to === undefined ? undefined : parseKey(input.to),
    mint: mint.mint,
    amount: parseAmount(input.amount, mint),
    item: goods === undefined ? itemOf(input.from, input.item) : goods.mint,
    quantity: goods === undefined ? undefined : parseAmount(input.quantity!, goods),
    memo: input.memo,
  });
}

/** What a purchase needs: the ask's id, mint and price. */
export interface BuyInput extends IntentFrame {
  readonly signer?: string;
  readonly ask: string;
  readonly mint: string;
  readonly amount: Amount;
}

/** Makes a purchase of an ask, whole; the fee is filled in. */
export function createBuyIntent(network: Network, input: BuyInput): BuyIntent {
  const mint = mintOf(network, input.mint);
  const amount = parseAmount(input.amount, mint);
  return finish(network, input, {
    kind: 'buy',
    signer: signerField(input.from, input.signer),
    ask: parseIntentId(input.ask),
    mint: mint.mint,
    amount,
    fee: feeField(network, amount),
  });
}

/** What a withdrawal of an intent needs: its nonce, and the key that signed it. */
export interface CancelInput extends IntentFrame {
  readonly signer?: string;
}

/** Makes an intent that withdraws the one of the same nonce and signing key. */
export function createCancelIntent(network: Network, input: CancelInput): CancelIntent {
  return finish(network, input, { kind: 'cancel', signer: signerField(input.from, input.signer) });
}

/** What a session needs. */
export interface SessionInput extends IntentFrame {
  /** The session key. */
  readonly key: string;
  readonly mint: string;
  /** What the key may spend in all, fees included. */
  readonly maxVolume: Amount;
  readonly actions: readonly Action[];
}

/** Makes a session: a key that may spend up to a volume of a mint, and can never withdraw. */
export function createSessionIntent(network: Network, input: SessionInput): SessionIntent {
  const term = standingFields.find((name) => (input as Partial<BudgetInput>)[name] !== undefined);
  if (term !== undefined) {
    throw malformed(term, 'is a term of a standing session, and this one would not have it; use setBudget');
  }

  const mint = mintOf(network, input.mint);
  return finish(network, input, {
    kind: 'session',
    to: parseKey(input.key),
    mint: mint.mint,
    maxVolume: parseAmount(input.maxVolume, mint),
    actions: [...new Set(input.actions)].sort(),
  });
}

/** What a standing session needs. `maxVolume` is the limit of each period, and `lifetime` bounds only the use of the signature. */
export interface BudgetInput extends SessionInput {
  /** 1 to 8 wallets, or `'anyone'`. */
  readonly payees: readonly string[] | 'anyone';
  /** Without it, the limit is a total. */
  readonly period?: Period | undefined;
  /** Unix seconds, at most 366 days after `created`. */
  readonly ends: bigint;
  /** The nonce of the standing session that this one replaces. */
  readonly replaces?: bigint | undefined;
}

/** Makes a standing session: a key that may spend up to a limit in each period. It can always cancel. */
export function createBudgetIntent(network: Network, input: BudgetInput): SessionIntent {
  const { payees, period, ends, replaces } = input;
  if (payees !== 'anyone' && !Array.isArray(payees)) {
    throw malformed('payees', "must be a list of 1 to 8 wallets, or 'anyone'");
  }
  if (ends === undefined) {
    throw malformed('ends', 'is missing; a standing session must have it');
  }

  const mint = mintOf(network, input.mint);
  return finish(network, input, {
    kind: 'session',
    to: parseKey(input.key),
    mint: mint.mint,
    maxVolume: parseAmount(input.maxVolume, mint),
    actions: [...new Set(input.actions)].filter((action) => action !== 'cancel').sort(),
    payees: payees === 'anyone' ? undefined : sortPayees(payees.map((payee: string) => parseKey(payee))),
    period,
    ends,
    replaces,
  });
}

/** What the end of a key's sessions needs. */
export interface RevokeInput extends IntentFrame {
  readonly key: string;
}

/** Makes an intent that ends all sessions of a key. */
export function createRevokeIntent(network: Network, input: RevokeInput): RevokeIntent {
  return finish(network, input, { kind: 'revoke', to: parseKey(input.key) });
}

/** What a new item needs. */
export interface IssueInput extends IntentFrame {
  /** The item's name in the wallet's own namespace. */
  readonly item: string;
  /** Its first owner; by default the wallet. */
  readonly to?: string;
}

/** Makes an intent that creates an item in the wallet's own namespace. */
export function createIssueIntent(network: Network, input: IssueInput): IssueIntent {
  return finish(network, input, { kind: 'issue', to: parseKey(input.to ?? input.from), item: itemOf(input.from, input.item) });
}
