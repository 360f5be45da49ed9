// What a cup is good for: its owner brings it to the table, where the opponent sees it.
import { owns } from './owners.js';
import { RecentMap } from './recent.js';
import { state } from './state.js';
import { startTask } from './tasks.js';

/**
 * The cup that each wallet has chosen. One that drops out chooses again.
 * @type {RecentMap<string>}
 */
const chosenCups = new RecentMap('cups.jsonl', 100_000);

/**
 * The cups at each match, in the order of its players.
 * @type {WeakMap<import('./state.js').Match, string[]>}
 */
export const cupsAt = new WeakMap();

/**
 * Tells a player whether a cup can be used.
 * @param {string} wallet
 * @param {{ item: string }} request
 * @returns {Promise<'notOwned' | 'usable' | 'inUse'>}
 */
export async function cupState(wallet, { item }) {
  if (!(await owns(wallet, item))) return 'notOwned';
  return chosenCups.get(wallet) === item ? 'inUse' : 'usable';
}

/**
 * Brings a cup to the table.
 * @param {string} wallet
 * @param {{ item: string }} request
 */
export async function useCup(wallet, { item }) {
  if (!(await owns(wallet, item))) {
    throw new Error('That cup is not yours, or its purchase has not settled yet.');
  }
  chosenCups.set(wallet, item);
}

/** Checks the players' cups once per match, since they may have been sold after they were chosen. */
export function advanceDisplays() {
  for (const match of state.matches.filter((other) => !cupsAt.has(other))) {
    startTask(`cups ${match.id}`, async () => {
      cupsAt.set(match, await Promise.all(match.players.map(usableCup)));
    });
  }
}

/**
 * Returns the cup that a wallet has chosen and still owns, or ''.
 * @param {string} wallet
 */
async function usableCup(wallet) {
  const item = chosenCups.get(wallet);
  return item && (await owns(wallet, item)) ? item : '';
}
