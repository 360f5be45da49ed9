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
 * Returns an offer from the page's node. The client checks the offer's signature and that it has this id, so the node
 * cannot name another seller or other goods.
 * @param {NetworkFile} file
 * @param {string} id
 */
async function readOffer(file, id) {
  const client = createParadoxClient({ nodes: [new URL(".", location.href).href], network: file });
  const { intent: ask, successor } = await client.status(id, { signal: AbortSignal.timeout(timeout) });
  if (ask?.kind !== "ask" || successor !== undefined) throw new Error("the node does not have the offer");
  return ask;
}

/**
 * Returns what an offer sells. The issuer of an item chooses its name, so the name alone proves nothing.
 * @param {NetworkFile} file
 * @param {import("./paradox.js").AskIntent} ask
 */
function describeGoods(file, { item, quantity }) {
  const token = file.mints.find(({ mint }) => mint === item);
  if (token && quantity !== undefined) return `${units(quantity, token.decimals)} ${token.symbol}`;

  const [issuer, name] = item.split("/");
  return /^1{32}$/.test(issuer) ? `the Solana token ${name}` : `“${name}”, issued by ${issuer}`;
}

/**
 * Returns a section that will show the seller, the goods and the payees of a purchase. Only its offer names them.
 * @param {NetworkFile} file
 * @param {string} id is that of the offer.
 */
export function purchaseSection(file, id) {
  const note = make("p", "more", "Asking this node for the offer…");
  const section = Object.assign(make("section", "", make("h2", "", "What was bought"), note), { id: "purchase" });

  readOffer(file, id).then((ask) => {
    const facts = [["Seller", ask.from], ["Goods", describeGoods(file, ask)]];
    note.before(make("dl", "", ...facts.flatMap(([term, value]) => [make("dt", "", term), make("dd", "", value)])));
    note.textContent = "This browser has checked the seller's signature, and that the receipt names this very offer.";

    const parts = [{ to: ask.from, amount: proceedsOf(ask) }, ...(ask.shares ?? [])];
    if (ask.shares) section.after(payeesSection(file, parts.map((part) => ({ ...part, mint: ask.mint })), ask.item));
  }, () => {
    note.textContent = "This node did not send a valid offer. Try again, or use a node that keeps older sales.";
  });
  return section;
}
