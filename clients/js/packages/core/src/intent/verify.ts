import { signatureBytes } from '../bytes.js';
import { verifyIntentSignature } from '../signature.js';
import type { Intent, IntentId, Key, Network, SignedIntent } from '../types.js';
import { checkIntentAtAnyRate } from './check.js';
import { refused } from './fields.js';
import { messageToSign } from './form.js';
import { intentTextBytes, textId } from './text.js';

/** The key whose signature an intent needs: the session's, or the wallet's own. */
export function signingKey(intent: Intent): Key {
  return ('signer' in intent ? intent.signer : undefined) ?? intent.from;
}

/**
 * Checks everything about a signed intent that needs no state: form, network, amounts, and the signature over the text.
 * It does not check the rate of the fee, since a receipt decides.
 * The result is the intent's id. Throws PARADOX_ERROR__INTENT__INVALID with the stable code.
 */
export function verifyIntent(network: Network, signed: SignedIntent): IntentId {
  checkIntentAtAnyRate(network, signed);
  const text = intentTextBytes(network, signed);
  const key = signingKey(signed);
  if (!verifyIntentSignature(key, messageToSign(key, text, signed.form), signatureBytes(signed.sig))) {
    throw refused('bad_signature', 'sig', `is not ${key}'s over the ${signed.form === 'offchain' ? 'off-chain message (v 3) that holds the ' : ''}text of this intent`);
  }
  return textId(text);
}
