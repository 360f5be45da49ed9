import { parseIntentId, parseKey } from '../bytes.js';
import { PARADOX_ERROR__INTENT__INVALID_LIFETIME } from '../codes.js';
import { ParadoxError } from '../errors.js';
import type {
  Action, AskIntent, BuyIntent, CancelIntent, Intent, IntentKind, IssueIntent, Key, Network, PayIntent, Period, RevokeIntent,
  SessionIntent,
} from '../types.js';
import { mintOf, parseAmount } from './amounts.js';
import type { Amount } from './amounts.js';
import { checkIntent } from './check.js';
import { dividePrice, divideSale, parseRoyalty } from './divide.js';
import type { Royalty, Shares } from './divide.js';
import { feeOf } from './fee.js';
import { malformed, standingFields } from './fields.js';
import type { Fields } from './fields.js';
import { sortPayees } from './standing.js';
import { compact } from './text.js';

/** What every intent needs besides its wish. */
export interface IntentFrame {
  readonly from: string;
  readonly nonce: bigint;
  /** Unix seconds. */
  readonly created: bigint;
  /** Seconds. By default half an hour (longer with a window), a day for an ask, a week for a session, or the longest that the network allows. */
  readonly lifetime?: number;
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
  /** The whole price. The shares come out of it, and `to` receives the rest. */
  readonly amount: Amount;
  readonly shares?: Shares | undefined;
  readonly memo?: string;
}

/** Makes a payment; the fee is filled in. The `amount` of the result is what `to` receives. */
export function createPayIntent(network: Network, input: PayInput): PayIntent {
  const mint = mintOf(network, input.mint);
  const { price, rest, shares } = dividePrice(network, input);
  return finish(network, input, {
    kind: 'pay',
    signer: signerField(input.from, input.signer),
    to: parseKey(input.to),
    mint: mint.mint,
    amount: rest,
    shares: shares.length > 0 ? shares : undefined,
    fee: feeField(network, price),
    memo: input.memo,
  });
}

/** What an offer needs. */
export interface AskInput extends IntentFrame {
  /** The only allowed buyer. */
  readonly to?: string;
  readonly mint: string;
  /** The whole price. The shares and the royalty come out of it. */
  readonly amount: Amount;
  readonly shares?: Shares | undefined;
  /** The rate of the royalty that is due for this sale. A client's `ask` finds it by itself. */
  readonly royalty?: Royalty | undefined;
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
  const item = goods === undefined ? itemOf(input.from, input.item) : goods.mint;
  const { price, shares } = divideSale(network, { ...input, item });
  return finish(network, input, {
    kind: 'ask',
    to: input.to === undefined ? undefined : parseKey(input.to),
    mint: mint.mint,
    amount: price,
    shares: shares.length > 0 ? shares : undefined,
    item,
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
  /** What the wallet receives of each resale, such as `'5%'`. It is at most 25%, and can never be changed. */
  readonly royalty?: Royalty | undefined;
}

/** Makes an intent that creates an item in the wallet's own namespace. */
export function createIssueIntent(network: Network, input: IssueInput): IssueIntent {
  return finish(network, input, {
    kind: 'issue',
    to: parseKey(input.to ?? input.from),
    item: itemOf(input.from, input.item),
    royalty: parseRoyalty(input.royalty) || undefined,
  });
}
