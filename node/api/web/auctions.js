// The forms that open an auction and take bids.
import { connected, signIntent } from "./account.js";
import { pageAddress, refreshBids } from "./bids.js";
import { keepBid, mostBids } from "./bidstore.js";
import { field, formAt } from "./controls.js";
import { at } from "./dom.js";
import { readAmount } from "./input.js";
import { client, mintNamed } from "./network.js";
import { explain, failed, onSubmit, quiet, report } from "./notice.js";
import { readItem } from "./sell.js";

/** The most bytes that are read from files, which is more than the most bids need. */
const mostBytes = 1 << 20;

const [lotForm, takeForm] = ["lot", "take"].map(formAt);

/** Leaves the link that the page has opened, and shows the lists of bids. */
export function showBids() {
  history.replaceState(null, "", pageAddress);
  window.dispatchEvent(new Event("hashchange"));
  at("tab-bids").click();
  at("wishes").scrollIntoView();
}

/**
 * Keeps the good bids of a text with one link per line, and then throws if there were others.
 * @param {string} text
 */
export function takeBids(text) {
  const links = [...new Set(text.match(/\S+/g))];
  if (links.length === 0) throw new Error("Paste the link of a bid, or choose a file with one link per line.");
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

async function openLot() {
  const mint = mintNamed(field(lotForm, "mint").value);
  const lot = {
    signer: connected(),
    item: readItem(lotForm),
    mint: mint.mint,
    least: readAmount(lotForm, mint, "least"),
    step: field(lotForm, "step").value.trim() === "" ? 1n : readAmount(lotForm, mint, "step"),
    duration: Number(field(lotForm, "duration").value),
    page: pageAddress,
  };
  await signIntent((options) => client.openLot(lot, options));

  lotForm.reset();
  showBids();
  report("The auction is open. Now send its link to bidders.");
}

/** Wires the forms. */
export function startAuctions() {
  onSubmit(lotForm, openLot);
  onSubmit(takeForm, takeLinks);
  field(takeForm, "files").onchange = () => takeFiles().catch(failed);
}
