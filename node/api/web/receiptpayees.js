// Who gets what of a payment or a sale, for the page that checks receipts.
import { make } from "./dom.js";
import { units } from "./figures.js";
import { createParadoxClient, proceedsOf } from "./paradox.js";

/** @typedef {{ to: string, amount: bigint, mint: string }} Payee */
/** @typedef {ReturnType<typeof import("./paradox.js").parseNetworkFile>} NetworkFile */

/** How long the node has to send an offer, in milliseconds. */
const timeout = 10_000;

/**
 * Returns a section with each payee's part, and their sum.
 * @param {NetworkFile} file
 * @param {readonly Payee[]} payees begin with the main payee or the seller.
 * @param {string} [item] is what a sale has sold.
 */
export function payeesSection(file, payees, item) {
  const mint = /** @type {import("./paradox.js").Mint} */ (file.mints.find((m) => m.mint === payees[0].mint));
  const money = (/** @type {bigint} */ amount) => `${units(amount, mint.decimals)} ${mint.symbol}`;

  const rows = payees.map(({ to, amount }, index) => {
    const main = item === undefined ? "Payee " : "Seller ";
    const further = item?.startsWith(`${to}/`) ? "Royalty to the issuer " : "Share to ";
    const who = make("span", "", index === 0 ? main : further, make("span", "mono line", to));
    return make("li", "", who, make("span", "num", money(amount)));
  });
  const sum = payees.reduce((total, { amount }) => total + amount, 0n);
  rows.push(make("li", "", make("b", "", "Together"), make("b", "num", money(sum))));

  const section = make("section", "", make("h2", "", "Who gets what"), make("ul", "division", ...rows));
  return Object.assign(section, { id: "payees" });
}

/**
 * Fetches an offer from the page's node, and returns the section with its payees. The client checks the offer's
 * signature and that it has this id, so the node cannot name other payees.
 * @param {NetworkFile} file
 * @param {string} id
 */
async function readPayees(file, id) {
  const client = createParadoxClient({ nodes: [new URL(".", location.href).href], network: file });
  const { intent: ask, successor } = await client.status(id, { signal: AbortSignal.timeout(timeout) });
  if (ask?.kind !== "ask" || successor !== undefined) throw new Error("the node does not have the offer");

  const parts = [{ to: ask.from, amount: proceedsOf(ask) }, ...(ask.shares ?? [])];
  return payeesSection(file, parts.map((part) => ({ ...part, mint: ask.mint })), ask.item);
}

/**
 * Returns a button that shows the payees of a purchase below the section that holds the button. Only the offer names
 * them. Asking for it tells the node which receipt is being checked, so that is left to the person.
 * @param {NetworkFile} file
 * @param {string} id is that of the offer.
 */
export function payeesButton(file, id) {
  const button = make("button", "", "Show who was paid");
  const note = make("span", "", "This asks the node for the offer, which names the seller and any other payees.");
  const row = make("p", "filter ask-node", button, note);

  button.onclick = async () => {
    button.toggleAttribute("disabled", true);
    try {
      const section = await readPayees(file, id);
      row.parentElement?.after(section);
      row.remove();
    } catch {
      note.textContent = "This node did not send a valid offer. Try again, or use a node that keeps older sales.";
      button.toggleAttribute("disabled", false);
    }
  };
  return row;
}
