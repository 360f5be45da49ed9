// Words a failed purchase for the agent, with what it or its owner can do about it.
import type { Session } from '@phantom-paradox/client';

import { PaymentError } from '../wire.js';
import { canPay, renewalOf, restOf } from './account.js';
import type { Account } from './account.js';
import type { Config, Listing } from './config.js';
import { Refusal } from './seller.js';
import { brief, dateOf, money, noSession } from './texts.js';

// How long a node may take to add the budget's terms to a reason, in milliseconds.
const nodeTimeout = 2000;

const spent = 'The budget is spent: what is left does not cover this call.';

const reasons = new Map([
  ['session_volume', `${spent} The wallet's owner can open a new one.`],
  ['over_budget', `${spent} wallet_budget shows when it renews.`],
  ['session_expired', "The budget has expired. The wallet's owner can open a new one."],
  ['unknown_session', noSession],
  ['action_not_allowed', "The budget does not allow this. The wallet's owner must open it with the actions pay and cancel, and with this seller as a payee."],
  ['insufficient_funds', "The wallet has too little money for this call. The wallet's owner can deposit more."],
  ['no_entry', "The wallet has no money in this currency. The wallet's owner can deposit some."],
]);

/** Returns the code of an error that the budget has caused, also during a call. */
function budgetCodeOf(error: unknown): string | undefined {
  return error instanceof PaymentError ? (reasons.has(error.code) ? error.code : budgetCodeOf(error.cause)) : undefined;
}

export async function explainFailure(error: unknown, { name, payee }: Listing, config: Config, account: Account): Promise<string> {
  if (error instanceof Refusal) {
    return error.message;
  }
  if (error instanceof PaymentError && error.code === 'paid_without_answer') {
    return `${name} has not delivered an answer.`;
  }

  const code = budgetCodeOf(error);
  if (code === undefined) {
    return `The call to ${name} has failed: ${brief(error)}.`;
  }

  const needsTerms = code === 'over_budget' || code === 'action_not_allowed';
  const session = needsTerms ? await account.session(AbortSignal.timeout(nodeTimeout)).catch(() => undefined) : undefined;
  if (session !== undefined && !canPay(session, payee)) {
    return `${name} is not a payee of the budget. The wallet's owner can add its address, ${payee}.`;
  }
  return session !== undefined && code === 'over_budget' ? describeSpent(session, config) : reasons.get(code)!;
}

function describeSpent(session: Session, { mint }: Config): string {
  const renews = renewalOf(session);
  const rest = `The budget has ${money(restOf(session), mint)} left, which does not cover this call.`;
  const renewal = renews === undefined ? 'It does not renew.' : `It renews to ${money(session.maxVolume, mint)} at ${dateOf(renews * 1000)}.`;
  return `${rest} ${renewal} The wallet's owner can raise it.`;
}
