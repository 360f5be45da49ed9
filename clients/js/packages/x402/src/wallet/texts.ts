// What the wallet tells the agent, in sentences that it can repeat to its owner.
import { formatDecimal } from '@phantom-paradox/core';
import type { Mint } from '@phantom-paradox/core';

// The longest quotation of an error, which can hold a seller's whole response.
const maxQuotation = 300;

export const noSession = "The budget is revoked, has expired, or is not open yet. The wallet's owner can open a new one.";

export const noSuchTool = "The wallet has no such tool. Only the wallet's owner can add a seller.";

export const money = (units: bigint, { decimals, symbol }: Pick<Mint, 'decimals' | 'symbol'>): string => `${formatDecimal(units, decimals)} ${symbol}`;

export const dateOf = (milliseconds: number): string => new Date(milliseconds).toISOString();

export const useTicket = (ticket: string): string => `Call wallet_result with the ticket "${ticket}"`;

/** Returns the beginning of an error's message, on one line. */
export const brief = (error: unknown): string => messageOf(error).slice(0, maxQuotation).replace(/[\s\p{C}]+/gu, ' ');

/** The error of fetch says only that it has failed, and its cause says why. */
function messageOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  return error.message.endsWith('fetch failed') && error.cause !== undefined ? messageOf(error.cause) : error.message || String(Object(error).code ?? error.name);
}

/** Writes to standard error, which hosts keep in their logs. */
export function logFault(doing: string, error: unknown): void {
  console.error(`paradox-agent-wallet: ${doing}: ${brief(error)}`);
}
