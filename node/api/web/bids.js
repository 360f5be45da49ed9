// The lists of the account's bids, of its lots, and of the bids that it has received.
import { connected, onAccount, ownItems, refresh, signSteps, signer, state } from "./account.js";
import { endLot, endedLots, keptBids, lastDamaged, removeBid, signedBy } from "./bidstore.js";
import { onCards } from "./cards.js";
import { button, copies, link, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { drawArt, drawConditions, drawName, drawOrigin } from "./labels.js";
import { publicPage } from "./links.js";
import { itemName } from "./names.js";
import { client, money } from "./network.js";
import { attempt, failed, report } from "./notice.js";
import { describeParts, partsOfSale } from "./payees.js";
import { poll } from "./poll.js";
import { dateOf, endsIn, secondsUntil } from "./time.js";

/** @import { Bid, Lot, ParadoxClient } from "./paradox.js" */

/** The pause between two polls, in milliseconds, and how many bids one asks about. Each takes some ten requests. */
const [pause, perPoll] = [2000, 3];

/** What the node last said about each bid, by id. @type {Map<string, Awaited<ReturnType<ParadoxClient["bidStatus"]>>>} */
const statuses = new Map();
/** The time of each bid's next turn in a poll, by id. @type {Map<string, number>} */
const due = new Map();
/** The ids of the bids whose last poll has failed. @type {Set<string>} */
const unanswered = new Set();

const words = { open: "Open", uncovered: "Not covered", closing: "Closing", won: "Won", over: "Over" };

/** @param {Bid} bid */
const stateOf = (bid) => statuses.get(bid.id)?.state;

/** @param {Bid} bid */
const hasEnded = (bid) => stateOf(bid) === "won" || stateOf(bid) === "over";

/** @template {{ id: string }} T @param {T[]} list */
const distinct = (list) => [...new Map(list.map((one) => [one.id, one])).values()];

/** @param {Lot} lot */
export const describeLot = ({ least, step, mint, ends }) =>
  `from ${money(least, mint)}${step > 1n ? ` in steps of ${money(step, mint)}` : ""}, ${endsIn(ends)}`;

/**
 * Returns a text, followed by who gets what of a bid if it pays a royalty.
 * @param {string} text
 * @param {Bid} bid
 */
function withParts(text, { terms, amount }) {
  const parts = describeParts(partsOfSale({ ...terms, amount }));
  return parts ? `${text.replace(/\.$/, "")}. ${parts}` : text;
}

/** @param {Bid} bid */
const describeSale = (bid) =>
  withParts(`Sold ${itemName(bid.item)} to ${short(bid.bidder)} for ${money(bid.amount, bid.mint)}.`, bid);

/**
 * Returns a button that has something signed, and reports the text that its task returns.
 * @param {string} label
 * @param {(options: { signal: AbortSignal }) => Promise<string>} task
 */
const signButton = (label, task) =>
  button(label, (pressed) =>
    attempt(pressed, async () => {
      report(await signSteps(task));
      due.clear();
      refresh();
      refreshBids();
    }),
  );

/**
 * Returns the buttons that pass on a lot or a bid. The link leads to this node's page, wherever it came from.
 * @param {Lot | Bid} signed
 */
function shareButtons(signed) {
  const address = `${publicPage}#${signed.link.split("#").at(-1)}`;
  const copy = button("Copy link", () => {});
  copies(copy, () => address);
  if (!("bidder" in signed)) return [copy];

  const file = link("", `data:text/plain,${encodeURIComponent(`${address}\n`)}`);
  file.setAttribute("download", `bid-${signed.id.slice(-8)}.txt`);
  return [copy, button("Save file", () => file.click())];
}

/** @param {Lot | Bid} signed @param {HTMLElement[]} lines @param {HTMLElement[]} buttons */
function drawRow(signed, lines, buttons) {
  const row = make("li", "", make("div", "", ...lines), make("p", "", ...buttons));
  row.dataset.id = signed.id;
  return row;
}

/**
 * Draws a row with the label of its item.
 * @param {Lot | Bid} signed
 * @param {{ before: string, after: string, state: string }} words stand before its name, after its origin, and below.
 * @param {HTMLElement[]} buttons
 */
function drawItemRow(signed, { before, after, state }, buttons) {
  const { item } = signed;
  const lines = [drawName(item, before), drawOrigin(item, { after, seller: signed.seller }), make("span", "soft", state)];
  const row = drawRow(signed, [...lines, ...drawConditions(item)], buttons);
  row.prepend(drawArt(item));
  return row;
}

/** @param {Bid} bid */
function describeState(bid) {
  const status = statuses.get(bid.id);
  if (unanswered.has(bid.id) && status?.state !== "won") return "Not known now: the node does not answer";
  if (status === undefined) return "Checking…";
  if (status.state === "open") return withParts(`Open, ${endsIn(bid.expires)}`, bid);
  return `${words[status.state]}: ${status.detail}`;
}

/** @param {Bid} bid */
function drawMade(bid) {
  const withdraw = signButton("Withdraw", async (options) => {
    await client.withdrawBid({ signer: connected(), bid }, options);
    return `Your bid of ${money(bid.amount, bid.mint)} on ${itemName(bid.item)} is withdrawn.`;
  });
  const auction = bid.lot ? `; the auction ${endsIn(bid.lot.ends)}` : "";
  const after = `sold by ${short(bid.seller)}${auction}`;
  const buttons = hasEnded(bid) ? [] : [...shareButtons(bid), withdraw];
  return drawItemRow(bid, { before: `${money(bid.amount, bid.mint)} for `, after, state: describeState(bid) }, buttons);
}

/** @param {Bid} bid */
function drawReceived(bid) {
  const price = money(bid.amount, bid.mint);
  const remove = button("Remove", () => {
    removeBid(bid);
    refreshBids();
  });
  const buttons = stateOf(bid) === "won" || stateOf(bid) === "closing" ? [] : [remove];
  if (bid.lot) {
    const lines = [make("b", "", `${price} from ${short(bid.bidder)}`), make("span", "soft", describeState(bid))];
    return Object.assign(drawRow(bid, lines, buttons), { className: "on-lot" });
  }

  const accept = signButton(`Sell for ${price}`, async (options) => {
    await client.acceptBid({ signer: connected(), bid }, options);
    return describeSale(bid);
  });
  const text = { before: `${price} for `, after: `bid by ${short(bid.bidder)}`, state: describeState(bid) };
  return drawItemRow(bid, text, hasEnded(bid) ? buttons : [accept, ...buttons]);
}

/** @param {Lot} lot @param {{ signal: AbortSignal }} options */
async function close(lot, options) {
  const bids = keptBids().filter((bid) => bid.lot?.id === lot.id);
  const { sale, skipped } = await client.closeLot({ signer: connected(), lot, bids }, options);
  if (sale === undefined) throw new Error(`Nothing was sold: ${skipped[0]?.reason ?? "add the bids below first"}`);
  return describeSale(sale.bid);
}

/**
 * Returns a reminder of a damaged link that has arrived since a lot was opened, or "".
 * @param {Lot} lot
 */
function describeDamaged(lot) {
  const time = lastDamaged();
  if (time < Number(lot.opened) * 1000) return "";
  return ` A link that you added on ${dateOf(time / 1000)} was damaged, so check that no bid is missing.`;
}

/**
 * Describes a lot that its seller has ended. No node carries lots, so only the seller can tell the bidders.
 * @param {Lot} lot
 */
const describeEnded = (lot) =>
  `You ended the auction of ${itemName(lot.item)}, and nothing is sold. Tell the bidders that their bids stand until ` +
  `${dateOf(lot.expires)}, unless they withdraw them.`;

/** @param {Lot} lot */
const endButton = (lot) =>
  button("End the auction", (pressed) =>
    attempt(pressed, async () => {
      endLot(lot);
      report(describeEnded(lot));
      refreshBids();
    }),
  );

/**
 * Returns how far a lot is, followed by its buttons.
 * @param {Lot} lot
 * @param {Bid[]} bids
 * @returns {[string, ...HTMLElement[]]}
 */
function stageOf(lot, bids) {
  const winner = bids.find((bid) => stateOf(bid) === "won");
  if (winner) return [describeSale(winner)];
  if (state && !ownItems().includes(lot.item)) return ["It is closed, because you no longer own the item."];
  if (endedLots().includes(lot.id)) return [describeEnded(lot)];
  if (secondsUntil(lot.ends) > 0) {
    return ["Send its link to bidders, and close it when it ends.", ...shareButtons(lot), endButton(lot)];
  }

  const { slice_ms: slices, max_wait_ms: wait } = client.file.params;
  const last = lot.expires - BigInt(slices ? Math.ceil(wait / 1000) : 0); // the sale must settle in time
  if (secondsUntil(last) <= 0) return ["It can no longer be closed."];

  const best = bids.find((bid) => !hasEnded(bid) && stateOf(bid) !== "uncovered");
  const price = best
    ? withParts(`The best bid is ${money(best.amount, best.mint)}.`, best)
    : "No bid in the list can pay now.";
  const sell = signButton("Close and sell", (options) => close(lot, options));
  return [`${price}${describeDamaged(lot)} The time to close it ${endsIn(last)}.`, sell, endButton(lot)];
}

/** @param {Lot} lot @param {Bid[]} received */
function drawLot(lot, received) {
  const bids = received.filter((bid) => bid.lot?.id === lot.id).sort((a, b) => Number(b.amount - a.amount));
  const [stage, ...buttons] = stageOf(lot, bids);
  const text = { before: "Auction of ", after: describeLot(lot), state: stage };
  return [drawItemRow(lot, text, buttons), ...bids.map(drawReceived)];
}

/** @param {Bid[]} bids @param {readonly Lot[]} opened */
function draw(bids, opened) {
  const made = bids.filter((bid) => bid.bidder === signer?.address).sort((a, b) => Number(b.placed - a.placed));
  showRows(at("made-bids"), made.map(drawMade), "To bid, open an item's page or the link of an auction.");

  // A bid contains its lot, so another device can close that.
  const received = bids.filter((bid) => bid.seller === signer?.address);
  const lots = distinct([...opened, ...received.flatMap((bid) => bid.lot ?? [])]).sort((a, b) => Number(b.ends - a.ends));
  const direct = received.filter((bid) => bid.lot === undefined).map(drawReceived);
  showRows(at("lots"), [...lots.flatMap((lot) => drawLot(lot, received)), ...direct], "There are none in this browser.");
}

/** @param {Bid} bid */
async function update(bid) {
  due.set(bid.id, Date.now() + (hasEnded(bid) ? 15 * pause : 0));
  try {
    statuses.set(bid.id, await client.bidStatus(bid));
    unanswered.delete(bid.id);
  } catch {
    unanswered.add(bid.id);
  }
}

/** Reads the lists as soon as possible. */
export const refreshBids = poll(async () => {
  if (signer === undefined || at("bids").hidden) return undefined;
  const { address } = signer;
  const [kept, { made, lots }] = [keptBids(), await signedBy(address)];
  const bids = distinct([...kept, ...made]);
  if (signer?.address === address) draw(bids, lots);

  const next = bids.toSorted((a, b) => (due.get(a.id) ?? 0) - (due.get(b.id) ?? 0) || Number(b.amount - a.amount));
  await Promise.all(next.slice(0, perPoll).map(update));
  if (signer?.address === address) draw(bids, lots);
  return pause;
}, failed);

/** Keeps the lists up to date. */
export function startBids() {
  at("tab-bids").addEventListener("click", refreshBids);
  onCards(refreshBids);
  onAccount(() => {
    draw([], []);
    refreshBids();
  });
}
