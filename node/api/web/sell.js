// The forms that issue an item, offer one, and change the price of an offer.
import { connected, onAccount, onState, ownItems, signSteps } from "./account.js";
import { submit } from "./activity.js";
import { onCards } from "./cards.js";
import { button, clearLater, field, formAt, showRows } from "./controls.js";
import { at, plain } from "./dom.js";
import { refuseReceiveOnly } from "./entry.js";
import { Filling } from "./filling.js";
import { FieldError, readAmount } from "./input.js";
import { menuText } from "./labels.js";
import { goodsName, isIssuer } from "./names.js";
import { client, mintNamed, money } from "./network.js";
import { onSubmit } from "./notice.js";
import {
  PARADOX_ERROR__SIGNER__REFUSED,
  isParadoxError,
  parseRoyalty,
  scaleShares,
  sharesVersion,
  splitItem,
} from "./paradox.js";
import { addPreview } from "./preview.js";
import { endOffers, offersFor, replacePrices, watchStanding } from "./prices.js";
import { watchProceeds } from "./proceeds.js";
import { lifetimeOptions } from "./time.js";

/** @import { AskIntent, Price } from "./paradox.js" */

const [sellForm, priceForm, issueForm] = ["sell", "reprice", "issue"].map(formAt);

/** The offer whose price is being changed. @type {AskIntent | undefined} */
let repriced;

/**
 * Shows the form that sells an item.
 * @param {string} item
 */
export function sell(item) {
  at("tab-market").click();
  field(sellForm, "item").value = item;
  sellForm.dispatchEvent(new Event("input"));
  field(sellForm, "amount").focus();
}

/**
 * Returns the item that the person has picked in a form.
 * @param {HTMLFormElement} form
 */
export function readItem(form) {
  const choice = field(form, "item");
  if (choice.value === "") throw new FieldError(choice, "Choose one of your items.");
  return choice.value;
}

/** Lists the account's items in each form. If the chosen one has gone, no other takes its place. */
function drawChoices() {
  const items = ownItems().toSorted();
  for (const select of document.querySelectorAll("select")) {
    if (select.name !== "item") continue;
    const chosen = select.value;
    const options = items.map((item) => new Option(plain(menuText(item)), item));
    showRows(select, [new Option(items.length > 0 ? "Choose an item" : "You have no items", ""), ...options]);
    if (select.value !== chosen) select.value = items.includes(chosen) ? chosen : "";
    if (select.value !== chosen) select.form?.dispatchEvent(new Event("input"));
  }
}

/** @returns {Price} */
function readOffer() {
  const mint = mintNamed(field(sellForm, "mint").value);
  return { kind: "ask", item: readItem(sellForm), mint: mint.mint, amount: readAmount(sellForm, mint) };
}

/** @param {Filling} filling */
async function offer(filling) {
  const { item, mint, amount } = readOffer();
  const lifetime = Number(field(sellForm, "lifetime").value);
  const reference = filling.update();
  const clear = clearLater(sellForm, "amount", "item");
  await submit(async (options) => {
    await replacePrices({ kind: "ask", item, mint, amount }, options);
    const ask = { signer: connected(), item, mint, amount, lifetime };
    return filling.send(reference, (terms) => client.ask({ ...ask, ...terms }, options));
  });
  clear();
}

function closePriceForm() {
  priceForm.hidden = true;
  priceForm.reset();
}

/** Returns the sale at the new price. Its shares keep their proportions, and the royalty is computed anew. */
function readNewPrice() {
  if (repriced === undefined) throw new Error("Choose an offer first.");

  const { from: seller, item, mint, shares = [] } = repriced;
  const amount = readAmount(priceForm, mintNamed(mint));
  const kept = shares.filter(({ to }) => !isIssuer(to, item));
  return { seller, item, mint, amount, shares: scaleShares(kept, repriced.amount, amount) };
}

/** @param {string} id @param {AskIntent} ask */
async function changePrice(id, ask) {
  const wish = { signer: connected(), ask: id, amount: readAmount(priceForm, mintNamed(ask.mint)) };
  if (ask.quantity !== undefined) refuseReceiveOnly(ask.item); // The new offer would sell tokens out of that entry.
  const [shown, typed] = [priceForm.onsubmit, field(priceForm, "amount").value];

  /** @param {{ signal: AbortSignal }} options */
  const replace = async (options) => {
    const offers = ask.quantity === undefined ? await offersFor(ask, options) : [];
    await endOffers(offers.filter((other) => other.id !== id && other.ask.amount < wish.amount), options);
    return client.changePrice(wish, options);
  };

  try {
    await submit(replace, undefined, signSteps);
  } catch (error) {
    const causes = [error, error instanceof Error && error.cause];
    if (!causes.some((cause) => isParadoxError(cause, PARADOX_ERROR__SIGNER__REFUSED))) throw error;

    const { successor } = await client.status(id);
    const listed = await client.asks({ from: ask.from, item: ask.item });
    if (listed.some((open) => open.id === id || open.id === successor)) throw error;

    closePriceForm();
    throw new Error("The old offer has ended, and your wallet did not sign the new one. Offer it again.", {
      cause: error,
    });
  }

  // The person may have begun to change another price meanwhile.
  if (priceForm.onsubmit === shown && field(priceForm, "amount").value === typed) closePriceForm();
}

/**
 * Returns the button that shows the form for a new price.
 * @param {string} id
 * @param {AskIntent} ask
 */
export const priceButton = (id, ask) =>
  button("Change price", () => {
    const wait = ask.quantity === undefined ? "" : " Keep this page open until the cancel has settled.";
    at("reprice-text").textContent = plain(
      `${goodsName(ask)} is on offer for ${money(ask.amount, ask.mint)}. ` +
        `You sign twice: to cancel this offer, and to make the new one.${wait}`,
    );
    onSubmit(priceForm, () => changePrice(id, ask));
    repriced = ask;

    at("tab-market").click();
    priceForm.reset();
    priceForm.hidden = false;
    priceForm.dataset.item = ask.quantity === undefined ? ask.item : "";
    priceForm.dispatchEvent(new Event("input"));
    field(priceForm, "amount").focus();
  });

/** Returns the royalty that the person has typed. The percent sign is required, since 0.05 could mean 5%. */
function readRoyalty() {
  const input = field(issueForm, "royalty");
  try {
    return parseRoyalty(input.value.replace(/\s*(%?)\s*$/, "$1").trim().replace(",", ".") || undefined);
  } catch {
    throw new FieldError(input, "Enter a percentage up to 25%, such as 5% or 2.5%, or leave it empty.");
  }
}

async function issue() {
  const [signer, name] = [connected(), field(issueForm, "name")];
  const item = `${signer.address}/${name.value.trim()}`;
  if (splitItem(item) === undefined) {
    throw new FieldError(name, "A name has 1 to 64 English letters, digits, dots, hyphens or underscores.");
  }
  const royalty = readRoyalty();
  const clear = clearLater(issueForm, "name");
  await submit((options) => client.issue({ signer, item, ...(royalty > 0n && { royalty }) }, options));
  clear();
}

/** Wires the forms. */
export function startSell() {
  field(sellForm, "lifetime").append(...lifetimeOptions(client.file.maxAge.ask));
  const filling = new Filling(sellForm);
  onSubmit(sellForm, () => offer(filling));
  watchStanding(sellForm, readOffer);
  watchProceeds(sellForm, () => ({ ...readOffer(), seller: connected().address }));
  watchProceeds(priceForm, readNewPrice);
  addPreview(sellForm, () => field(sellForm, "item").value);
  addPreview(priceForm, () => priceForm.dataset.item ?? "");
  onSubmit(issueForm, issue);
  at("issue-royalty").hidden = client.file.version < sharesVersion;
  at("reprice-keep").onclick = closePriceForm;
  onAccount(closePriceForm);
  onAccount(drawChoices);
  onState(drawChoices);
  onState((before) => before ?? filling.restore()); // The menu has the account's items only now.
  onCards(drawChoices);
}
