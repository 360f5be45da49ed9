// The account's items: where each one is, and what can be done with it there.
import { onState, ownItems, state } from "./account.js";
import { cancelButton, onActivity, openOffers } from "./activity.js";
import { onCards } from "./cards.js";
import { button, showRows } from "./controls.js";
import { at, make, plain } from "./dom.js";
import { drawArt, drawName, drawOrigin } from "./labels.js";
import { tokenOf } from "./names.js";
import { money } from "./network.js";
import { priceButton, sell } from "./sell.js";
import { describeWithdrawal, moveButton, onVault, tokens } from "./vault.js";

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
    if (settled) return ["sold; the sale is confirmed"];
    return ["in the vault; this node has not counted it yet", moveButton("Withdraw", "requestWithdrawal", { item })];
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
  const origin = drawOrigin(item, { ofToken: "a token from Solana" });
  const what = make("div", "", drawName(item), origin, make("span", "soft", where));
  what.title = plain(item);
  return make("li", "", drawArt(item), what, ...buttons);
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
  onCards(draw);
}
