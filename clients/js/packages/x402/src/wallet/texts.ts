// What the wallet tells the agent, in sentences that it can repeat to its owner.
import type { CallToolResult } from '@modelcontextprotocol/sdk/types.js';
import { formatDecimal } from '@phantom-paradox/core';
import type { Mint } from '@phantom-paradox/core';

import { PaymentError } from '../wire.js';

// The longest quotation of an error, which can hold a seller's whole response.
const maxQuotation = 300;

export const noSession = "The budget is revoked, has expired, or is not open yet. The wallet's owner can open a new one.";

const reasons = new Map([
  ['session_volume', "The budget is spent: what is left does not cover this call. The wallet's owner can open a new one."],
  ['session_expired', "The budget has expired. The wallet's owner can open a new one."],
  ['unknown_session', noSession],
  ['action_not_allowed', "The budget does not allow this. The wallet's owner must open it with the actions pay and cancel."],
  ['insufficient_funds', "The wallet has too little money for this call. The wallet's owner can deposit more."],
  ['no_entry', "The wallet has no money in this currency. The wallet's owner can deposit some."],
]);

export const money = (units: bigint, { decimals, symbol }: Mint): string => `${formatDecimal(units, decimals)} ${symbol}`;

export const withNote = (result: CallToolResult, text: string): CallToolResult => ({ ...result, content: [...result.content, { type: 'text', text }] });

/** Returns the beginning of an error's message, on one line. */
export const brief = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)).slice(0, maxQuotation).replace(/[\s\p{C}]+/gu, ' ');

/** Returns the sentences for an error that the budget has caused, also during a call. */
export function budgetReason(error: unknown): string | undefined {
  return error instanceof PaymentError ? reasons.get(error.code) ?? budgetReason(error.cause) : undefined;
}
