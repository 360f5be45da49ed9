// Makes the sellers that the owner has listed.
import { createRequire } from 'node:module';

import { ApiSeller } from './apiseller.js';
import type { Config } from './config.js';
import { McpSeller } from './mcpseller.js';
import type { Seller } from './seller.js';
import { money } from './texts.js';

const { version } = createRequire(import.meta.url)('../../package.json') as { version: string };

/** How the wallet introduces itself to hosts and sellers. */
export const identity = { name: 'paradox-agent-wallet', version };

/** `onChange` is called when a seller that had failed has sent its list of tools. */
export function sellersOf(config: Config, onChange: () => void): Seller[] {
  return config.sellers.map((listing) => {
    const preface = `A tool of the seller ${listing.name}. A call costs at most ${money(config.maxPrice, config.mint)} and the network's fee.`;
    return listing.kind === 'api' ? new ApiSeller(listing, config, preface) : new McpSeller(listing, identity, preface, onChange);
  });
}
