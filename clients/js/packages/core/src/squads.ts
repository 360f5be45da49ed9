import { keyBytes, utf8Bytes } from './bytes.js';
import { programAddress } from './transaction.js';
import type { Key } from './types.js';

/**
 * Reports whether an address is the default vault of the Squads multisig whose settings are at another, in version 4,
 * version 3 or the smart account program. chain/wallet/squads.go names the sources.
 */
export function isSquadsVault(vault: Key, settings: Key): boolean {
  const [own, smart] = [keyBytes(settings), utf8Bytes('smart_account')];
  return [
    programAddress('SQDS4ep65T869zMMBKyuUq6aD6EgTu8psMjkvj52pCf', utf8Bytes('multisig'), own, utf8Bytes('vault'), Uint8Array.of(0)),
    programAddress('SMPLecH534NA9acpos4G6x7uf3LWbCAwZQE9e8ZekMu', utf8Bytes('squad'), own, Uint8Array.of(1, 0, 0, 0), utf8Bytes('authority')),
    programAddress('SMRTzfY6DfH5ik3TKiyLFfXexV8uSG3d2UksSCYdunG', smart, own, smart, Uint8Array.of(0)),
  ].includes(vault);
}
