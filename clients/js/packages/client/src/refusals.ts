import { PARADOX_ERROR__CLIENT__REFUSED, formatDecimal, isParadoxError } from '@phantom-paradox/core';

/**
 * The rent of an entry in the vault, in lamports: usually that of its 108 bytes, and at most that of a new page with it
 * (docs/spec/vault.md). The wallet that opens the entry pays it, and gets that of the 108 bytes back when the entry is closed.
 */
export const entryRent = { usual: 751_680n, most: 1_976_640n } as const;

/** How a network gets shares and royalties. */
export const amendAdvice = 'Its members can adopt them with `paradox network amend --network-version 5`, ' +
  'and a testnet with `paradox testnet amend --network-version 5`';

const sol = (lamports: bigint): string => `${formatDecimal(lamports, 9)} SOL`;

/**
 * A sentence for a person where a payment was refused because a wallet has no entry in the vault, or is closing it: who can change that, and what it costs.
 * Undefined for any other error.
 */
export function describeMissingEntry(error: unknown): string | undefined {
  if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) || error.context.code !== 'no_entry') {
    return undefined;
  }
  if (error.context.field === 'shares') {
    const cause = error.context.closing ? 'is closing its entry' : 'has no entry';
    return `A wallet that receives a share cannot be paid in this token: it ${cause} for it in the vault. ` +
      'Ask whoever set the shares to open an entry for that wallet: paradox wallet open.';
  }
  if (error.context.closing) {
    return error.context.field === 'to'
      ? 'The payee cannot be paid in this token now: it is closing its entry for it in the vault. Ask the payee to keep the entry, or to open another one once this one is closed.'
      : 'The wallet cannot pay in this token now: it is closing its entry for it in the vault. Keep the entry, or deposit again once it is closed.';
  }
  const rent = `It costs ${sol(entryRent.usual)} of rent, at most ${sol(entryRent.most)}.`;
  return error.context.field === 'to'
    ? `The payee cannot be paid in this token yet: it has no entry for it in the vault. Ask the payee to deposit: the first deposit opens the entry. Or open it for the payee: paradox wallet open. ${rent} What is paid stays in the vault, so an exchange does not get it.`
    : `The wallet cannot pay in this token yet: it has no entry for it in the vault. Deposit first, which opens the entry. ${rent}`;
}
