import { PARADOX_ERROR__SIGNER__NOT_SPONSORED, ParadoxError, parseKey, verifySignature } from '@phantom-paradox/core';

import { abortable, anySignal } from './signals.js';

/** A sponsor, which pays the fee and the rent of a wallet's transactions with the vault. A keypair's signer is one. */
export interface FeePayer {
  readonly address: string;
  /** Returns the transaction, which the wallet has signed, with the sponsor's signature. It throws to refuse. */
  signTransaction?(transaction: Uint8Array): Promise<Uint8Array>;
}

// A sponsored transaction begins with the count of its signatures, that of the sponsor, and that of the wallet.
const [sponsorAt, walletAt, messageAt] = [1, 65, 129];

/**
 * Asks a sponsor for its signature, for at most so many milliseconds. Nothing else is taken from its answer, so it
 * cannot change the transaction.
 */
export async function cosign(feePayer: FeePayer, signed: Uint8Array, wait: number, signal?: AbortSignal): Promise<Uint8Array> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(new Error(`it did not answer within ${wait} ms`)), wait);
  try {
    const answer = await abortable(feePayer.signTransaction!(Uint8Array.from(signed)), anySignal(signal, late.signal));
    const cosigned = Uint8Array.from(signed);
    cosigned.set(answer.subarray(sponsorAt, walletAt), sponsorAt);
    if (!verifySignature(parseKey(feePayer.address), cosigned.subarray(messageAt), cosigned.subarray(sponsorAt, walletAt))) {
      throw new Error('its signature does not hold over what the wallet signed');
    }
    return cosigned;
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    throw new ParadoxError(PARADOX_ERROR__SIGNER__NOT_SPONSORED, { sponsor: feePayer.address, detail }, { cause });
  } finally {
    clearTimeout(timer);
  }
}
