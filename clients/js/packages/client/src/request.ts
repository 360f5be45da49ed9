// Payment requests and their links (docs/spec/request.md).
import {
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__INVALID_REQUEST, ParadoxError, formatDecimal,
  isParadoxError, mintOf, parseAmount, parseKey,
} from '@phantom-paradox/core';
import type { Amount, Key, Network } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Nodes } from './nodes.js';
import { findPayments } from './payments.js';
import type { Payment } from './payments.js';

/** What a payee asks for. */
export interface RequestInput {
  readonly to: string;
  readonly mint: string;
  /** Without it, the payer chooses. */
  readonly amount?: Amount | undefined;
  /** The memo that the payer signs, such as the number of an order. Without it, no payment can be matched. */
  readonly reference?: string | undefined;
  /** Only heights from this time on count. A node that has deleted older heights can then answer completely. */
  readonly since?: Date | undefined;
}

/** A checked request: the mint is its key, and the amount is in base units. */
export interface PaymentRequest extends RequestInput {
  readonly to: Key;
  readonly mint: Key;
  readonly amount?: bigint | undefined;
}

/** A request that has been made. */
export interface OpenRequest extends PaymentRequest {
  /** The link to give to the payer. */
  readonly link: string;
  /** Waits until the request is paid. */
  readonly paid: (options?: { readonly signal?: AbortSignal | undefined }) => Promise<Payment>;
}

const invalid = (detail: string): Error => new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_REQUEST, { detail });

/** Checks a request against the network. */
export function checkRequest(network: Network, input: RequestInput): PaymentRequest {
  const { amount, reference, since } = input;
  const mint = mintOf(network, input.mint);
  if (reference !== undefined && !/^[!-~]([ -~]{0,62}[!-~])?$/.test(reference)) {
    throw invalid('the reference must be 1 to 64 ASCII characters, without a space at either end');
  }
  if (since !== undefined && !(since.getTime() >= 1000)) {
    throw invalid('since is not a valid time');
  }
  return {
    to: parseKey(input.to),
    mint: mint.mint,
    ...(amount !== undefined && { amount: parseAmount(amount, mint) }),
    ...(reference !== undefined && { reference }),
    ...(since !== undefined && { since }),
  };
}

/** Returns the link of a request. `page` is the address of a wallet page, such as `https://node.example/wallet`. */
export function formatRequestLink(network: Network, page: string, input: RequestInput): string {
  const { to, mint, amount, reference, since } = checkRequest(network, input);
  const query = new URLSearchParams({
    ...(amount !== undefined && { amount: formatDecimal(amount, mintOf(network, mint).decimals) }),
    ...(reference !== undefined && { memo: reference }),
    network: network.hash,
    ...(since !== undefined && { since: `${Math.floor(since.getTime() / 1000)}` }),
    'spl-token': mint,
  });
  return `${page.replace(/#.*/s, '')}#pay:${to}?${query}`;
}

/** Reads a link, or its part from `#` on. Returns undefined for a link without a request, and throws for a bad one. */
export function parseRequestLink(network: Network, link: string): PaymentRequest | undefined {
  const [, to, text] = /^[^#]*#pay:([^?]*)\??(.*)$/s.exec(link) ?? [];
  if (to === undefined) {
    return undefined;
  }

  const query = new URLSearchParams(text);
  const get = (name: string): string | undefined => {
    const [value, ...more] = query.getAll(name);
    if (more.length > 0) {
      throw invalid(`the link has ${name} more than once`);
    }
    return value || undefined;
  };
  if ((get('network') ?? network.hash) !== network.hash) {
    throw invalid(`the link is for another network than ${network.name}`);
  }
  const [mint, since] = [get('spl-token'), get('since')];
  if (mint === undefined || !network.mints.some((m) => m.mint === mint)) {
    throw invalid(`the link does not name a token of ${network.name}`);
  }

  const time = since === undefined ? undefined : new Date(/^\d{1,11}$/.test(since) ? Number(since) * 1000 : NaN);
  return checkRequest(network, { to, mint, amount: get('amount'), reference: get('memo'), since: time });
}

/** Returns the settled payment that pays a request, if there is one. */
export async function findPayment(
  settings: Settings, nodes: Nodes, input: RequestInput, signal?: AbortSignal,
): Promise<Payment | undefined> {
  const { to, mint, amount = 1n, reference, since } = checkRequest(settings.network, input);
  if (reference === undefined) {
    throw invalid('without a reference, its payment cannot be told from any other');
  }

  const filter = { to, mint, memo: reference, ...(since && { since }) };
  for await (const payment of findPayments(settings, nodes, filter, signal, amount)) {
    return payment;
  }
  return undefined;
}

/** Waits until a request is paid. It outlasts nodes that fail or lack old heights, and reports those as notices. */
export async function waitForPayment(
  settings: Settings, nodes: Nodes, input: RequestInput, signal?: AbortSignal,
): Promise<Payment> {
  const request = checkRequest(settings.network, input);
  for (let warned = false; ; await settings.clock.sleep(settings.pollInterval, signal)) {
    try {
      const payment = await findPayment(settings, nodes, request, signal);
      if (payment !== undefined) {
        return payment;
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__INVALID_REQUEST) || nodes.order().length === 0) {
        throw error;
      }
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE) && !warned) {
        warned = true;
        settings.onNotice({ node: error.context.node, error });
      }
    }
  }
}
