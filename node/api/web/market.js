// The market: a search of the open offers, one page at a time.
import { onAccount, onState, ownItems, signer, state } from "./account.js";
import { onActivity } from "./activity.js";
import { marketAddress, readKinds, readOffers } from "./browse.js";
import { entryOf, onCards } from "./cards.js";
import { field, formAt, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { readAddress } from "./input.js";
import { readMiss } from "./missed.js";
import { itemName } from "./names.js";
import { client } from "./network.js";
import { explain, followNode, onSubmit } from "./notice.js";
import { drawAsk, nameTokens, onBuy } from "./offers.js";
import { poll } from "./poll.js";
import { spread } from "./spread.js";
import { onVault } from "./vault.js";

/** @import { AskFilter, AskPage, OpenAsk } from "./paradox.js" */

/** The pause between two polls of the offers, in milliseconds. Each verifies their signatures. */
const pause = 5000;

const form = formAt("search");

/**
 * The search, the cursors of its pages up to the one that is shown, and that page once it has been read.
 * @type {{ filter: AskFilter, cursors: (string | undefined)[], page?: AskPage }}
 */
let view = { filter: { goods: "items", order: "price" }, cursors: [] };

/**
 * The offer that the person last chose to buy, and what to show if they have missed it.
 * @type {{ offer: OpenAsk, miss?: import("./missed.js").Miss } | undefined}
 */
let chosen;

function describeEmpty() {
  if (view.page?.next) return "Nothing was found so far. The search continues on the next page.";
  if (view.cursors.length > 0) return "There are no further offers.";
  if (view.filter.name && !at("shop").hidden) return "No offered item has these words in its own name.";
  return view.filter.name || view.filter.issuer ? "No offer matches this search." : "Nothing is for sale.";
}

/**
 * Draws the offers that no catalogue describes below the others, so that no copy stands among the originals.
 * @param {AskPage["asks"]} offers
 */
function drawApart(offers) {
  const unlisted = offers.filter(({ ask }) => entryOf(ask.item).isUnlisted);
  const rows = offers.filter((offer) => !unlisted.includes(offer)).map(drawAsk);
  const caution = make("li", "caution", "Other items. Anyone can issue an item of any name, so check its issuer.");
  return unlisted.length === 0 ? rows : [...rows, caution, ...unlisted.map(drawAsk)];
}

function drawMiss() {
  if (chosen?.miss === undefined) return [];
  const { says, next } = chosen.miss;
  const notice = make("li", "caution", `${itemName(chosen.offer.ask.item)} is no longer on offer. ${says}`);
  return next ? [notice, drawAsk(next)] : [notice];
}

function draw() {
  if (view.page === undefined) return;
  const others = spread(view.page.asks).filter(({ id }) => id !== chosen?.miss?.next?.id);
  const rows = [...drawMiss(), ...drawApart(others)];
  if (view.page.unreadable) rows.push(make("li", "empty", "Some offers are left out: they need a newer wallet page."));
  showRows(at("asks"), rows, describeEmpty());
  at("asks-back").hidden = view.cursors.length === 0;
  at("asks-next").hidden = view.page.next === undefined;
}

async function followChosen() {
  if (chosen && ownItems().includes(chosen.offer.ask.item)) chosen = undefined;
  const asked = chosen;
  if (asked === undefined) return;

  const isNews = asked.miss === undefined;
  asked.miss = await readMiss(await client.status(asked.offer.id), asked.offer.ask, asked.miss);
  draw();
  if (isNews && chosen?.miss) at("asks").firstElementChild?.scrollIntoView({ block: "center" });
}

const look = followNode(async () => {
  if (signer === undefined || at("market").hidden) return undefined;
  const asked = view;
  asked.page = await readOffers(asked.filter, asked.cursors.at(-1)).catch((error) => {
    if (view.page) throw error;
    showRows(at("asks"), [], explain(error));
    return undefined;
  });
  if (asked.page === undefined) return pause;

  draw();
  await Promise.all([nameTokens(asked.page.asks), followChosen()]);
  draw();
  return pause;
});

/** Shows the kinds of the node's catalogues above the first page of offers. Without any, it rests until woken. */
const lookAtKinds = poll(async () => {
  if (signer === undefined || at("market").hidden) return undefined;
  const { filter, cursors } = view;
  const tiles = cursors.length === 0 ? await readKinds(filter) : [];
  showRows(at("kinds"), tiles);
  at("all-kinds").setAttribute("href", marketAddress(filter));
  at("shop").hidden = tiles.length === 0;
  draw();
  return tiles.length > 0 ? pause : undefined;
});

/** @param {typeof view.cursors} cursors */
function turnTo(cursors, filter = view.filter) {
  view = { filter, cursors };
  chosen = undefined;
  form.scrollIntoView({ block: "nearest" });
  look();
  lookAtKinds();
}

async function search() {
  const [goods, order, name, issuer] = ["goods", "order", "name", "issuer"].map((n) => field(form, n).value.trim());
  at("search-items").hidden = goods !== "items";
  const ofItems = goods === "items" && { name, issuer: issuer && readAddress(form, "issuer") };
  turnTo([], /** @type {AskFilter} */ ({ goods, order, ...ofItems }));
}

/** Wires the market. */
export function startMarket() {
  onSubmit(form, search);
  for (const select of form.querySelectorAll("select")) select.onchange = () => form.requestSubmit();
  at("asks-back").onclick = () => turnTo(view.cursors.slice(0, -1));
  at("asks-next").onclick = () => view.page && turnTo([...view.cursors, view.page.next]);

  at("tab-market").addEventListener("click", look);
  at("tab-market").addEventListener("click", lookAtKinds);
  onBuy((offer, button) => {
    chosen = at("asks").contains(button) ? { offer } : undefined; // A link's own section follows its offer.
  });
  onAccount(() => {
    chosen = undefined;
    look();
  });
  onAccount(lookAtKinds);
  onCards(draw);
  onActivity(draw);
  onState(draw);
  onVault(draw);
  onState((before) => {
    if (`${before?.pending} ${before && ownItems(before)}` !== `${state?.pending} ${ownItems()}`) look();
  });
}
