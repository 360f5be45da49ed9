// The bill of `upto`, and the final payment that takes the place of a ceiling (docs/spec/x402.md).
import {
  feeAt, fittingRates, intentTextBytes, parseSignature, scaleShares, textId, totalOf, withFee,
} from '@phantom-paradox/core';
import type { IntentId, Network, PayIntent } from '@phantom-paradox/core';

import type { verifyNatively } from './signature.js';
import { PaymentError, isSignedOver, memoOf } from './wire.js';
import type { Payment } from './wire.js';

interface Ceiling {
  readonly id: IntentId;
  readonly intent: PayIntent;
}

/** A Bill asks for less than the ceiling `id`. `due` is in base units. */
export class Bill extends PaymentError {
  constructor(id: IntentId, readonly due: string) {
    super('payment_due', `the price is ${due} base units; send the request again with the final payment`, id);
  }
}

/** Reports whether a value is a number of base units in its only spelling. */
export const isBaseUnits = (value: unknown): value is string => typeof value === 'string' && /^(0|[1-9]\d{0,19})$/.test(value);

/** Returns the memo of a ceiling's final payment. No realm is `bill`, so that payment can buy nothing else. */
export const finalMemoOf = (ceiling: IntentId): string => memoOf('bill', ceiling);

/**
 * Returns the final payments that a bill can have. Each has the ceiling's nonce, so the network takes at most one. The fee has the ceiling's
 * rate, and several rates can give one fee. A payer signs the first, whose rate a seller with an older file knows too.
 */
export function finalsOf(network: Network, ceiling: Ceiling, due: string): PayIntent[] {
  return finalsAt(fittingRates(network, ceiling.intent).map(({ bps }) => bps), network, ceiling, due);
}

/**
 * Returns the lowest and the highest rate that give a ceiling's fee. Those between give no further fee for a lower price, so a seller
 * reads a final payment without knowing the network's rates.
 */
function ratesGiving(ceiling: PayIntent): bigint[] {
  const { fee = 0n } = ceiling;
  const most = totalOf(ceiling);
  return [(fee * 10_000n + most - 1n) / most, ((fee + 1n) * 10_000n - 1n) / most];
}

function finalsAt(rates: readonly bigint[], network: Network, ceiling: Ceiling, due: string): PayIntent[] {
  const price = BigInt(due);
  const { kind, from, signer, to, mint, nonce, created, expires } = ceiling.intent;
  const final = { kind, network: network.hash, from, ...(signer && { signer }), to, mint, nonce, created, expires, memo: finalMemoOf(ceiling.id) };
  const fees = new Set(rates.map((bps) => feeAt(bps, price)));
  return [...fees].map((fee) => withFee({ ...final, ...divideAs(ceiling.intent, price) }, fee));
}

/** Divides a lower price in the proportions of a ceiling. Shares round down, and the payee gets the rest. */
function divideAs(ceiling: PayIntent, price: bigint): Pick<PayIntent, 'amount' | 'shares'> {
  const scaled = scaleShares(ceiling.shares ?? [], totalOf(ceiling), price);
  const shares = (ceiling.shares ?? []).map(({ to }) => ({ to, amount: scaled[to]! })).filter((s) => s.amount > 0n);
  const amount = shares.reduce((rest, share) => rest - share.amount, price);
  return shares.length === 0 ? { amount } : { amount, shares };
}

/** Returns the signed final payment that has come with a ceiling, or throws the bill. */
export function readFinal(network: Network, ceiling: Payment, due: string, verify?: typeof verifyNatively): Payment {
  const { form } = ceiling.intent;
  const sig = signatureIn(ceiling.final);
  for (const final of sig === undefined ? [] : finalsAt(ratesGiving(ceiling.intent), network, ceiling, due)) {
    const intent = { ...final, sig: sig!, ...(form && { form }) };
    const text = intentTextBytes(network, intent);
    if (isSignedOver(intent, text, verify)) {
      return { id: textId(text), intent };
    }
  }
  throw new Bill(ceiling.id, due);
}

// The length of 64 bytes in base58. Decoding takes quadratic time, so a longer text is not read.
const maxSignatureLength = 88;

function signatureIn(value: unknown): ReturnType<typeof parseSignature> | undefined {
  try {
    return typeof value === 'string' && value.length <= maxSignatureLength ? parseSignature(value) : undefined;
  } catch {
    return undefined;
  }
}
