// The cups' cards, from which `paradox catalogue build` makes the studio's catalogue. The server
// writes their terms, so that they name the fee which it takes.
import { spawnSync } from 'node:child_process';
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, parse, resolve, sep } from 'node:path';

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
 * @property {Card} card with the game's terms
 *
 * @typedef {{ sources: Source[], keys: Set<string> }} Cards
 */

// The command prints up to 10,000 cards.
const maxOutputBytes = 256 << 20;

/**
 * Copies a folder of pictures, adds terms to each card, and returns the cards.
 * @param {string} folder
 * @param {string} copy
 * @param {string} terms
 * @returns {Cards}
 */
export function writeCards(folder, copy, terms) {
  if ((resolve(folder) + sep).startsWith(resolve(copy) + sep)) {
    throw new Error(`The server replaces ${resolve(copy)}. Keep your own files elsewhere.`);
  }

  // The last copy stays until the new one is complete. One without the terms must not be published.
  const cache = `${copy}.cache`;
  const draft = resolve(cache, 'draft');
  rmSync(draft, { recursive: true, force: true });
  cpSync(folder, draft, { recursive: true, dereference: true });

  const cards = build({ folder, draft, cache }, terms);
  for (const { file, card } of cards.sources) {
    const { dir, name, ext } = parse(file);
    const json = ext.toLowerCase() === '.json' ? file : join(dir, `${name}.json`);
    writeFileSync(join(draft, json), JSON.stringify(card));
  }

  rmSync(copy, { recursive: true, force: true });
  renameSync(draft, copy);
  return cards;
}

/**
 * Returns what `paradox catalogue build` reads in the draft. An error has the paths of the
 * studio's own folder. The command's output stays only as a cache of converted pictures.
 * @param {{ folder: string, draft: string, cache: string }} paths
 * @param {string} terms
 * @returns {Cards}
 */
function build({ folder, draft, cache }, terms) {
  const signing = ['--domain=game.example', '--key=studio.json', `--network=${networkFile}`];
  const flags = [`--terms=${terms}`, `--out=${cache}`, `--home=${cache}`, '--json'];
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
