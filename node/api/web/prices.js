// Replaces the account's old prices for an item, so that none of them defeats a new one.
import { connected, noteDone } from "./account.js";
import { client, money } from "./network.js";
import { PARADOX_ERROR__CLIENT__REFUSED, isParadoxError } from "./paradox.js";

/** @import { Bid, OpenAsk, Price } from "./paradox.js" */

/**
 * Cancels offers, and waits until none of them can be bought. It throws if one is sold first.
 * @param {readonly Pick<OpenAsk, "ask">[]} offers
 * @param {{ signal: AbortSignal }} options
 */
export async function endOffers(offers, options) {
  const cancels = [];
  for (const { ask } of offers) {
    try {
      cancels.push(await client.cancel({ signer: connected(), intent: ask }, options));
      noteDone(`The cancel of your offer for ${money(ask.amount, ask.mint)} was sent.`);
    } catch (cause) {
      if (!isParadoxError(cause, PARADOX_ERROR__CLIENT__REFUSED)) throw cause;
      const price = money(ask.amount, ask.mint);
      throw new Error(`Your offer for ${price} is being sold or cancelled. Look again in a moment.`, { cause });
    }
  }
  for (const cancel of cancels) await client.waitFor(cancel, "confirmed", options);
}

/**
 * Returns the account's open offers for an item in a mint.
 * @param {{ item: string, mint: string }} goods
 * @param {{ signal: AbortSignal }} options
 */
export const offersFor = ({ item, mint }, options) =>
  client.asks({ from: connected().address, item, mint }, options);

/**
 * Ends the account's offers and bids that would defeat a new price.
 * @param {Price} price
 * @param {{ signal: AbortSignal }} options
 * @param {Bid[]} [bids] were signed on other devices.
 */
export async function replacePrices(price, options, bids) {
  const signer = connected();
  const standing = await client.standingPrices({ ...price, wallet: signer.address, bids }, options);

  await endOffers(standing.flatMap(({ ask }) => (ask?.from === signer.address ? [{ ask }] : [])), options);
  for (const { kind, link, amount, mint } of standing) {
    if (kind !== "bid" || !link) continue;

    await client.withdrawBid({ signer, bid: link }, options);
    noteDone(`The withdrawal of your bid of ${money(amount, mint)} was sent.`);
  }
}

/**
 * Describes the standing prices that conflict with a new one, and what signing it does about them.
 * @param {Price} price
 */
async function describeStanding(price) {
  const standing = await client.standingPrices({ ...price, wallet: connected().address });
  const lines = standing.map(({ kind, amount, mint }) => {
    const shown = money(amount, mint);
    if (kind === "bid") return `This replaces your bid of ${shown}, so you first sign its withdrawal.`;
    if (kind === "lot") return `You are auctioning this item from ${shown}. Its bidders could buy this offer instead.`;
    if (price.kind === "bid") return `The item is on offer for ${shown}, so you can buy it now in the market.`;
    return `This replaces your offer for ${shown}, so you first sign its cancel.`;
  });
  return lines.join(" ");
}

/** How long a person must have stopped typing before the node is asked, in milliseconds. */
const typingPause = 300;

/**
 * Shows in a form, while it is filled in, which standing prices conflict with its price.
 * @param {HTMLFormElement} form
 * @param {() => Price} read throws while the form is incomplete.
 */
export function watchStanding(form, read) {
  const line = /** @type {HTMLElement} */ (form.querySelector(".standing"));
  let version = 0;

  const update = async () => {
    const mine = ++version;
    await new Promise((resume) => setTimeout(resume, typingPause));
    if (mine !== version) return;

    const text = await Promise.resolve().then(read).then(describeStanding).catch(() => "");
    if (mine === version) line.textContent = text;
  };
  form.addEventListener("input", update);
  form.addEventListener("reset", update);
}
