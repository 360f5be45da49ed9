// The studio's royalty. It is set when a cup is issued, and the network then takes it out of the
// price of every resale.
import { sharesVersion } from '@phantom-paradox/core';

import { client, storedIntent } from './network.js';

/**
 * Throws if the network cannot issue an item with a royalty.
 * @param {string} otherwise says how to go on without one
 */
export function checkNetwork(otherwise) {
  if (client.file.version >= sharesVersion) return;

  const flag = `--network-version ${sharesVersion}`;
  throw new Error(
    `royalties need version ${sharesVersion} of the network's rules, and the network file has ` +
      `version ${client.file.version}.\n${otherwise} While the network runs, amend it, and then ` +
      'start the game again with the amended network file:\n' +
      `  on a testnet:      paradox testnet amend ${flag} --home ${process.cwd()}/testnet\n` +
      `  on a real network: paradox network amend ${flag}\n` +
      'Items that were issued before stay without a royalty.',
  );
}

/**
 * Returns the royalty as a part of the wish that issues an item. An issue that is already in the
 * outbox keeps its own rate, because a reference cannot change its terms.
 * @param {string} reference
 * @param {number} [bps] the rate in hundredths of a percent
 */
export async function royaltyTerm(reference, bps = 0) {
  const earlier = await storedIntent(reference);
  const royalty = earlier?.kind === 'issue' ? earlier.royalty : BigInt(bps);
  return royalty ? { royalty } : {};
}
