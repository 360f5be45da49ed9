// The open asks as a node lists them.
import { splitItem } from '@phantom-paradox/core';
import type { AskIntent, IntentId, SignedIntent } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { pages } from './pages.js';
import { provenIntent } from './status.js';
import { unreadableIn } from './unreadable.js';

/** An open offer. */
export interface OpenAsk {
  readonly id: IntentId;
  readonly ask: SignedIntent<AskIntent>;
  /** Set if the node reports that it cannot be bought now. With `for_now` it can sell later, as after a deposit. */
  readonly unbuyable?: 'for_now' | 'for_good';
}

/** Selects asks. */
export interface AskFilter {
  readonly item?: string;
  /** A part of the item's name, in upper or lower case. */
  readonly name?: string;
  readonly issuer?: string;
  readonly mint?: string;
  /** The seller. */
  readonly from?: string;
  readonly goods?: 'items' | 'tokens';
  /** An order by the price per unit needs `item` and `mint`, or `goods`. */
  readonly order?: 'id' | 'price' | 'price_desc';
  /** `all` adds every `unbuyable` ask. The default is `buyable`, but a list with `from` has all that can still sell. */
  readonly show?: 'buyable' | 'all';
}

/** A page of asks. It can be short or empty; only the last has no `next`. */
export interface AskPage {
  readonly asks: readonly OpenAsk[];
  readonly next: string | undefined;
  /** The asks that are left out because they are of a later format, if there are any. Each is a notice too. */
  readonly unreadable?: readonly IntentId[];
}

const queryOf = (filter: AskFilter): URLSearchParams => new URLSearchParams(Object.entries(filter).filter(([, value]) => value !== undefined));

/** A program buys what it finds, so the filter is checked against what the seller has signed. */
function selects(filter: AskFilter, { item, mint, from }: AskIntent): boolean {
  const parts = splitItem(item);
  const signed = { item, mint, from, issuer: parts?.issuer, goods: parts ? 'items' : 'tokens' };
  const named = (parts?.name ?? '').toLowerCase().includes(filter.name?.toLowerCase() ?? '');
  return named && (Object.keys(signed) as (keyof typeof signed)[]).every((field) => !filter[field] || filter[field] === signed[field]);
}

function readAsks(settings: Settings, page: Answer, filter: AskFilter): AskPage {
  const unreadable: IntentId[] = [];
  const asks = page.objects('asks').flatMap((a): OpenAsk[] => {
    const id = a.id('id');
    const error = unreadableIn(settings.network, a, id);
    if (error !== undefined) {
      unreadable.push(id);
      settings.onNotice({ node: a.node, error });
      return [];
    }

    const ask = provenIntent(settings, a, JSON.stringify(a.raw('intent')), id);
    if (ask.kind !== 'ask') {
      throw a.wrong(`${id} is not an ask`);
    }
    const unbuyable = a.raw('unbuyable') === 'for_good' ? 'for_good' : 'for_now';
    return selects(filter, ask) ? [{ id, ask, ...(a.has('unbuyable') && { unbuyable }) }] : [];
  });
  return { asks, next: page.textOr('next', '') || undefined, ...(unreadable.length > 0 && { unreadable }) };
}

/** Reads one page of the asks that a filter selects, and verifies their signatures. */
export function fetchAskPage(settings: Settings, nodes: Nodes, filter: AskFilter, signal?: AbortSignal): Promise<AskPage> {
  return nodes.ask({ path: `/api/asks?${queryOf(filter)}`, signal }, (a) => readAsks(settings, a, filter));
}

/** Reads all pages of the asks that a filter selects, and verifies their signatures. */
export async function fetchAsks(settings: Settings, nodes: Nodes, filter: AskFilter, signal?: AbortSignal): Promise<OpenAsk[]> {
  const list = new Map<IntentId, OpenAsk>();
  for await (const page of pages(nodes, '/api/asks', queryOf(filter), signal)) {
    for (const open of readAsks(settings, page, filter).asks) {
      list.set(open.id, open);
    }
  }
  return [...list.values()];
}
