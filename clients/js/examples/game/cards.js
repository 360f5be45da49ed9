// The cups' cards, from which `paradox catalogue build` makes the studio's catalogue. The server
// keeps a copy of those that it has read, so that the catalogue and the stock agree.
import { spawnSync } from 'node:child_process';
import { cpSync, renameSync, rmSync } from 'node:fs';
import { resolve, sep } from 'node:path';

import { keyOf } from './page/kinds.js';
import { networkFile } from './settings.js';

/**
 * @typedef {object} Card Metaplex's JSON. The catalogue ignores `price`, which is for the shelf.
 * @property {string} name
 * @property {string} [image]
 * @property {string} [terms]
 * @property {string} [price]
 *
 * @typedef {object} Source
 * @property {string} key the name of the card's item, or the beginning of its items' names
 * @property {string} file its JSON file, or else its picture
 * @property {Card} card
 *
 * @typedef {{ sources: Source[], keys: Set<string> }} Cards
 */

// The command prints up to 10,000 cards.
const maxOutputBytes = 256 << 20;

/**
 * The cards that the server has read last.
 * @type {Cards}
 */
let current = { sources: [], keys: new Set() };

/**
 * Returns what players call an item: the name on its card, or else its own.
 * @param {string} item with or without its issuer
 */
export function titleOf(item) {
  const name = item.slice(item.indexOf('/') + 1);
  const key = keyOf(name, current.keys);
  return current.sources.find((source) => source.key === key)?.card.name || name;
}

/**
 * Copies a folder of pictures, and returns its cards.
 * @param {string} folder
 * @param {string} copy
 * @returns {Cards}
 */
export function writeCards(folder, copy) {
  if ((resolve(folder) + sep).startsWith(resolve(copy) + sep)) {
    throw new Error(`The server replaces ${resolve(copy)}. Keep your own files elsewhere.`);
  }

  // The last copy stays until the new one is complete.
  const cache = `${copy}.cache`;
  const draft = resolve(cache, 'draft');
  rmSync(draft, { recursive: true, force: true });
  cpSync(folder, draft, { recursive: true, dereference: true });

  const cards = build({ folder, draft, cache });
  rmSync(copy, { recursive: true, force: true });
  renameSync(draft, copy);
  current = cards;
  return cards;
}

/**
 * Returns what `paradox catalogue build` reads in the draft. An error has the paths of the
 * studio's own folder. The command's output stays only as a cache of converted pictures.
 * @param {{ folder: string, draft: string, cache: string }} paths
 * @returns {Cards}
 */
function build({ folder, draft, cache }) {
  const signing = ['--domain=game.example', '--key=studio.json', `--network=${networkFile}`];
  // The command lists the sources only with --terms.
  const flags = ['--terms=', `--out=${cache}`, `--home=${cache}`, '--json'];
  const args = ['catalogue', 'build', draft, ...signing, ...flags];
  const result = spawnSync('paradox', args, { encoding: 'utf8', maxBuffer: maxOutputBytes });

  if (result.error) {
    throw new Error(`Reading the cards needs paradox on the PATH: ${result.error.message}`);
  }
  if (result.status !== 0) {
    const reason = result.stderr.replaceAll(draft, folder).trim();
    throw new Error(`paradox catalogue build has not read the cards: ${reason}`);
  }

  /** @type {Source[]} */
  const sources = JSON.parse(result.stdout).sources;
  return { sources, keys: new Set(sources.map(({ key }) => key)) };
}
