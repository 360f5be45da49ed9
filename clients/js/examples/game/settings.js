// The server's settings, which come from the environment.
import { fileURLToPath } from 'node:url';

import { parseRoyalty } from '@phantom-paradox/core';

const { env } = process;

/**
 * Reads a setting that is a number.
 * @param {string} name
 * @param {number} fallback
 */
function numberFrom(name, fallback) {
  const value = Number(env[name] ?? fallback);
  if (!(value >= 0)) {
    throw new Error(`${name} is "${env[name]}", but must be a number that is not negative`);
  }
  return value;
}

/** The studio's share of each pot, in hundredths of a percent: 500 is 5%. */
export const studioShareBps = numberFrom('STUDIO_SHARE_BPS', 0);
if (!Number.isInteger(studioShareBps) || studioShareBps >= 5000) {
  throw new Error(
    'STUDIO_SHARE_BPS must be a whole number below 5000, or winners would lose money',
  );
}

// A royalty can never be changed, so a studio that has chosen a fee must choose again.
for (const name of ['GAME_FEE_BPS', 'LEAST_GAME_FEE'].filter((other) => other in env)) {
  throw new Error(`${name} is no longer a setting; set ROYALTY instead, such as 5% or 0%`);
}

/** The royalty of the winners' cups and of those of SHELF, in hundredths of a percent. */
export const royaltyBps = Number(parseRoyalty(env.ROYALTY ?? '5%'));

/** The folder with the cups' pictures and cards. */
export const pictures = env.PICTURES || fileURLToPath(new URL('cups', import.meta.url));

/** How many cups the studio sells of each kind whose card has a price. */
export const shelfSize = numberFrom('SHELF', 0);

/** The file with the names, counts and prices of what the studio sells. */
export const stockFile = env.STOCK || 'stock.csv';

export const mint = env.MINT ?? 'TUSD';
export const stakeAmount = '1';
export const giftAmount = '10';

/** The number of wallets that get a starting balance. */
export const maxGifts = numberFrom('GIFTS', 0);

/** What a session can spend after its first payment, before the player is asked again. */
export const sessionLimit = env.LIMIT ?? '10';

/** How a player gets more money. The player's address replaces `{wallet}`. */
export const topUpAdvice =
  env.TOP_UP ?? `To top up, send ${mint} on Solana to {wallet}, and try again.`;

export const turnSeconds = numberFrom('TURN', 90);
export const auctionSeconds = numberFrom('AUCTION', 30);

export const port = numberFrom('PORT', 4040);
export const origin = env.ORIGIN ?? `http://127.0.0.1:${port}`;
export const networkFile = env.NETWORK ?? 'network.json';
export const nodes = (env.NODES ?? '').split(',');

/** The nodes that every player gets. The path of a URL can be an access key, so none is passed on unasked. */
export const pageNodes = env.PAGE_NODES ? env.PAGE_NODES.split(',') : nodes;
if (!env.PAGE_NODES && nodes.some((node) => /\/\/[^/]+\/./.test(node))) {
  throw new Error(
    'a URL in NODES has a path, which may hold an access key; set PAGE_NODES to the URLs that players may see',
  );
}

export const sponsorAddress = env.SPONSOR ?? '';
export const sponsorUrl = env.SPONSOR_URL ?? '';

/** The secret with which the server tells the sponsor that a wallet is a player. */
export const grantSecret = env.GRANT_SECRET ?? '';
