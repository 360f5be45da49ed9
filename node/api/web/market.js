// The market: the open offers, and the form that makes one.
import { connected, onAccount, onState, readState, signer, state } from "./account.js";
import { cancelButton, onActivity, submit } from "./activity.js";
import { button, field, formAt, short, showRows } from "./controls.js";
import { at, make, plain } from "./dom.js";
import { FieldError, readAmount } from "./input.js";
import { itemName, mintBesideName, tokenNames, tokenOf } from "./names.js";
import { client, mintNamed, money } from "./network.js";
import { attempt, onSubmit } from "./notice.js";
import { itemOf, splitItem } from "./paradox.js";
import { poll } from "./poll.js";
import { quote } from "./quote.js";

/** @import { OpenAsk } from "./paradox.js" */

/** The pause between two polls of the offers, in milliseconds. Each verifies all of their signatures. */
const pause = 10_000;
/** How many sellers one poll asks for names. Calls to the chain are limited, and deposits need them too. */
const sellersPerPoll = 3;

const form = formAt("sell");

/** @type {readonly OpenAsk[] | undefined} */
let asks;

/**
 * Shows the form that sells an item.
 * @param {string} item
 */
export function sell(item) {
  at("tab-market").click();
  field(form, "item").value = item;
  field(form, "amount").focus();
}

/**
 * Looks up the names of offered tokens.
 * @param {readonly OpenAsk[]} offers
 */
async function nameTokens(offers) {
  const unnamed = offers.map(({ ask }) => ask).filter(({ item }) => tokenOf(item) && !tokenNames.has(item));
  for (const seller of [...new Set(unnamed.map((ask) => ask.from))].slice(0, sellersPerPoll)) {
    for (const ask of unnamed) if (ask.from === seller) tokenNames.set(ask.item, "");
    for (const { item, name } of await client.vaultItems(seller).catch(() => [])) tokenNames.set(item, name);
  }
}

/** @param {OpenAsk} offer @param {string} name */
async function buy({ id, ask: { mint, amount } }, name) {
  await readState();
  const { warning } = quote(amount, mint);
  if (warning) throw new Error(`${warning} Nothing was signed.`);
  const what = `Buy ${name} for ${money(amount, mint)}`;
  await submit((options) => client.buy({ signer: connected(), ask: id, mint, amount }, options), what);
}

/** @param {OpenAsk} offer */
function drawAsk(offer) {
  const { id, ask } = offer;
  const name = ask.quantity === undefined ? itemName(ask.item) : money(ask.quantity, ask.item);
  const price = money(ask.amount, ask.mint);
  const [issuer] = ask.item.split("/");
  const origin =
    ask.quantity !== undefined || issuer === ask.from
      ? ""
      : tokenOf(ask.item)
        ? ", its token is in the vault"
        : `, made by ${short(issuer)}`;

  const own = ask.from === signer?.address;
  const { fee, balance } = quote(ask.amount, ask.mint);
  const cost = own
    ? `your offer for ${price}`
    : `plus a fee of ${money(fee, ask.mint)}; you have ${money(balance ?? 0n, ask.mint)}`;
  const from = make("span", "soft", `${mintBesideName(ask.item)}from ${short(ask.from)}${origin}`);
  const what = make("div", "", make("b", "", name), from, make("span", "soft", cost));
  what.title = plain(ask.item);

  const reserved = ask.to !== undefined && ask.to !== signer?.address;
  const action = own
    ? cancelButton(id, ask)
    : button(`Buy for ${price}`, (pressed) => attempt(pressed, () => buy(offer, name)), reserved);
  const row = make("li", "", what, action);
  row.dataset.id = id;
  return row;
}

function draw() {
  if (asks !== undefined) showRows(at("asks"), asks.map(drawAsk), "Nothing is for sale.");
}

const look = poll(async () => {
  if (signer === undefined || at("market").hidden) return undefined;
  asks = await client.asks();
  draw();
  await nameTokens(asks);
  draw();
  return pause;
});

async function offer() {
  const seller = connected();
  const item = itemOf(seller.address, field(form, "item").value.trim());
  if (splitItem(item) === undefined)
    throw new FieldError(field(form, "item"), "Choose one of your items from the list.");

  const mint = mintNamed(field(form, "mint").value);
  const ask = { signer: seller, item, mint: mint.mint, amount: readAmount(form, mint) };
  await submit((options) => client.ask(ask, options));
  field(form, "item").value = field(form, "amount").value = "";
  look();
}

/** Wires the market. */
export function startMarket() {
  onSubmit(form, offer);
  at("tab-market").addEventListener("click", look);
  onAccount(look);
  onActivity(draw);
  onState((before) => {
    if (`${before?.pending} ${before?.items}` === `${state?.pending} ${state?.items}`) return;
    at("items").replaceChildren(...(state?.items ?? []).map((item) => new Option("", item)));
    look();
  });
}
