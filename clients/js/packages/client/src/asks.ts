// The open asks as a node lists them.
import { splitItem } from '@phantom-paradox/core';
import type { AskIntent, IntentId, SignedIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Nodes } from './nodes.js';
import { pages } from './pages.js';
import { provenIntent } from './status.js';

/** An open offer. */
export interface OpenAsk {
  readonly id: IntentId;
  readonly ask: SignedIntent<AskIntent>;
}

/** Reads all pages of the asks that a filter selects, and verifies their signatures. */
export async function fetchAsks(settings: Settings, nodes: Nodes, filter: Readonly<Record<string, string | undefined>>, signal?: AbortSignal): Promise<OpenAsk[]> {
  const query = new URLSearchParams(Object.entries(filter).filter((e): e is [string, string] => e[1] !== undefined));
  const list = new Map<IntentId, OpenAsk>();
  for await (const page of pages(nodes, '/api/asks', query, signal)) {
    for (const a of page.objects('asks')) {
      const id = a.id('id');
      const intent = provenIntent(settings, a, JSON.stringify(a.raw('intent')), id);
      if (intent.kind !== 'ask') {
        throw a.wrong(`${id} is not an ask`);
      }

      // A program buys what it finds, so the filter is checked against what the seller has signed.
      const signed = { item: intent.item, issuer: splitItem(intent.item)?.issuer, mint: intent.mint, from: intent.from };
      if (Object.entries(signed).every(([name, value]) => !filter[name] || filter[name] === value)) {
        list.set(id, { id, ask: intent });
      }
    }
  }
  return [...list.values()];
}
