// The studio's own shop. It keeps a few items of each kind on offer, and refills as they sell. Each
// refill starts from the node's list of offers, so a restart needs no record of them.
import { PARADOX_ERROR__CLIENT__REFUSED, isParadoxError } from '@phantom-paradox/core';

import { issuedOf, listUnsold, unsold } from './inventory.js';
import { client, studio, token } from './network.js';
import { offerReference } from './outbox.js';
import { readItem } from './owners.js';
import { listOffers, readNodes } from './page/nodes.js';
import { mint, nodes } from './settings.js';
import { state } from './state.js';
import { itemName, numberIn } from './stockfile.js';
import { startTask } from './tasks.js';

/** @import { Abortable } from '@phantom-paradox/client' */
/** @import { Listed } from './page/nodes.js' */
/** @import { Kind, Stock } from './stock.js' */

const refillPauseMs = 500;

// An offer is replaced when the studio has signed this many intents since. At 1,024 the client would
// move it, which takes it out of the shop and holds up the payouts until a height has settled.
const maxNonceAge = 640;

// It is also replaced shortly before it expires, since a purchase needs it for a whole window.
const expiryMarginSeconds = 60 + Number(client.file.params.max_wait_ms) / 1000;

// A node pools 64 cancels of a wallet, and with this many the network closes its window.
const maxCancels = 56;

// A cancel that has not settled after this time is sent again.
const cancelMaxAgeMs = 300_000;

export class Shelf {
  #stock;

  /** Set while offers wait to be replaced. New stock would take the nonces for that. */
  #isReplacing = false;

  /**
   * The id of each unsold item's last offer. A node does not list one that is about to settle.
   * @type {Map<string, string>}
   */
  #lastOffers = new Map();

  /**
   * The times of the unsettled cancels, by the ids of their offers.
   * @type {Map<string, number>}
   */
  #cancels = new Map();

  /** @param {Stock} stock */
  constructor(stock) {
    this.#stock = stock;
  }

  advance() {
    startTask('stock', (options) => this.#stock.update(!this.#isReplacing, options), refillPauseMs);
    startTask('shelf', (options) => this.#refill(options), refillPauseMs);
  }

  /** @param {Abortable} options */
  async #refill(options) {
    if (this.#stock.kinds().length === 0 && state.withdrawn.length === 0) return;

    await listUnsold(options);
    const filter = { from: studio.address, issuer: studio.address, show: 'all' };
    const { offers: listed } = await listOffers(nodes, filter);
    const open = listed.filter(({ unbuyable }) => unbuyable !== 'for_good');
    for (const { id, name } of open) this.#lastOffers.set(name, id);

    const newest = await newestNonce();

    // The stock file can change during any wait, and `isOutdated` compares the kinds with it.
    const kinds = this.#stock.kinds();
    const forAnyone = open.filter(({ intent }) => !intent.to);
    const outdated = forAnyone.filter((offer) => isOutdated(offer, kinds, newest));
    const current = forAnyone.filter((offer) => !outdated.includes(offer));
    this.#isReplacing = outdated.length > 0;

    // The new offers come before the old ones go, so that a kind stays in the shop.
    const results = await Promise.allSettled(
      kinds.map((kind) => {
        const offered = current.filter(({ name }) => numberIn(kind.name, name) <= kind.count);
        return this.#offer(kind, kind.offers - offered.length, listed, options);
      }),
    );
    await this.#cancel(outdated, listed, options);

    const failure = results.find((result) => result.status === 'rejected');
    if (failure) throw failure.reason;
  }

  /**
   * Offers the unsold items of a kind with the lowest numbers.
   * @param {Kind} kind
   * @param {number} missing how many
   * @param {Listed[]} listed
   * @param {Abortable} options
   */
  async #offer(kind, missing, listed, options) {
    const last = Math.min(kind.count, issuedOf(kind.name));
    for (let number = 1; number <= last && missing > 0; number++) {
      const name = itemName(kind.name, number);
      const standing = unsold.has(name) && (await this.#standingOf(name, listed, options));

      if (standing === 'free') {
        const reference = offerReference(name, kind.amount);
        const wish = { signer: studio, item: name, mint, amount: BigInt(kind.amount), reference };
        this.#lastOffers.set(name, (await client.ask({ ...wish, renew: 'unpaid' }, options)).id);
        await client.forget(reference); // From here on, the node's list stands for the offer.
      } else if (standing === 'sold') {
        unsold.delete(name);
        this.#lastOffers.delete(name);
      }
      if (standing === 'free' || standing === 'arriving') missing -= 1;
    }
  }

  /**
   * An item gets one offer at a time. The purchase of a second one would wait until it expires.
   * An item is 'arriving' while it or its new offer is not listed yet.
   * @param {string} name
   * @param {Listed[]} listed
   * @param {Abortable} options
   * @returns {Promise<'free' | 'arriving' | 'offered' | 'sold'>}
   */
  async #standingOf(name, listed, options) {
    const own = listed.filter((offer) => offer.name === name);
    if (own.some(({ unbuyable }) => unbuyable !== 'for_good')) return 'offered';

    const found = await readItem(`${studio.address}/${name}`);
    if (!found) return 'arriving';
    if (found.owner !== studio.address || found.confirmed_owner) return 'sold';

    const id = this.#lastOffers.get(name);
    if (!id || own.some((offer) => offer.id === id)) return 'free';

    const status = await client.status(id, options);
    if (status.state === 'settled') return 'sold';
    if (status.state === 'accepted') return 'offered';
    return status.state === 'pending' ? 'arriving' : 'free';
  }

  /**
   * @param {Listed[]} outdated
   * @param {Listed[]} listed
   * @param {Abortable} options
   */
  async #cancel(outdated, listed, options) {
    for (const [id, time] of this.#cancels) {
      const hasEnded = !listed.some((offer) => offer.id === id);
      if (hasEnded || Date.now() > time + cancelMaxAgeMs) this.#cancels.delete(id);
    }

    const due = outdated.filter(({ id }) => !this.#cancels.has(id));
    await Promise.all(
      due.slice(0, Math.max(0, maxCancels - this.#cancels.size)).map(async ({ id }) => {
        await client.cancel({ signer: studio, intent: id }, options).catch((error) => {
          // A refusal means that a sale or another cancel has come first.
          if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) throw error;
        });
        this.#cancels.set(id, Date.now());
      }),
    );
  }
}

/**
 * Returns about the highest nonce that the studio has used. `next` is the first free one, or 0 if
 * none is free, and `taken` marks the used ones after it with a 1.
 */
async function newestNonce() {
  const { floor, next, taken = '' } = await readNodes(nodes, `user/nonce?wallet=${studio.address}`);
  return Number(next) === 0 ? Number(floor) + 1024 : Number(next) + taken.lastIndexOf('1');
}

/**
 * Reports whether the shelf must end an offer. It leaves those of items that no line has named.
 * @param {Listed} offer
 * @param {Kind[]} kinds
 * @param {number} newest the studio's highest nonce
 */
function isOutdated({ name, intent }, kinds, newest) {
  const kind = kinds.find((other) => numberIn(other.name, name) <= other.count);
  if (!kind) {
    const ofFile = [...state.withdrawn, ...state.stock.map((line) => line.name)];
    return ofFile.some((line) => numberIn(line, name) <= issuedOf(line));
  }

  // A card's price applies only to new offers.
  if (intent.mint !== token.mint || intent.amount !== kind.amount) return kind.isOfFile;

  const margin = Math.min(expiryMarginSeconds, (intent.expires - intent.created) / 2);
  return Number(intent.nonce) < newest - maxNonceAge || intent.expires < Date.now() / 1000 + margin;
}
