// What a seller reports of a payment, over HTTP and MCP alike.
import { totalOf } from '@phantom-paradox/core';
import type { Network } from '@phantom-paradox/core';
import type { SettleResponse } from '@x402/core/types';

import { Bill } from './bills.js';
import type { Link } from './link.js';
import { PaymentError, networkName } from './wire.js';
import type { Payment } from './wire.js';

/** Reports whether a refusal is the seller's own trouble, which no other payment would help. */
export const isOutage = ({ code }: PaymentError): boolean => code === 'unexpected_error' || code === 'settlement_pending';

/** Returns the refusal for an error. A fault of the store, the books or the nodes goes to the operator, not to the payer. */
export function refusalOf(link: Link, error: unknown): PaymentError {
  if (error instanceof PaymentError) {
    return error;
  }
  link.notice(error);
  return new PaymentError('unexpected_error', 'the seller cannot use its store, its books or its nodes');
}

/** Returns the text of a refusal in an offer, which has no field for a detail. */
export const reasonOf = ({ code, message }: PaymentError): string => (code === 'wrong_realm' ? message : code);

/** Returns the outcome of a sale. `paid` is the proven payment, and missing at the price 0. */
export function successOf(network: Network, { intent }: Payment, paid: Payment | undefined): SettleResponse {
  return { success: true, network: networkName(network), transaction: paid?.id ?? '', payer: intent.from, amount: `${paid ? totalOf(paid.intent) : 0}` };
}

/** Returns the outcome of a refusal or a bill. */
export function failureOf(network: Network, payment: Payment | undefined, refusal: PaymentError): SettleResponse {
  return {
    success: false, network: networkName(network), transaction: refusal.id ?? payment?.id ?? '', ...(payment && { payer: payment.intent.from }),
    errorReason: refusal.code, errorMessage: refusal.detail, ...(refusal instanceof Bill && { amount: refusal.due }),
  };
}
