// What the server remembers of finished business: players, their news, and the latest payments.
import { RecentMap } from './recent.js';
import { save, state } from './state.js';

/**
 * The wallets that have paid a stake. One that drops out is back after its next match.
 * @type {RecentMap<true>}
 */
export const players = new RecentMap('players.jsonl', 100_000);

/**
 * The last message to each wallet.
 * @type {RecentMap<string>}
 */
export const news = new RecentMap('news.jsonl', 500);

/**
 * Stakes, pots and refunds by their ids.
 * @type {RecentMap<import('./state.js').Payment>}
 */
export const book = new RecentMap('book.jsonl', 300);

/**
 * Removes a message that a player has read, unless a newer one has replaced it.
 * @param {string} wallet
 * @param {{ text: string }} request
 */
export function dismissNews(wallet, { text }) {
  if (text && news.get(wallet) === text) news.set(wallet, '');
}

/** Moves the history out of an older game.json, and waives the fees for using cups that it lists. */
export function importHistory() {
  for (const [index, payment] of (state.book ?? []).entries()) {
    book.set(`imported ${index}`, payment);
    players.set(payment.from, true);
  }
  for (const { wallet, text } of (state.news ?? []).toReversed()) {
    news.set(wallet, text);
  }

  state.finished.push(...(state.fees ?? []).map(({ wallet, id }) => `${wallet}: ${id}`));

  delete state.fees;
  delete state.book;
  delete state.news;
  save();
}

/**
 * Compares the latest payments with what they leave to settle: one net change per wallet and
 * height. Fees are not counted.
 */
export function netting() {
  /** @type {Map<string, bigint>} */
  const changes = new Map();
  let gross = 0n;
  for (const payment of book.values()) {
    const amount = BigInt(payment.amount);
    const payer = `${payment.height} ${payment.from}`;
    const payee = `${payment.height} ${payment.to}`;
    changes.set(payer, (changes.get(payer) ?? 0n) - amount);
    changes.set(payee, (changes.get(payee) ?? 0n) + amount);
    gross += amount;
  }

  let net = 0n;
  for (const change of changes.values()) {
    if (change > 0n) net += change;
  }
  return { gross: `${gross}`, net: `${net}` };
}
