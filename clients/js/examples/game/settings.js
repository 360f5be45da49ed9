// The server's settings, which come from the environment.
import { fileURLToPath } from 'node:url';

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

/** The game's fee as a share of a cup's last price, in hundredths of a percent. */
export const gameFeeBps = numberFrom('GAME_FEE_BPS', 500);
if (!Number.isInteger(gameFeeBps) || gameFeeBps > 10_000) {
  throw new Error('GAME_FEE_BPS must be a whole number up to 10000, which is the whole price');
}

/** The least fee, which is also the fee for an unknown price. */
export const leastGameFee = env.LEAST_GAME_FEE ?? '0.1';
if (!/^\d+(\.\d+)?$/.test(leastGameFee)) {
  throw new Error(`LEAST_GAME_FEE is "${leastGameFee}", but must be an amount such as 0.1`);
}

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
