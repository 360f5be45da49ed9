// Chooses the offers that a player sees: one for each card.
import { feeOf, intentFromJson, mintOf, verifyIntent } from '@phantom-paradox/core';

import { keyOf } from './kinds.js';
import { listOffers, readCards, readNodes } from './nodes.js';

/** @import { OpenAsk } from '@phantom-paradox/client' */
/** @import { ItemCard, Listed } from './nodes.js' */

/** @typedef {OpenAsk & ItemCard & { kind: string, total: bigint }} Offer `total` has the fee. */

export class Shop {
  #network;
  #config;
  #buyer;
  #mint;
  #catalogue = { index: '', keys: /** @type {Set<string>} */ (new Set()) };

  /**
   * The offers of the last read. They stay while they are the cheapest, so no button changes
   * without need.
   * @type {Map<string, Offer>}
   */
  #shown = new Map();

  /**
   * @param {import('@phantom-paradox/core').Network} network
   * @param {typeof import('../server.js').config} config
   * @param {string} buyer
   */
  constructor(network, config, buyer) {
    this.#network = network;
    this.#config = config;
    this.#buyer = buyer;
    this.#mint = mintOf(network, config.mint).mint;
  }

  /**
   * Returns an offer of each kind at its lowest total cost, the cheapest kind first.
   * @returns {Promise<Offer[]>}
   */
  async offers() {
    const [listed] = await Promise.all([this.#list(), this.#readCatalogue()]);

    /** @type {Map<string, { total: bigint, offers: Listed[] }>} */
    const cheapest = new Map();
    for (const offer of listed) {
      const kind = this.#kindOf(offer.name);
      const total = this.#totalOf(offer);
      const best = cheapest.get(kind);
      if (!best || total < best.total) cheapest.set(kind, { total, offers: [offer] });
      if (total === best?.total) best.offers.push(offer);
    }

    const chosen = [...cheapest].map(([kind, { offers }]) => this.#choose(kind, offers));
    chosen.sort((a, b) => Number(a.total - b.total) || a.kind.localeCompare(b.kind));
    this.#shown = new Map(chosen.map((offer) => [offer.kind, offer]));

    const items = chosen.map(({ ask }) => ask.item);
    const cards = await readCards(this.#config.nodes, items);
    return chosen.map((offer, k) => ({ ...cards[k], ...offer }));
  }

  /** Returns the offers that the player can buy. No number of resales hides the studio's. */
  async #list() {
    const { nodes, studio } = this.#config;
    const filter = { issuer: studio, mint: this.#mint, show: 'buyable' };
    const { offers, isWhole } = await listOffers(nodes, filter);
    if (!isWhole) offers.push(...(await listOffers(nodes, { ...filter, from: studio })).offers);

    return offers.filter(({ name, intent: { item, mint, from, to } }) => {
      const isOfGame = item === `${studio}/${name}` && mint === this.#mint;
      return isOfGame && from !== this.#buyer && !to;
    });
  }

  async #readCatalogue() {
    const { nodes, studio } = this.#config;

    /** @type {{ signed: { issuer: string, index: string } }[]} */
    const catalogues = (await readNodes(nodes, 'catalogues'))?.catalogues ?? [];
    const index = catalogues.find(({ signed }) => signed.issuer === studio)?.signed.index;
    if (!index || index === this.#catalogue.index) return;

    const file = await readNodes(nodes, `catalogues/files/${index}`);
    if (file) this.#catalogue = { index, keys: new Set(Object.keys(file.items ?? {})) };
  }

  /**
   * Items without a card are of one kind if they differ only in their final number. That kind is
   * named as its card would be, so an open purchase still counts when the catalogue arrives.
   * @param {string} name
   */
  #kindOf(name) {
    return keyOf(name, this.#catalogue.keys) ?? name.replace(/(\D)\d+$/, '$1');
  }

  /** @param {Listed} offer */
  #totalOf({ intent: { amount } }) {
    return BigInt(amount) + feeOf(this.#network, BigInt(amount));
  }

  /**
   * Chooses at random, so that simultaneous buyers spread over equal offers. Only the chosen one's
   * signature is verified, since thousands would freeze a phone.
   * @param {string} kind
   * @param {Listed[]} equals
   * @returns {Offer}
   */
  #choose(kind, equals) {
    const shown = this.#shown.get(kind);
    if (shown && equals.some(({ id }) => id === shown.id)) return shown;

    const listed = equals[Math.floor(Math.random() * equals.length)];
    const ask = intentFromJson(this.#network, JSON.stringify(listed.intent));
    if (ask.kind !== 'ask') throw new Error('The node lists something that is not an offer.');
    return { id: verifyIntent(this.#network, ask), ask, kind, total: this.#totalOf(listed) };
  }
}
