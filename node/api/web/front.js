// The parts of the status page that are for newcomers: the newest payments, and how to join.
import { at, make, plain } from "./dom.js";

/** How many payments the page lists, and how many intents of a height it reads to find them. */
const [listed, read] = [6, 30];

/**
 * @typedef {{ kind: string, from: string, to: string, mint: string, amount: string }} Intent
 * @typedef {{ id: string, intent: Intent, time: number }} Payment
 * @typedef {{ header: { batch: string }, outcome: { gross?: object }, decided: number }} Round
 */

/** The payments of the batches that the list last needed. @type {Map<string, Payment[]>} */
let known = new Map();

/**
 * Returns some payments of the newest heights. It asks for each batch once.
 * @param {Round[]} rounds are the newest first.
 * @param {(path: string) => Promise<{ intents?: Omit<Payment, "time">[] }>} ask
 */
export async function newestPayments(rounds, ask) {
  /** @type {typeof known} */
  const needed = new Map();
  const payments = [];
  for (const { header, outcome, decided } of rounds) {
    if (payments.length >= listed) break;
    if (Object.keys(outcome.gross ?? {}).length === 0) continue;

    let found = known.get(header.batch);
    if (found === undefined) {
      const { intents } = await ask(`/api/batches/${encodeURIComponent(header.batch)}?limit=${read}`);
      found = intents?.filter(({ intent }) => intent.kind === "pay").map((one) => ({ ...one, time: decided }));
    }
    if (found === undefined) break; // the node has deleted the batch, or is too busy
    needed.set(header.batch, found);
    payments.push(...found);
  }
  known = needed;
  return payments.slice(0, listed);
}

/**
 * Shows a text in a part of the page, and hides a part that has none. An unchanged text stays selected.
 * @param {string} id
 * @param {string | undefined} text
 */
function showLine(id, text) {
  const line = plain(text ?? "");
  at(`${id}-part`).hidden = line === "";
  if (at(id).textContent !== line) at(id).replaceChildren(line);
}

/**
 * Shows how to join: by the lines that a public testnet names, or else by this page's address.
 * @param {{ network_hash: string, join?: { node?: string, akash?: string, wallet?: string } }} status
 */
export function showJoin({ network_hash: hash, join = {} }) {
  const here = new URL(".", location.href).href.replace(/\/$/, "");
  showLine("join-node", join.node ?? `paradox init --network ${here} --hash ${hash} && paradox run`);
  showLine("join-akash", join.akash);

  const href = /^https?:\/\//.test(join.wallet ?? "") ? plain(join.wallet) : `${here}/wallet`;
  if (at("join-wallet").textContent !== href) {
    at("join-wallet").replaceChildren(Object.assign(make("a", "", href), { href }));
  }
}
