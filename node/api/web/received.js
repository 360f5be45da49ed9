// Payments to the account: each is announced when it arrives, and listed with a way to refund it.
import { onAccount, onState, signer, state } from "./account.js";
import { button, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { nodeLink } from "./links.js";
import { client, money } from "./network.js";
import { explain, report } from "./notice.js";
import { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__UNREADABLE, isParadoxError } from "./paradox.js";
import { fillRefund } from "./pay.js";
import { poll } from "./poll.js";

/** @import { Payment, Refund } from "./paradox.js" */

/** How many payments the list shows. */
const listed = 20;
/** How far back the search for new payments goes, in milliseconds. It covers a slow settlement and a wrong clock. */
const recent = 3_600_000;

/** The pause between two polls while a refund is under way, in milliseconds. */
const refundPause = 5000;

const search = /** @type {HTMLInputElement} */ (at("reference"));

/** The height up to which payments are known. @type {number | undefined} */
let known;

/** The refunds of the payments that are refunded in full and for good, by their ids. @type {Map<string, Refund[]>} */
const refunded = new Map();

/**
 * Returns the refunds of a payment. Where the node cannot tell, the attempt to refund it says so.
 * @param {Payment} payment
 */
async function refundsOf(payment) {
  const found = [];
  try {
    for await (const refund of client.refunds(payment)) found.push(refund);
  } catch {
    // Those that were found are shown.
  }
  return found;
}

/** @param {Payment} payment */
async function drawPayment(payment) {
  const { id, from, intent } = payment;
  const refunds = refunded.get(id) ?? (await refundsOf(payment));
  const left = refunds.reduce((rest, { signed }) => rest - signed.amount, intent.amount);
  if (left <= 0n && refunds.every(({ state }) => state === "settled")) refunded.set(id, refunds);

  /** @type {HTMLElement[]} */
  const actions = refunds.map(({ id: refund, state, signed }) => {
    const part = signed.amount < intent.amount ? ` ${money(signed.amount, intent.mint)}` : "";
    return nodeLink(`${state === "settled" ? "Refunded" : "Refunding"}${part}`, `intent/${refund}`, "good");
  });
  if (left > 0n) actions.push(button("Refund", () => fillRefund(payment, refunds, left)));

  const amount = make("b", "", money(intent.amount, intent.mint));
  const what = make("div", "", amount, make("span", "soft", intent.memo ?? "no reference"));
  return make("li", "", what, nodeLink(short(from), `intent/${id}`, "mono"), ...actions);
}

/** @param {{ first: number, archives: readonly string[] }} missing */
function drawMissing({ first, archives }) {
  const where =
    archives.length === 0
      ? ""
      : ` These peers claim to be archives (unverified, so sign nothing there): ${archives.slice(0, 3).join(" ")}`;
  return make(
    "li",
    "empty",
    `Payments before height ${first} may be missing: this node does not keep them. Ask an archive.${where}`,
  );
}

const list = poll(
  async () => {
    if (signer === undefined || at("receive").hidden) return undefined;
    const [to, memo] = [signer.address, search.value.trim()];
    const rows = [];
    try {
      for await (const payment of client.payments({ to, ...(memo && { memo }) })) {
        if (rows.push(await drawPayment(payment)) === listed) break;
      }
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE)) {
        rows.push(make("li", "empty", "Some payments are left out: they need a newer wallet page."));
      } else if (isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) {
        rows.push(drawMissing(error.context));
      } else {
        throw error;
      }
    }

    if (signer?.address === to)
      showRows(at("received"), rows, memo ? "No settled payment has this reference." : "Nothing yet.");
    const links = rows.flatMap((row) => [...row.querySelectorAll(".good")]);
    return links.some(({ textContent }) => textContent?.startsWith("Refunding")) ? refundPause : undefined;
  },
  (error) => showRows(at("received"), [], explain(error)),
);

const announce = poll(async () => {
  if (state === undefined || known === undefined || state.height <= known) return undefined;
  const [{ wallet: to, height }, before] = [state, known];
  const fresh = [];
  try {
    for await (const payment of client.payments({ to, since: new Date(Date.now() - recent) })) {
      if (payment.accepted.height <= before || fresh.push(payment) === listed) break;
    }
  } catch (error) {
    const isUnreadable = isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE);
    if (!isUnreadable && !isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) throw error;
  }
  if (signer?.address !== to) return undefined;

  known = Math.max(height, fresh[0]?.accepted.height ?? 0);
  if (fresh.length === 0) return undefined;
  const [{ from, intent }] = fresh;
  const more = fresh.length > 1 ? ", and more: see Request" : "";
  const note = intent.memo ? ` for “${intent.memo}”` : "";
  report(`Received ${money(intent.amount, intent.mint)} from ${short(from)}${note}${more}.`);
  list();
  return undefined;
});

/** Follows the payments to each account that is connected. */
export function startReceived() {
  search.oninput = list;
  at("tab-request").addEventListener("click", list);
  onAccount(() => {
    known = undefined;
    showRows(at("received"), []);
    list();
  });
  onState(() => {
    known ??= state?.height;
    announce();
  });
}
