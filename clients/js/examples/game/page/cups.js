// What the page knows of cups: their cards from the game's node, and their use from its server.
import { element } from './dom.js';
import { nameOf } from './kinds.js';
import { readCards } from './nodes.js';
import { config } from './wallet.js';

/** @import { ItemCard } from './nodes.js' */

const node = config.nodes[0].replace(/\/$/, '');

// An answer that is about to change is asked for again soon, and any other only now and then.
const soonMs = 1500;
const seldomMs = 60_000;

// A collector's page must stay within the node's rate limit.
const maxRequests = 8;

// A picture up to this size is taken for pixel art, which smoothing would blur.
const maxPixelArtSize = 128;

/** @type {Set<string>} */
const pixelArt = new Set();

/**
 * Answers by item, which are fetched in the background while the page is drawn without them.
 * @template Answer
 */
export class Answers {
  /** @type {Map<string, { answer?: Answer, until: number }>} */
  #known = new Map();
  #requests = 0;
  #ask;
  #lasts;

  /**
   * @param {(item: string) => Promise<Answer>} ask
   * @param {(answer: Answer) => boolean} lasts
   */
  constructor(ask, lasts) {
    this.#ask = ask;
    this.#lasts = lasts;
  }

  /**
   * Returns the last answer, and asks again if that is old.
   * @param {string} item
   */
  poll(item) {
    const entry = this.#known.get(item) ?? { until: 0 };
    this.#known.set(item, entry);
    if (Date.now() > entry.until && this.#requests < maxRequests) this.#refresh(item, entry);
    return entry.answer;
  }

  clear() {
    this.#known.clear();
  }

  /**
   * @param {string} item
   * @param {{ answer?: Answer, until: number }} entry
   */
  async #refresh(item, entry) {
    entry.until = Infinity;
    this.#requests += 1;
    try {
      entry.answer = await this.#ask(item);
      entry.until = Date.now() + (this.#lasts(entry.answer) ? seldomMs : soonMs);
    } catch {
      entry.until = Date.now() + soonMs;
    }
    this.#requests -= 1;
  }
}

export const cards = new Answers(
  async (item) => (await readCards(config.nodes, [item]))[0],
  () => true,
);

/**
 * Returns what players call a cup: the name on its card, or else its own.
 * @param {string} item
 * @param {ItemCard} [answer]
 */
export function titleOf(item, answer = cards.poll(item)) {
  return answer?.card?.name ?? nameOf(item);
}

/**
 * Returns a picture. Its size is known once it has loaded, so a later one is drawn as pixel art.
 * @param {string} cid
 */
function pictureOf(cid) {
  const src = `${node}/api/catalogues/files/${cid}`;
  const className = pixelArt.has(cid) ? 'pixels' : '';
  const picture = Object.assign(new Image(), { src, className, alt: '' });

  picture.addEventListener('load', () => {
    if (Math.max(picture.naturalWidth, picture.naturalHeight) <= maxPixelArtSize) pixelArt.add(cid);
  });
  return picture;
}

/**
 * Returns a cup's picture, and its names with some details. Without a card it gets a plain shape.
 * @param {string} item
 * @param {(Node | string)[]} details
 * @param {ItemCard} [answer]
 */
export function describeCup(item, details, answer = cards.poll(item)) {
  const card = answer?.card;
  const name = nameOf(item);
  const picture = card?.picture ? pictureOf(card.picture) : element('i');
  const names = card ? [element('b', card.name), element('small', name)] : [element('b', name)];
  return [picture, element('span', ...names, ...details)];
}

/**
 * Returns what a player must see before signing for a cup.
 * @param {ItemCard} answer
 */
export function termsOf({ card, terms_changed: termsChanged, appearance_changed: cardChanged }) {
  /** @param {number} time in Unix seconds */
  const day = (time) => new Date(time * 1000).toLocaleDateString();
  const lines = [
    card?.domain && `Card from ${card.domain}`,
    card?.terms,
    termsChanged && `The studio changed the terms on ${day(termsChanged)}.`,
    cardChanged && `The studio changed this card on ${day(cardChanged)}.`,
  ];
  return lines.flatMap((line) =>
    line ? [Object.assign(element('small', line), { className: 'terms', dir: 'auto' })] : [],
  );
}
