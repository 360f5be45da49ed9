// The account's items: where each one is, and what can be done with it there.
import { onState, ownItems, state } from "./account.js";
import { cancelButton, onActivity, openOffers } from "./activity.js";
import { button, drawCells, showRows } from "./controls.js";
import { at, make, plain } from "./dom.js";
import { itemLink, mintBesideName, tokenOf } from "./names.js";
import { money } from "./network.js";
import { priceButton, sell } from "./sell.js";
import { describeWithdrawal, moveButton, onVault, tokens } from "./vault.js";

/**
 * Draws a mark of an item's full name. A picture that its maker chose could imitate another item.
 * @param {string} item
 */
function mark(item) {
  let bits = 7;
  for (const c of item) bits = (Math.imul(bits, 31) + c.charCodeAt(0)) >>> 0;
  const half = Array.from({ length: 5 }, (_, y) => [0, 1, 2].map((x) => (bits >>> (y * 3 + x)) & 1));

  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  drawCells(
    svg,
    half.map(([a, b, c]) => [a, b, c, b, a]),
  );
  svg.setAttribute("fill", `hsl(${bits % 360} 60% 50%)`);
  svg.setAttribute("aria-hidden", "true");
  return svg;
}

/**
 * Returns where an item is, followed by its buttons.
 * @param {string} item
 * @returns {[string, ...HTMLElement[]]}
 */
function placeOf(item) {
  const token = tokens.find((known) => known.item === item);
  if (token && !token.inVault) return ["in your wallet, outside the vault", moveButton("Deposit", "deposit", { item })];
  if (token?.withdrawal) {
    const take = moveButton("Take it", "withdraw", { item }, !token.withdrawal.ready);
    return [describeWithdrawal(token.withdrawal), take, moveButton("Keep it in", "cancelWithdrawal", { item })];
  }
  const settled = state?.items.includes(item);
  if (!ownItems().includes(item)) {
    return [settled ? "sold; the sale is confirmed" : "in the vault, as soon as Solana has finalised it"];
  }

  const where = (tokenOf(item) ? "in the vault" : "in this network only") + (settled ? "" : "; your purchase is confirmed");
  const withdraw = tokenOf(item) && settled ? [moveButton("Withdraw", "requestWithdrawal", { item })] : [];
  const offers = openOffers().filter(({ ask }) => ask.item === item).sort((a, b) => Number(a.ask.amount - b.ask.amount));
  if (offers.length === 0) return [where, button("Sell", () => sell(item)), ...withdraw];

  const [{ id, ask }] = offers;
  const lowest = offers.filter((offer) => offer === offers.find((other) => other.ask.mint === offer.ask.mint));
  const prices = lowest.map((offer) => money(offer.ask.amount, offer.ask.mint)).join(" or ");
  const cancel = cancelButton(id, ask, offers.slice(1));
  cancel.dataset.id = offers.map((offer) => offer.id).join(" ");
  return [`for sale for ${prices}, ${where}`, priceButton(id, ask), cancel, ...withdraw];
}

/** @param {string} item */
function drawItem(item) {
  const [where, ...buttons] = placeOf(item);
  const what = make("div", "", make("b", "", itemLink(item)), make("span", "soft", mintBesideName(item) + where));
  what.title = plain(item);
  return make("li", "", mark(item), what, ...buttons);
}

function draw() {
  const items = new Set([...tokens.map((token) => token.item), ...(state?.items ?? []), ...ownItems()]);
  showRows(at("own"), [...items].map(drawItem));
  at("goods").hidden = items.size === 0;
}

/** Keeps the list of items up to date. */
export function startGoods() {
  onState(draw);
  onVault(draw);
  onActivity(draw);
}
