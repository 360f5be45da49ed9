declare const brand: unique symbol;
type Branded<T, B extends string> = T & { readonly [brand]: B };

/** A public key or address on Solana: base58 of 32 bytes. A wallet, a session key, a mint. */
export type Key = Branded<string, 'key'>;
/** A digest as networks are named: base58 of 32 bytes. */
export type Hash = Branded<string, 'hash'>;
/** The id of an intent: the text of the CIDv1 (raw, sha2-256) of its text, `bafkrei…`. */
export type IntentId = Branded<string, 'id'>;
/** An Ed25519 signature: base58 of 64 bytes. */
export type Signature = Branded<string, 'signature'>;

/** What a session may do. */
export type Action = 'buy' | 'cancel' | 'pay';

/** How often the limit of a standing session renews. */
export type Period = 'minute' | 'hour' | 'day' | 'week' | 'month';

/** The kinds of intents. */
export type IntentKind = 'pay' | 'ask' | 'buy' | 'cancel' | 'session' | 'revoke' | 'issue';

/** The stable codes with which an intent is refused, or which tell what became of it. Generated from node/api/codes.yaml; docs/api.md explains each. */
export type RefusalCode =
  | 'bad_encoding'
  | 'bad_signature'
  | 'wrong_network'
  | 'expired'
  | 'not_yet_valid'
  | 'too_long_lived'
  | 'nonce_used'
  | 'nonce_out_of_window'
  | 'equivocation'
  | 'no_entry'
  | 'unknown_session'
  | 'session_expired'
  | 'session_volume'
  | 'over_budget'
  | 'action_not_allowed'
  | 'too_many_sessions'
  | 'session_exists'
  | 'self_trade'
  | 'bad_amount'
  | 'bad_fee'
  | 'fee_raised'
  | 'unknown_mint'
  | 'unknown_ask'
  | 'ask_taken'
  | 'ask_mismatch'
  | 'unknown_item'
  | 'item_exists'
  | 'not_the_owner'
  | 'rate_limited'
  | 'pool_full'
  | 'too_large'
  | 'uncovered'
  | 'deferred'
  | 'cancelled'
  | 'undone'
  | 'pruned';

/** What every intent has. `created` and `expires` are unix seconds. */
export interface IntentBase {
  readonly network: Hash;
  /** The wallet whose funds or items move. */
  readonly from: Key;
  /** 1 to 2^63−1, unique for the wallet and the signing key. */
  readonly nonce: bigint;
  readonly created: bigint;
  readonly expires: bigint;
}

/** A further payee of a payment or a sale, and the base units that it receives. */
export interface Share {
  readonly to: Key;
  readonly amount: bigint;
}

/** A payment. Amounts are base units of `mint`; the fee is paid on top. */
export interface PayIntent extends IntentBase {
  readonly kind: 'pay';
  /** The session key that signs; left out where `from` signs. */
  readonly signer?: Key;
  readonly to: Key;
  readonly mint: Key;
  /** What `to` receives. */
  readonly amount: bigint;
  /** They come on top of `amount`, and are sorted by their keys as bytes. */
  readonly shares?: readonly Share[];
  readonly fee?: bigint;
  readonly memo?: string;
}

/** An offer of an item, or of a quantity of another mint, for a whole price. `to` is the only allowed buyer. */
export interface AskIntent extends IntentBase {
  readonly kind: 'ask';
  readonly to?: Key;
  readonly mint: Key;
  readonly amount: bigint;
  /** They come out of the price, and are sorted by their keys as bytes. That of the item's issuer is its royalty. */
  readonly shares?: readonly Share[];
  readonly item: string;
  readonly quantity?: bigint;
  readonly memo?: string;
}

/** The purchase of an ask, whole. Mint and amount equal the ask's. */
export interface BuyIntent extends IntentBase {
  readonly kind: 'buy';
  readonly signer?: Key;
  readonly mint: Key;
  readonly amount: bigint;
  readonly fee?: bigint;
  readonly ask: IntentId;
}

/** Withdraws the intent of its nonce. */
export interface CancelIntent extends IntentBase {
  readonly kind: 'cancel';
  readonly signer?: Key;
}

/** Lets the key `to` spend up to `maxVolume` of `mint`, fees included. With `ends`, it is a standing session. */
export interface SessionIntent extends IntentBase {
  readonly kind: 'session';
  readonly to: Key;
  readonly mint: Key;
  readonly maxVolume: bigint;
  /** Sorted, each once. */
  readonly actions: readonly Action[];
  /** The end of a standing session, in unix seconds. Its `expires` bounds only the use of its signature. */
  readonly ends?: bigint;
  /** Without it, `maxVolume` is a total. */
  readonly period?: Period;
  /** Sorted as bytes. Without them, the key can pay anyone. */
  readonly payees?: readonly Key[];
  /** The nonce of the standing session that this one replaces. */
  readonly replaces?: bigint;
}

/** Ends all sessions of the key `to`. */
export interface RevokeIntent extends IntentBase {
  readonly kind: 'revoke';
  readonly to: Key;
}

/** Makes an item in the wallet's own namespace; `to` is its first owner. */
export interface IssueIntent extends IntentBase {
  readonly kind: 'issue';
  readonly to: Key;
  readonly item: string;
  /** What the issuer receives of each resale, in hundredths of a percent. */
  readonly royalty?: bigint;
}

/** One wish of a wallet. */
export type Intent = PayIntent | AskIntent | BuyIntent | CancelIntent | SessionIntent | RevokeIntent | IssueIntent;

/**
 * What a signature covers where that is not the text as it is: `offchain` is Solana's off-chain message around the text, which
 * hardware wallets can sign. The id of an intent is the same in every form.
 */
export type SignatureForm = 'offchain';

/** An intent with its signature: what travels. Without a form, the signature is over the text. */
export type SignedIntent<I extends Intent = Intent> = I & { readonly sig: Signature; readonly form?: SignatureForm };

/** A mint of the network file. */
export interface Mint {
  readonly mint: Key;
  readonly symbol: string;
  readonly decimals: number;
  /** It is a mint of Token-2022, not of the classic Token program. */
  readonly token2022?: true;
  /** Its extensions that the founders accepted knowingly. */
  readonly accepts?: readonly string[];
}

/** A rate of the fee, in basis points. It is valid for intents that expire no later than `ends`, in unix seconds. */
export interface FeeRate {
  readonly bps: bigint;
  readonly ends?: bigint;
}

/** What intents need of the network file. */
export interface Network {
  readonly name: string;
  readonly hash: Hash;
  readonly mints: readonly Mint[];
  /** The current rate of the fee. */
  readonly feeBps: bigint;
  /** All rates from the founders' to the current one. Absent where no amendment has changed the fee. */
  readonly rates?: readonly FeeRate[];
  /** The longest life of an intent, in seconds. */
  readonly maxAge: { readonly default: bigint; readonly ask: bigint; readonly session: bigint };
  /** The default life of a payment in seconds, on a network with a window. Otherwise it is half an hour. */
  readonly lifetime?: number;
}

/** A member of a committee. */
export interface Member {
  readonly name: string;
  readonly key: Key;
  /** The compressed P-256 point of its VRF key, lower-case hexadecimal. */
  readonly vrf: string;
  readonly weight: number;
}
