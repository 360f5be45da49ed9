// The shapes are MessagePartialSigner and TransactionPartialSigner of @solana/signers 8.4.0.
import { parseKey } from './bytes.js';
import { PARADOX_ERROR__SIGNER__FEATURE_MISSING, PARADOX_ERROR__SIGNER__REFUSED } from './codes.js';
import { ParadoxError } from './errors.js';
import { addSignature } from './signer.js';
import type { SignRequest, Signer } from './signer.js';
import type { Transaction } from './transaction.js';

/** The signatures of each message or transaction, by address. */
type Signatures = readonly Readonly<Record<string, Uint8Array>>[];

/** A signer of `@solana/kit`. Its arguments have branded types, which cannot be named without that package. */
export interface KitSigner {
  readonly address: string;
  signMessages?(messages: readonly object[], config?: object): Promise<Signatures>;
  signTransactions?(transactions: readonly object[], config?: object): Promise<Signatures>;
}

/** Adapts a signer of `@solana/kit`. It pays by `signMessages`, and deposits and withdraws by `signTransactions`. */
export function createKitSigner(signer: KitSigner): Signer {
  const address = parseKey(signer.address);

  const ask = async (feature: 'signMessages' | 'signTransactions', input: object, abortSignal?: AbortSignal) => {
    if (signer[feature] === undefined) {
      throw new ParadoxError(PARADOX_ERROR__SIGNER__FEATURE_MISSING, { wallet: address, feature });
    }

    const signature = (await signer[feature]([input], abortSignal && { abortSignal }))[0]?.[address];
    if (!signature) {
      throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: address });
    }
    return signature;
  };

  // A remote signer encodes the whole transaction, so it needs every signer's slot, in order.
  const signParsed = ({ message, signers, signatures }: Transaction): Promise<Uint8Array> => {
    const slots = signers.map((key, k) => [key, signatures[k]?.some((b) => b !== 0) ? signatures[k] : null]);
    return ask('signTransactions', { messageBytes: message.slice(), signatures: Object.fromEntries(slots) });
  };

  return Object.freeze({
    address,
    sign: ({ message, signal }: SignRequest) => ask('signMessages', { content: message, signatures: {} }, signal),
    signTransaction: (transaction: Uint8Array) => addSignature(transaction, address, signParsed),
  });
}
