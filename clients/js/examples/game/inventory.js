// Which items of the stock exist, and which of them the studio still has.
import { client, studio } from './network.js';
import { readItem } from './owners.js';
import { readNodes } from './page/nodes.js';
import { royaltyTerm } from './royalty.js';
import { nodes } from './settings.js';
import { save, state } from './state.js';
import { itemName } from './stockfile.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Line } from './stockfile.js' */

// An item can come back, as when the studio buys it. So its items are listed again after this time.
const listingMaxAgeMs = 600_000;

// Offers and payouts need their share of the studio's 1,024 nonces meanwhile.
const issuesAtOnce = 100;

/**
 * The names of the items that the studio had when they were last read.
 * @type {Set<string>}
 */
export const unsold = new Set();

let listedAt = 0;

/** @param {Abortable} options */
export async function listUnsold({ signal }) {
  if (Date.now() < listedAt + listingMaxAgeMs) return;

  const query = new URLSearchParams({ limit: '200' });
  do {
    signal?.throwIfAborted();
    const page = await readNodes(nodes, `wallets/${studio.address}?${query}`);
    for (const item of page.items) {
      const [issuer, name] = item.split('/');
      if (issuer === studio.address) unsold.add(name);
    }
    query.set('after', page.next ?? '');
  } while (query.get('after'));
  listedAt = Date.now();
}

/**
 * Returns the number up to which a line's items are known to exist.
 * @param {string} name
 */
export function issuedOf(name) {
  return state.issued.find((kind) => kind.name === name)?.count ?? 0;
}

/**
 * Returns the items that some lines have yet to issue. The kinds take turns, so that all of them
 * reach the shop with the first batch.
 * @param {Line[]} lines
 */
export function missingItems(lines) {
  const missing = lines.flatMap(({ name, count, royalty }) => {
    const issued = issuedOf(name);
    return Array.from({ length: count - issued }, (_, turn) => ({
      item: itemName(name, issued + turn + 1),
      royalty,
      turn,
    }));
  });
  missing.sort((a, b) => a.turn - b.turn);
  return missing.filter(({ item }) => !unsold.has(item));
}

/**
 * Records the items that exist by now, whoever has issued them.
 * @param {Line[]} lines
 */
export async function countIssued(lines) {
  for (const { name, count: wanted } of lines) {
    let count = issuedOf(name);
    while (count < wanted && (await exists(itemName(name, count + 1)))) {
      count += 1;
      await client.forget(`${studio.address}/${itemName(name, count)}`);
    }
    if (count <= issuedOf(name)) continue;

    state.issued = [...state.issued.filter((kind) => kind.name !== name), { name, count }];
    save();
  }
}

/** @param {string} name */
async function exists(name) {
  if (unsold.has(name)) return true;

  const found = await readItem(`${studio.address}/${name}`);
  if (found?.owner === studio.address) unsold.add(name);
  return found !== undefined;
}

/**
 * Returns how many items the studio has made once some lines are issued, apart from prizes.
 * @param {Line[]} lines
 */
export function stockSize(lines) {
  const issued = state.issued.reduce((sum, { count }) => sum + count, 0);
  return lines.reduce((sum, { name, count }) => sum + Math.max(0, count - issuedOf(name)), issued);
}

/**
 * Throws unless the network's limit of items allows all that some lines have yet to issue.
 * @param {Line[]} lines
 */
export async function checkItemLimit(lines) {
  await countIssued(lines);
  if (missingItems(lines).length === 0) return;

  // The node also counts what was issued elsewhere. It omits a count of zero.
  const { issued = 0 } = await readNodes(nodes, `wallets/${studio.address}?limit=1`);
  const owed = state.debts.filter((debt) => debt.item).length;
  const limit = Number(client.file.params.max_items);
  const left = Math.max(0, limit - issued - owed);

  const needed = missingItems(lines).length;
  if (needed > left) {
    throw new Error(
      `it needs ${needed} new items, but only ${left} of the studio's ${limit} remain (max_items); ` +
        'lower the counts, or found a network with a higher --max-items',
    );
  }
}

/**
 * Issues the next batch of some lines. Each batch closes the network's window early.
 * @param {Line[]} lines
 * @param {Abortable} options
 */
export async function issueBatch(lines, options) {
  const batch = missingItems(lines).slice(0, issuesAtOnce);
  const results = await Promise.allSettled(batch.map((missing) => issue(missing, options)));

  const last = results.flatMap((result) => ('value' in result && result.value) || []).at(-1);
  if (last) await client.waitFor(last, 'settled', options);
  await countIssued(lines);

  const failure = results.find((result) => result.status === 'rejected');
  if (failure) throw failure.reason;
}

/**
 * The network makes a name only once, so any renewal is safe.
 * @param {{ item: string, royalty?: number }} missing
 * @param {Abortable} options
 */
async function issue({ item: name, royalty }, options) {
  if (await exists(name)) return undefined;

  const item = `${studio.address}/${name}`;
  const terms = { item, ...(await royaltyTerm(item, royalty)) };
  return client.issue({ signer: studio, ...terms, reference: item, renew: 'unpaid' }, options);
}
