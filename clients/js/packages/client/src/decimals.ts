// The network's hash does not cover an added mint. False decimals make an intent invalid, but a deposit has no text.
import { PARADOX_ERROR__CLIENT__INVALID_CONFIG, ParadoxError } from '@phantom-paradox/core';
import type { Key, NetworkFile } from '@phantom-paradox/core';

import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

/**
 * Compares the decimals of an added mint with those of every node that answers and has the mint. A node drafts a deposit
 * only if the mint's account has its decimals.
 */
export async function checkDecimals(file: NetworkFile, nodes: Nodes, mint: Key, signal?: AbortSignal): Promise<void> {
  const added = file.amendments?.find((a) => a.mint?.mint === mint)?.mint;
  if (added === undefined) {
    return;
  }

  const read = (a: Answer): number[] =>
    a.objects('mints').filter((m) => m.text('mint') === mint).map((m) => m.number('decimals'));
  const told = (await nodes.askAll({ path: '/api/network', signal }, read)).flatMap(({ answer }) => answer);
  if (told.length === 0 || told.some((decimals) => decimals !== added.decimals)) {
    const cause = `the nodes do not confirm the mint ${mint} with the file's ${added.decimals} decimals`;
    const detail = `${cause}; get the file again with \`paradox network update\``;
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: 'network', detail });
  }
}
