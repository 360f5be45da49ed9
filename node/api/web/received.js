// Payments to the account: each is announced when it arrives, and listed with a way to refund it.
import { onAccount, onState, signer, state } from "./account.js";
import { addSettled, onSettled } from "./activity.js";
import { short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { client, money } from "./network.js";
import { explain, report } from "./notice.js";
import { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__UNREADABLE, isParadoxError } from "./paradox.js";
import { poll } from "./poll.js";
import { describeMemo, isRefund, recogniseRefund } from "./refundmemo.js";
import { drawPayment, withRefunds } from "./refunds.js";

/** @import { Payment } from "./paradox.js" */

/** How many payments the list shows. */
const listed = 20;
/** How many earlier payments Activity gets when an account connects. Each takes a request. */
const recalled = 10;
/** How far back the search for new payments goes, in milliseconds. It covers a slow settlement and a wrong clock. */
const recent = 3_600_000;

/** The pause between two polls while a refund is under way, in milliseconds. */
const refundPause = 5000;

const search = /** @type {HTMLInputElement} */ (at("reference"));

/** The height up to which payments are known. @type {number | undefined} */
let known;

/** When the last search for new payments began. A hidden tab does not search. */
let lastSearch = 0;

/**
 * Draws payments, and marks those that share a reference, since they may pay one request.
 * @param {import("./refunds.js").ListedPayment[]} payments
 */
const drawPayments = (payments) =>
  payments.map((payment) => {
    if (isRefund(payment.intent)) return drawPayment(payment, describeMemo(payment.intent));

    const { memo } = payment.intent;
    const count = payments.filter(({ intent }) => intent.memo === memo).length;
    const mark = count > 1 ? ` (one of ${count} payments with this reference)` : "";
    return drawPayment(payment, memo === undefined ? "no reference" : memo + mark);
  });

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
    const payments = [];
    const rows = [];
    try {
      for await (const payment of client.payments({ to, ...(memo && { memo }) })) {
        await recogniseRefund(payment.intent);
        if (payments.push(await withRefunds({ ...payment, state: "settled" })) === listed) break;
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

    if (signer?.address !== to || search.value.trim() !== memo) return undefined; // Another run follows.
    const empty = memo ? "No settled payment has this reference." : "Nothing yet.";
    showRows(at("received"), [...drawPayments(payments), ...rows], empty);
    return payments.some(({ refunds }) => refunds?.some((refund) => refund.state !== "settled")) ? refundPause : undefined;
  },
  (error) => showRows(at("received"), [], explain(error)),
);

const announce = poll(async () => {
  if (state === undefined || (known !== undefined && state.height <= known)) return undefined;
  const [{ wallet: to, height }, before] = [state, known];
  const [since, most] = before === undefined ? [undefined, recalled] : [new Date(Math.min(lastSearch, Date.now()) - recent), listed];
  const [fresh, begun] = [/** @type {Payment[]} */ ([]), Date.now()];
  try {
    for await (const payment of client.payments({ to, since })) {
      if (payment.accepted.height <= (before ?? 0) || fresh.push(payment) === most) break;
    }
  } catch (error) {
    const isUnreadable = isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE);
    if (!isUnreadable && !isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) throw error;
  }
  if (signer?.address !== to) return undefined;

  known = Math.max(height, fresh[0]?.accepted.height ?? 0);
  lastSearch = begun;
  await addSettled(fresh);

  const news = fresh.filter(({ accepted }) => accepted.height > (before ?? height));
  if (news.length === 0 || signer?.address !== to) return undefined;
  const [{ from, intent }] = news;
  const more = news.length > 1 ? ", and more: see Activity" : "";
  const note = intent.memo ? `${isRefund(intent) ? "." : " for"} ${describeMemo(intent)}` : "";
  report(`Received ${money(intent.amount, intent.mint)} from ${short(from)}${note}${more}.`);
  return undefined;
});

/** Follows the payments to each account that is connected. */
export function startReceived() {
  search.oninput = () => {
    showRows(at("received"), [], "Searching…");
    list();
  };
  at("tab-request").addEventListener("click", list);
  onAccount(() => {
    known = undefined;
    showRows(at("received"), []);
    list();
  });
  onState(announce);
  onSettled((intents) => intents.length > 0 && list());
}
