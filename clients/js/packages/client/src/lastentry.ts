// A wallet without an entry cannot revoke a session, whose key could then spend the wallet's next deposit.
import { PARADOX_ERROR__CLIENT__INVALID_CONFIG, ParadoxError } from '@phantom-paradox/core';
import type { ExpectedMove, Key } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';
import { throwIfAborted } from './signals.js';

/**
 * Throws if a move closes a wallet's last entry while a standing session lives. Only a synced node that answers can
 * stop the move, because the way out of the vault must not depend on the network.
 */
export async function refuseStranding({ clock }: Settings, nodes: Nodes, { wallet, mint }: ExpectedMove, signal?: AbortSignal): Promise<void> {
  const lives = (s: Answer): boolean => s.number('expires') * 1000 > clock.now() && s.raw('revoke') !== 'confirmed';
  const stays = (m: Answer): boolean => m.text('mint') !== mint && m.has('entry') && m.object('entry').raw('closing') !== true;

  const strandedKeys = async (): Promise<Key[]> => {
    const { node, keys } = await nodes.ask({ path: `/api/wallets/${wallet}?limit=1`, signal }, (a) => ({
      node: a.node,
      keys: [...a.objects('standing_sessions'), ...a.objects('pending_standing_sessions')].filter(lives).map((s) => s.key('key')),
    }));

    // The chain shows at once that another entry is being closed, and the node's state only later.
    const isStranded = keys.length > 0 &&
      (await nodes.ask({ path: '/api/status', only: node, signal }, (a) => a.raw('synced') === true)) &&
      !(await nodes.ask({ path: `/api/vault/wallets/${wallet}`, signal }, (a) => a.objects('mints').some(stays)));
    return isStranded ? [...new Set(keys)] : [];
  };

  const keys = await strandedKeys().catch(() => []);
  throwIfAborted(signal);
  if (keys.length > 0) {
    const cause = 'this is the last entry, and without it the wallet could not revoke its standing sessions';
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: 'entry', detail: `${cause}. First revoke ${keys.join(' and ')}` });
  }
}
