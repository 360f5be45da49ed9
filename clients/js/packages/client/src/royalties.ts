// What a client asks its nodes before it signs shares or a royalty. A node that lies can only get the intent refused.
import {
  PARADOX_ERROR__INTENT__INVALID, ParadoxError, maxRoyalty, sharesVersion, splitItem,
} from '@phantom-paradox/core';
import type { Key } from '@phantom-paradox/core';

import { wrongArgument } from './arguments.js';
import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { amendAdvice } from './refusals.js';
import { everything } from './vault.js';

/** The nodes of one call. If `witness` is not empty, only that node is asked. */
interface Asker {
  readonly settings: Settings;
  readonly nodes: Nodes;
  readonly signal: AbortSignal | undefined;
  readonly witness?: string;
}

/** A wallet that sells an item for a price in a mint. */
export interface Resale {
  readonly seller: Key;
  readonly item: string;
  readonly mint: Key;
}

/** Throws unless the network has shares and royalties. Its file can lack the amendment that has brought them. */
export async function demandShares({ settings, nodes, signal }: Asker, field: string): Promise<void> {
  const hasAdopted = (a: Answer): boolean =>
    a.objects('amendments').some((change) => change.has('version') && change.number('version') >= sharesVersion);
  if (settings.file.version < sharesVersion && !(await nodes.ask({ path: '/api/network', signal }, hasAdopted))) {
    throw wrongArgument(field, `the network has no shares or royalties yet, so nothing is signed. ${amendAdvice}`);
  }
}

/** Returns the mints in which a wallet can be paid. */
function payableMints({ nodes, signal, witness = '' }: Asker, wallet: string): Promise<Key[]> {
  // The fee owner's entries have the number 0, and are never closed.
  const isClosing = (entry: Answer): boolean => entry.amount('requested') === everything && entry.raw('number') !== 0;
  return nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, only: witness, signal }, (a) =>
    a.objects('entries').filter((entry) => !isClosing(entry)).map((entry) => entry.key('mint')));
}

/** Throws unless an issuer can be paid in every mint. Its items could otherwise be resold without their royalty. */
export async function demandEntries(asker: Asker, issuer: Key): Promise<void> {
  const payable = await payableMints(asker, issuer);
  const missing = asker.settings.network.mints.filter(({ mint }) => !payable.includes(mint));
  if (missing.length > 0) {
    const commands = missing.map(({ symbol }) => `\`paradox wallet open ${issuer} ${symbol}\``).join(' and ');
    const cause = 'the issuer lacks an entry in some mints, and resales in those would pay no royalty';
    const detail = `${cause}. Open each with openEntry, or run ${commands}`;
    throw new ParadoxError(PARADOX_ERROR__INTENT__INVALID, { code: 'no_entry', field: 'royalty', detail });
  }
}

/** Returns the rate of the royalty that is due for a sale. It is 0 if the issuer sells, or cannot be paid. */
export async function royaltyDue(asker: Asker, { seller, item, mint }: Resale): Promise<bigint> {
  const issuer = splitItem(item)?.issuer;
  if (issuer === undefined || issuer === seller) {
    return 0n;
  }

  const { nodes, signal, witness = '' } = asker;
  const question = { path: `/api/items/${item}?limit=1`, only: witness, signal, accept: [404] };
  const rate = await nodes.ask(question, readRoyalty);
  return rate > 0n && (await payableMints(asker, issuer)).includes(mint) ? rate : 0n;
}

function readRoyalty(item: Answer): bigint {
  const rate = BigInt(item.has('royalty') ? item.number('royalty') : 0);
  if (rate < 0n || rate > maxRoyalty) {
    throw item.wrong(`royalty must be 0 to ${maxRoyalty}`);
  }
  return rate;
}
