// The form that bids on an item or a lot.
import { connected, signSteps } from "./account.js";
import { checkRules } from "./amended.js";
import { showBids } from "./auctions.js";
import { keptBids } from "./bidstore.js";
import { field, formAt } from "./controls.js";
import { at } from "./dom.js";
import { FieldError, readAmount } from "./input.js";
import { readPublicPage } from "./links.js";
import { client, mintNamed, money } from "./network.js";
import { onSubmit, report } from "./notice.js";
import { checkFunds } from "./offers.js";
import { formatDecimal } from "./paradox.js";
import { replacePrices, watchStanding } from "./prices.js";
import { watchProceeds } from "./proceeds.js";
import { quote, showQuote } from "./quote.js";

/** @import { Lot } from "./paradox.js" */

const form = formAt("bid");

/** What the form bids on. @type {{ item: string, lot?: Lot }} */
let shown = { item: "" };

watchStanding(form, () => ({ kind: "bid", item: shown.item, ...readPrice(shown.lot) }));
watchProceeds(form, () => {
  const { item, lot } = shown;
  return { item, ...readPrice(lot), ...(lot && { seller: lot.seller, royalty: lot.royalty ?? 0n }) };
});

/** @param {Lot} [lot] */
function readPrice(lot) {
  const mint = mintNamed(lot?.mint ?? field(form, "mint").value);
  const amount = readAmount(form, mint);
  if (lot === undefined) return { mint: mint.mint, amount };

  const allowed = amount < lot.least ? lot.least : amount - ((amount - lot.least) % lot.step);
  if (amount !== allowed) {
    const rule = `Bids begin at ${money(lot.least, lot.mint)} and rise in steps of ${money(lot.step, lot.mint)}.`;
    throw new FieldError(field(form, "amount"), rule, formatDecimal(allowed, mint.decimals));
  }
  return { mint: mint.mint, amount };
}

/** @param {{ item: string, lot?: Lot }} target */
async function bid({ item, lot }) {
  const [signer, { mint, amount }] = [connected(), readPrice(lot)];
  const page = await readPublicPage();
  await checkFunds(amount, mint);

  // No node sees a bid, so one at an old fee would fail only when the seller takes it.
  const changed = await checkRules();
  if (changed) throw new Error(`${changed} Nothing was signed. Reload the page, and bid again.`);

  const terms = lot ? { lot, bids: keptBids().filter((kept) => kept.lot?.id === lot.id) } : { item, mint };
  await signSteps(async (options) => {
    await replacePrices({ kind: "bid", item, mint, amount }, options, keptBids());
    return client.bid({ signer, amount, page, ...terms }, options);
  });
  showBids();
  report(`Your bid of ${money(amount, mint)} is signed. Now send its link or its file to the seller.`);
}

/** @param {Lot} [lot] */
function drawCost(lot) {
  try {
    const { amount, mint } = readPrice(lot);
    showQuote(at("bid-quote"), quote(amount, mint));
  } catch {
    at("bid-quote").replaceChildren(); // the person may still be typing
  }
}

/**
 * Shows the form for an item or a lot, or hides it.
 * @param {{ item: string, lot?: Lot }} [target]
 */
export function showBidForm(target) {
  form.hidden = target === undefined;
  if (target === undefined) {
    form.reset();
    return;
  }

  shown = target;
  const { lot } = target;
  field(form, "mint").disabled = lot !== undefined;
  if (lot) field(form, "mint").value = mintNamed(lot.mint).symbol;
  at("bid-tries").textContent = lot && lot.tries > 1 ? `You sign ${lot.tries} times, and pay at most once.` : "";

  onSubmit(form, () => bid(target));
  form.oninput = () => drawCost(lot);
  drawCost(lot);
}
