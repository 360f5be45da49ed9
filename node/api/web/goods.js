// The account's items: where each one is, and what can be done with it there.
import { onState, state } from "./account.js";
import { cancelButton, onActivity, unsettled } from "./activity.js";
import { button, drawCells, showRows } from "./controls.js";
import { at, make, plain } from "./dom.js";
import { sell } from "./market.js";
import { itemName, mintBesideName, tokenOf } from "./names.js";
import { money } from "./network.js";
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
  if (!state?.items.includes(item)) return ["in the vault, as soon as Solana has finalised it"];

  const where = tokenOf(item) ? "in the vault" : "in this network only";
  const withdraw = tokenOf(item) ? [moveButton("Withdraw", "requestWithdrawal", { item })] : [];
  for (const { id, intent, stalled } of unsettled()) {
    if (intent.kind !== "ask" || intent.item !== item || stalled) continue;
    const cancel = cancelButton(id, intent);
    cancel.dataset.id = id;
    return [`for sale for ${money(intent.amount, intent.mint)}, ${where}`, cancel, ...withdraw];
  }
  return [where, button("Sell", () => sell(item)), ...withdraw];
}

/** @param {string} item */
function drawItem(item) {
  const [where, ...buttons] = placeOf(item);
  const what = make("div", "", make("b", "", itemName(item)), make("span", "soft", mintBesideName(item) + where));
  what.title = plain(item);
  return make("li", "", mark(item), what, ...buttons);
}

function draw() {
  const items = new Set([...tokens.map((token) => token.item), ...(state?.items ?? [])]);
  showRows(at("own"), [...items].map(drawItem));
  at("goods").hidden = items.size === 0;
}

/** Keeps the list of items up to date. */
export function startGoods() {
  onState(draw);
  onVault(draw);
  onActivity(draw);
}
