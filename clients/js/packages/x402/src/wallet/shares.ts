// Keeps a seller from directing a part of its price to a wallet that the owner has not approved.
import { networkOf } from '@phantom-paradox/core';
import type { Key } from '@phantom-paradox/core';
import type { PaymentRequirements } from '@x402/core/types';

import { withMainPayee } from '../payees.js';
import { sharesIn } from '../splits.js';
import type { Account } from './account.js';
import type { Config, Listing } from './config.js';
import { Refusal } from './seller.js';
import { noSession } from './texts.js';

// How long the nodes may take to list the budget's payees, in milliseconds.
const nodeTimeout = 15_000;

/** Throws unless the owner has named the wallet of each share: in the budget, or else with `--share-payee`. */
export async function checkShares(
  offer: PaymentRequirements, { name }: Listing, config: Config, account: Account,
): Promise<void> {
  const wallets = sharesIn(networkOf(config.network), withMainPayee(offer)).map(({ to }) => to);
  if (wallets.length === 0) {
    return;
  }

  const session = await account.session(AbortSignal.timeout(nodeTimeout));
  if (session === undefined) {
    throw new Refusal(noSession);
  }

  const ofBudget: readonly Key[] = session.standing?.payees ?? [];
  const approved = ofBudget.length > 0 ? ofBudget : config.sharePayees;
  const missing = wallets.filter((wallet) => !approved.includes(wallet)).join(' and ');
  if (missing !== '') {
    const advice = ofBudget.length > 0
      ? "which the budget does not have among its payees. The wallet's owner can add payees to the budget."
      : "which the wallet's owner has not listed. The owner can list payees with --share-payee.";
    throw new Refusal(`${name} shares its price with ${missing}, ${advice}`);
  }
}
