// Lots and bids as links, and the intents that they stand for (docs/spec/bids.md).
import {
  PARADOX_ERROR__CLIENT__BID, ParadoxError, createAskIntent, createBuyIntent, feeAt, formatAmount, formatDecimal, formatRoyalty,
  intentId, intentText, maxRoyalty, messageToSign, mintOf, parseKey, parseSignature, ratesOf, signatureBytes, splitItem,
  textId, verifyIntentSignature, withFee,
} from '@phantom-paradox/core';
import type { AskIntent, BuyIntent, IntentId, Key, Network, SignedIntent } from '@phantom-paradox/core';

/** The terms of a sale. Amounts are base units, and times are Unix seconds. */
export interface Terms {
  readonly seller: Key;
  readonly item: string;
  readonly mint: Key;
  /** A price is `least` plus a whole number of steps. */
  readonly least: bigint;
  readonly step: bigint;
  /** The rate of the royalty that is due for this sale, in hundredths of a percent. It is absent if none is due. */
  readonly royalty?: bigint;
  readonly opened: bigint;
  /** The seller can accept a bid from `ends` until `expires`. */
  readonly ends: bigint;
  readonly expires: bigint;
  /** The seller's nonce of the first try. Each further try has the next. */
  readonly nonce: bigint;
  /** How many bids the seller can submit, one after the other. A bid takes one signature for each. */
  readonly tries: number;
}

/** An owner's signed notice of an auction. */
export interface Lot extends Terms {
  readonly link: string;
  readonly id: string;
}

/** What a bidder adds to the terms. */
export interface Offer {
  readonly bidder: Key;
  /** The bidder, or a session key of it. */
  readonly signer: Key;
  readonly amount: bigint;
  /** When it was signed, by the bidder's word. */
  readonly placed: bigint;
  /** The signer's nonce. */
  readonly nonce: bigint;
}

/** A signed offer to buy an item. */
export interface Bid extends Offer, Pick<Terms, 'seller' | 'item' | 'mint' | 'expires'> {
  readonly link: string;
  /** The id of its first buy. */
  readonly id: IntentId;
  /** A direct bid has no lot. */
  readonly lot: Lot | undefined;
  readonly terms: Terms;
  /** One buy for each try. */
  readonly buys: readonly SignedIntent<BuyIntent>[];
}

/** A lot or a bid, or its link. Only the link is read. */
export type Linked = string | { readonly link: string };

/** How the memo of a bid's ask begins. */
export const memoPrefix = 'paradox bid ';

const maxTries = 8;
const maxLinkLength = 4096;
const maxInteger = 2n ** 63n - 1n;
// The end of the year 9999, so that every time can be shown as a date.
const maxTime = 253_402_300_799n;

const termNames = [
  'seller', 'item', 'mint', 'least', 'step', 'royalty', 'opened', 'ends', 'expires', 'nonce', 'tries',
] as const;

const namesIn = (terms: Terms): (keyof Terms)[] => termNames.filter((name) => terms[name] !== undefined);

/** Returns the error of a lot or a bid. */
export const bidError = (detail: string): Error => new ParadoxError(PARADOX_ERROR__CLIENT__BID, { detail });

/** Throws the error of a lot or a bid unless a condition holds. */
export function demand(holds: boolean, detail: string): asserts holds {
  if (!holds) {
    throw bidError(detail);
  }
}

/** Returns the link of an argument. */
export const linkOf = (given: Linked): string => String(typeof given === 'string' ? given : given?.link).trim();

/** Returns the text that the seller signs. */
export function lotText(network: Network, terms: Terms): string {
  const mint = mintOf(network, terms.mint);
  const amounts = { least: formatAmount(terms.least, mint), step: formatAmount(terms.step, mint) };
  const shown = { ...terms, ...amounts, royalty: formatRoyalty(terms.royalty ?? 0n) };
  return ['Paradox lot v1', `network: ${network.name} ${network.hash}`, ...namesIn(terms).map((name) => `${name}: ${shown[name]}`)].join('\n');
}

const termsId = (network: Network, terms: Terms): string => textId(new TextEncoder().encode(lotText(network, terms)));

/** Throws unless the terms are valid. */
export function checkTerms({ maxAge }: Network, t: Terms): void {
  demand(splitItem(t.item) !== undefined, 'the item must be ISSUER/NAME');
  if (t.royalty !== undefined) {
    demand(t.royalty >= 1n && t.royalty <= maxRoyalty, `royalty must be 1 to ${maxRoyalty} hundredths of a percent`);
    demand(splitItem(t.item)!.issuer !== t.seller, 'no royalty is due if the issuer sells');
  }
  demand(Number.isInteger(t.tries) && t.tries >= 1 && t.tries <= maxTries, `tries must be 1 to ${maxTries}`);
  demand(t.nonce + BigInt(t.tries) <= maxInteger, 'the nonce is too large');
  demand(t.opened <= t.ends && t.ends < t.expires && t.expires <= maxTime, 'the times are out of order');
  demand(t.expires - t.ends <= maxAge.default, `a bid can last at most ${maxAge.default} seconds on this network`);
  demand(t.expires - t.opened <= maxAge.ask, `a lot and its closing can last at most ${maxAge.ask} seconds on this network`);
}

/** Throws unless an offer fits the terms. */
export function checkOffer(network: Network, t: Terms, offer: Omit<Offer, 'nonce'>): void {
  const { decimals, symbol } = mintOf(network, t.mint);
  const prices = `${formatDecimal(t.least, decimals)} ${symbol}, or more in steps of ${formatDecimal(t.step, decimals)}`;
  demand(offer.amount >= t.least && (offer.amount - t.least) % t.step === 0n, `the price must be ${prices}`);
  demand(offer.bidder !== t.seller, 'a wallet cannot bid on its own item');
  demand(offer.placed <= t.ends, 'the lot has ended');
}

/** Builds the ask that accepts an offer in a try, from 0. */
export function askOf(network: Network, t: Terms, { bidder, amount, placed }: Offer, attempt: number): AskIntent {
  return createAskIntent(network, {
    from: t.seller, to: bidder, item: t.item, mint: t.mint, amount, nonce: t.nonce + BigInt(attempt),
    royalty: t.royalty,
    created: t.opened, lifetime: Number(t.expires - t.opened), memo: `${memoPrefix}${placed} ${termsId(network, t).slice(-32)}`,
  });
}

/** Builds the buy of that ask. */
export function buyOf(network: Network, t: Terms, offer: Offer, attempt: number): BuyIntent {
  return createBuyIntent(network, {
    from: offer.bidder, signer: offer.signer, ask: intentId(network, askOf(network, t, offer, attempt)), mint: t.mint,
    amount: offer.amount, nonce: offer.nonce, created: t.ends, lifetime: Number(t.expires - t.ends),
  });
}

/** Returns the data of a lot's link. The terms of a direct bid have an empty signature. */
export function lotData(network: Network, terms: Terms, sig: string): string {
  return `network=${network.hash}&${namesIn(terms).map((name) => `${name}=${terms[name]}`).join('&')}&sig=${sig}`;
}

/** Returns what a bid's link has after the data of its lot. */
export function offerData(o: Offer, sigs: readonly string[]): string {
  return `&bidder=${o.bidder}&signer=${o.signer}&amount=${o.amount}&placed=${o.placed}&bid_nonce=${o.nonce}&buys=${sigs.join('.')}`;
}

/** The parts of a link. */
export class Link {
  readonly page: string;
  readonly data: string;
  private readonly values: URLSearchParams;

  constructor(link: string, kind: string) {
    this.page = link.slice(0, link.indexOf('#') + 1);
    demand(link.length <= maxLinkLength && link.startsWith(`${kind}:`, this.page.length), `it is not the link of a ${kind}`);
    this.data = link.slice(this.page.length + kind.length + 1);
    this.values = new URLSearchParams(this.data);
  }

  text(name: string): string {
    const value = this.values.get(name);
    demand(value !== null, `the link was cut short or changed on its way, and has no ${name}`);
    return value;
  }

  integer(name: string): bigint {
    const text = this.text(name);
    demand(/^[1-9]\d{0,18}$/.test(text) && BigInt(text) <= maxInteger, `${name} must be 1 to 2^63-1`);
    return BigInt(text);
  }

  terms(network: Network): Terms {
    this.text('sig'); // It follows the terms, so a link that ends within them is not judged by what is left.
    demand(this.text('network') === network.hash, 'the link is for another network');
    const terms = {
      seller: parseKey(this.text('seller')), item: this.text('item'), mint: parseKey(this.text('mint')),
      least: this.integer('least'), step: this.integer('step'), opened: this.integer('opened'), ends: this.integer('ends'),
      expires: this.integer('expires'), nonce: this.integer('nonce'), tries: Number(this.integer('tries')),
      ...(this.values.has('royalty') && { royalty: this.integer('royalty') }),
    };
    checkTerms(network, terms);
    return terms;
  }
}

/** Verifies a signature by the rule for intents, and returns it with the form in which it holds, if it does. */
function verified(key: Key, text: string, signature: string): Pick<SignedIntent, 'sig' | 'form'> | undefined {
  const sig = parseSignature(signature);
  const holds = (form?: 'offchain'): boolean =>
    verifyIntentSignature(key, messageToSign(key, new TextEncoder().encode(text), form), signatureBytes(sig));
  if (holds()) {
    return { sig };
  }
  return holds('offchain') ? { sig, form: 'offchain' } : undefined;
}

/** Returns a buy with the fee that its signature is for. A link does not carry the fee, so each rate of the file is tried. */
function signedBuy(network: Network, buy: BuyIntent, signer: Key, signature: string): SignedIntent<BuyIntent> {
  for (const fee of new Set(ratesOf(network).map(({ bps }) => feeAt(bps, buy.amount)).reverse())) {
    const tried = withFee(buy, fee);
    const signed = verified(signer, intentText(network, tried), signature);
    if (signed !== undefined) {
      return { ...tried, ...signed };
    }
  }
  throw bidError(`${signer} has not signed what the link says; if the network has changed its fee, run \`paradox network update\``);
}

/** Gives all faults of a link one error number. */
function reading<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof ParadoxError && error.code !== PARADOX_ERROR__CLIENT__BID ? bidError(`the link is damaged: ${error.message}`) : error;
  }
}

/** Reads a lot, and verifies its signature. */
export function readLot(network: Network, given: Linked): Lot {
  return reading(() => {
    const link = linkOf(given);
    const parts = new Link(link, 'lot');
    const terms = parts.terms(network);
    const sig = verified(terms.seller, lotText(network, terms), parts.text('sig'))?.sig;
    demand(sig !== undefined, `${terms.seller} has not signed what the link says`);
    demand(terms.opened < terms.ends, 'a lot must end after it opens');
    demand(parts.data === lotData(network, terms, sig), 'the link was altered');
    return { ...terms, link, id: termsId(network, terms) };
  });
}

/** Reads a bid, and verifies all of its signatures. */
export function readBid(network: Network, given: Linked): Bid {
  return reading(() => {
    const link = linkOf(given);
    const parts = new Link(link, 'bid');
    const terms = parts.terms(network);
    const head = lotData(network, terms, parts.text('sig'));
    const lot = parts.text('sig') === '' ? undefined : readLot(network, `${parts.page}lot:${head}`);

    const offer = {
      bidder: parseKey(parts.text('bidder')), signer: parseKey(parts.text('signer')),
      amount: parts.integer('amount'), placed: parts.integer('placed'), nonce: parts.integer('bid_nonce'),
    };
    checkOffer(network, terms, offer);
    demand(lot !== undefined || (terms.opened === terms.ends && terms.tries === 1), 'the lot is not signed');

    const sigs = parts.text('buys').split('.');
    demand(sigs.length === terms.tries, 'the link was cut short or changed on its way, and needs one signature for each try');
    const buys = sigs.map((sig, attempt) => signedBuy(network, buyOf(network, terms, offer, attempt), offer.signer, sig));
    demand(parts.data === head + offerData(offer, buys.map((b) => b.sig)), 'the link was altered');

    const { seller, item, mint, expires } = terms;
    return { ...offer, seller, item, mint, expires, link, id: intentId(network, buys[0]!), lot, terms, buys };
  });
}
