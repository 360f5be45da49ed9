// What a buyer sees who has missed an item: a sentence, and the next offer of its kind. Nothing here signs.
import { isSigning, ownItems, signer } from "./account.js";
import { readUnsettled } from "./activity.js";
import { readKind } from "./browse.js";
import { isIssuer } from "./names.js";
import { client } from "./network.js";
import { hasRun, readOffer, signedBuys } from "./offers.js";

/** @import { AskIntent, IntentStatus, OpenAsk } from "./paradox.js" */

/**
 * @typedef {object} Miss
 * @property {string} says
 * @property {OpenAsk} [next] is absent while the first purchase can still settle.
 */

/** How many offers one poll verifies in its search for an open one. Each takes two requests. */
const mostCandidates = 3;

/**
 * The offers that have ended without the purchase that an account has signed, by account and id. Nothing can change
 * that, so the page stops asking about both.
 * @type {Map<string, IntentStatus>}
 */
const lost = new Map();

/**
 * Returns an offer as `readOffer` would, if the account's purchase of it has failed for good.
 * @param {string} id
 */
export function lostOffer(id) {
  const status = lost.get(`${signer?.address} ${id}`);
  return status && { status, asks: [] };
}

/**
 * Returns what has become of the account's purchases of an offer that has closed.
 * @param {IntentStatus} offer
 * @param {string} item
 * @returns {Promise<"won" | "undecided" | "lost" | "unsigned">}
 */
async function readOutcome(offer, item) {
  if (lostOffer(offer.id)) return "lost";

  const name = `${signer?.address} ${offer.id}`;
  await readUnsettled(); // It comes after the offer's status, so it includes a sale to another device of the account.
  if (ownItems().includes(item)) return "won";

  const buys = await Promise.all((await signedBuys([offer.id, offer.successor])).map((id) => client.status(id)));
  if (buys.length === 0) return "unsigned";
  if (buys.some(hasRun)) return "won";

  // A purchase that no node has can still be sent, and would settle if the other sale were undone.
  const isFinal = offer.state === "settled" || offer.state === "dropped";
  const isLost = buys.every(({ state }) => state === "dropped" || (state === "unknown" && isFinal));
  if (isLost && isFinal) lost.set(name, offer);
  return isLost ? "lost" : "undecided";
}

/**
 * Finds one of the cheapest offers of an ask's kind. Terms can make a resale cost more than its price, so with terms
 * a customer of the studio is offered the studio's next.
 * @param {AskIntent} missed
 * @param {string} opening begins what the result says.
 * @returns {Promise<Miss | undefined>}
 */
async function findNext({ item, mint, from }, opening) {
  const kind = await readKind(item, mint);
  if (kind === undefined) return undefined;

  const offers = kind.offers.filter(({ seller }) => seller !== signer?.address);
  const preferred = kind.card.terms && isIssuer(from, item) ? offers.filter(({ seller }) => seller === from) : [];
  for (const { id } of (preferred.length > 0 ? preferred : offers).slice(0, mostCandidates)) {
    const [next] = (await readOffer(id)).asks;
    if (next && isIssuer(item.split("/")[0], next.ask.item)) {
      return { says: `${opening}Here is the next offer of its kind.`, next };
    }
  }
  return { says: `${opening}The next offer of its kind will appear here.` };
}

/**
 * Returns what to show a buyer who has missed an offer, or nothing if it is still open or they have bought it.
 * @param {IntentStatus} offer
 * @param {AskIntent} ask is that offer's.
 * @param {Miss} [shown] is the previous result. Its offer stays while it is open, so that the button does not change.
 * @returns {Promise<Miss | undefined>}
 */
export async function readMiss(offer, ask, shown) {
  const buyer = signer?.address;
  const hasClosed = hasRun(offer) || offer.state === "dropped" || (offer.state === "pending" && offer.why?.stalled);
  if (!hasClosed || buyer === undefined || buyer === ask.from || ask.quantity !== undefined) return undefined;
  if (isSigning()) return undefined; // The wallet may be about to sign a purchase of this offer.

  const outcome = await readOutcome(offer, ask.item);
  if (outcome === "won") return undefined;
  if (outcome === "undecided") return { says: "Your purchase can still go through, so wait before you buy another." };

  const isStillOpen = shown?.next && (await readOffer(shown.next.id)).asks.length > 0;
  const miss = isStillOpen ? shown : await findNext(ask, outcome === "lost" ? "You paid nothing. " : "");
  return buyer === signer?.address && !isSigning() ? miss : undefined;
}
