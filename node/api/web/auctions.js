// The forms that open an auction and take bids.
import { connected, signIntent } from "./account.js";
import { refreshBids } from "./bids.js";
import { keepBid, mostBids } from "./bidstore.js";
import { clearLater, field, formAt } from "./controls.js";
import { at } from "./dom.js";
import { readAmount } from "./input.js";
import { ownPage, readPublicPage } from "./links.js";
import { client, mintNamed, money } from "./network.js";
import { explain, failed, onSubmit, quiet, report } from "./notice.js";
import { findLinks } from "./paradox.js";
import { addPreview } from "./preview.js";
import { replacePrices, watchStanding } from "./prices.js";
import { watchProceeds } from "./proceeds.js";
import { readItem } from "./sell.js";

/** @import { Price } from "./paradox.js" */

/** The most bytes that are read from files, which is more than the most bids need. */
const mostBytes = 1 << 20;

const [lotForm, takeForm] = ["lot", "take"].map(formAt);

/** Leaves the link that the page has opened, and shows the lists of bids. */
export function showBids() {
  history.replaceState(null, "", ownPage);
  window.dispatchEvent(new Event("hashchange"));
  at("tab-bids").click();
  at("wishes").scrollIntoView();
}

/**
 * Returns the links of bids in a text. A text without any counts as a damaged one.
 * @param {string} text
 */
function bidsIn(text) {
  const found = findLinks(text).filter((link) => !link.startsWith("#lot:"));
  return found.length > 0 ? found : [text];
}

/**
 * Keeps the good bids of a text, and then throws if there were others.
 * @param {string} text
 */
export function takeBids(text) {
  // In a plain list, which has one word per line, every line counts as a link.
  const parts = /\S[^\S\n]+\S/.test(text) ? [text] : (text.match(/\S+/g) ?? []);
  const links = [...new Set(parts.flatMap(bidsIn))];
  if (links.length === 0) throw new Error("Paste the link of a bid, or choose a file with such links.");
  if (links.length > mostBids) throw new Error(`This page takes ${mostBids} bids. paradox auction close takes more.`);

  const reasons = [];
  for (const link of links) {
    try {
      keepBid(link);
    } catch (error) {
      reasons.push(explain(error));
    }
  }

  refreshBids();
  const refused = links.length === 1 ? "The bid was" : `${reasons.length} of ${links.length} bids were`;
  if (reasons.length > 0) throw new Error(`${refused} not added. ${reasons[0]}`);
  report(links.length === 1 ? "The bid is in your list." : `The ${links.length} bids are in your list.`);
}

async function takeLinks() {
  takeBids(field(takeForm, "links").value);
  takeForm.reset();
}

async function takeFiles() {
  const all = new Blob([...(field(takeForm, "files").files ?? [])].flatMap((file) => [file, "\n"]));
  field(takeForm, "files").value = ""; // so that the same file can be chosen again
  quiet();
  if (all.size > mostBytes) throw new Error("That is too large for a list of bids, which has at most 1 MiB.");
  takeBids(await all.text());
}

/** @returns {Price} */
function readLeast() {
  const mint = mintNamed(field(lotForm, "mint").value);
  return { kind: "lot", item: readItem(lotForm), mint: mint.mint, amount: readAmount(lotForm, mint, "least") };
}

async function openLot() {
  const price = readLeast();
  const mint = mintNamed(price.mint);
  const clear = clearLater(lotForm, "item", "least", "step");
  const lot = {
    signer: connected(),
    item: price.item,
    mint: mint.mint,
    least: price.amount,
    step: field(lotForm, "step").value.trim() === "" ? 1n : readAmount(lotForm, mint, "step"),
    duration: Number(field(lotForm, "duration").value),
    page: await readPublicPage(),
  };
  await signIntent(async (options) => {
    await replacePrices(price, options);
    return client.openLot(lot, options);
  });

  clear();
  showBids();
  report(`The auction is open from ${money(price.amount, price.mint)}. Now send its link to bidders.`);
}

/** Wires the forms. */
export function startAuctions() {
  onSubmit(lotForm, openLot);
  watchStanding(lotForm, readLeast);
  watchProceeds(lotForm, () => ({ ...readLeast(), seller: connected().address }));
  addPreview(lotForm, () => field(lotForm, "item").value);
  onSubmit(takeForm, takeLinks);
  field(takeForm, "files").onchange = () => takeFiles().catch(failed);
}
