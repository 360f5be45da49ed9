// The error of a store that is busy or has failed.
import { PARADOX_ERROR__CLIENT__UNCERTAIN, ParadoxError } from '@phantom-paradox/core';

/** Returns the error of a call that cannot tell what its store has. */
export function unavailableError(reason: string, cause?: unknown): Error {
  const context = { id: '', reference: '', attempts: [{ node: '', reason }] };
  const error = new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, context, { cause });
  error.message = `${reason}; repeat the same call, and pay in no other way (Paradox error ${error.code})`;
  return error;
}
