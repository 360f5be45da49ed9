// What the wallet needs of a listed seller, whether that serves MCP or a plain HTTP API.
import type { CallToolResult, Tool } from '@modelcontextprotocol/server';
import type { x402Client } from '@x402/core/client';

import type { Payer } from '../payer.js';
import { PaymentError } from '../wire.js';
import type { Listing } from './config.js';
import { brief } from './texts.js';

/** A call of a seller's tool. Its name lacks the seller's. */
export type Call = {
  readonly name: string;
  readonly arguments: Record<string, unknown>;
};

/** The means to pay for one call. */
export interface Means {
  readonly payer: Payer;
  /** It signs only offers that are within the owner's limits. */
  readonly client: x402Client;
  readonly reference: string;
}

export interface Seller {
  readonly listing: Listing;
  /** Returns the tools under their full names. It does not fail. */
  tools(): Promise<Tool[]>;
  /** Sends a call, and pays if the seller asks. */
  send(call: Call, means: Means): Promise<CallToolResult>;
  /** Throws if the seller cannot be used. It buys nothing. */
  check(): Promise<void>;
}

/** A Refusal is a failure that no repeat would change. Its message is worded for the agent. */
export class Refusal extends Error {}

/** Returns the error for a payment that a seller has refused. If copies spend at once, a seller can be the first to find the budget spent. */
export function refusalBy({ name }: Listing, reason: unknown): Error {
  return reason === 'over_budget' ? new PaymentError(reason, `${name} has refused the payment`) : new Refusal(`${name} has refused the payment: ${brief(reason)}.`);
}
