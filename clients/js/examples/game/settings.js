// The server's settings, which come from the environment.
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

export const sponsorAddress = env.SPONSOR ?? '';
export const sponsorUrl = env.SPONSOR_URL ?? '';

/** The secret with which the server tells the sponsor that a wallet is a player. */
export const grantSecret = env.GRANT_SECRET ?? '';
