// Turns errors into sentences for players. The client's own messages are for programmers.
import {
  PARADOX_ERROR__CLIENT__CLOCK_SKEW,
  PARADOX_ERROR__SIGNER__ALTERED_MESSAGE,
  PARADOX_ERROR__SIGNER__FEATURE_MISSING,
  PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT,
  PARADOX_ERROR__SIGNER__REFUSED,
  PARADOX_ERROR__SIGNER__WRONG_SIGNATURE,
  isParadoxError,
} from '@phantom-paradox/core';

const unsuitable = 'This wallet cannot sign for the game. Join with another.';
const uncertain = 'The network gave no clear answer. Check your balance before you try again.';

/** @type {Record<number, string>} */
const sentences = {
  [PARADOX_ERROR__CLIENT__CLOCK_SKEW]: "Your device's clock is wrong. Set it, and try again.",
  [PARADOX_ERROR__SIGNER__REFUSED]: 'Your wallet did not sign.',
  [PARADOX_ERROR__SIGNER__ALTERED_MESSAGE]: unsuitable,
  [PARADOX_ERROR__SIGNER__FEATURE_MISSING]: unsuitable,
  [PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT]: unsuitable,
  [PARADOX_ERROR__SIGNER__WRONG_SIGNATURE]: unsuitable,
};

// An intent's id, or a code such as ask_taken.
const technical = /\bbaf[a-z2-7]{50}|[a-z]_[a-z]/;

/** @param {unknown} error */
export function sentenceFor(error) {
  const { name, message } = /** @type {Error} */ (error);
  if (name === 'TimeoutError' || name === 'AbortError') return uncertain;
  if (!isParadoxError(error)) return message;

  const { detail } = /** @type {{ detail?: string }} */ (error.context);
  const isPlain = detail && !technical.test(detail);
  return sentences[error.code] ?? (isPlain ? `There is a problem: ${detail}.` : uncertain);
}
