// Payments and shares that the account receives. Each is announced when it arrives, and listed with a way to refund it.
import { onAccount, onState, signer, state } from "./account.js";
import { addSettled, describeSettled, onSettled } from "./activity.js";
import { short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { listHistory } from "./history.js";
import { nodeLink } from "./links.js";
import { answerTimeout } from "./live.js";
import { client, money } from "./network.js";
import { explain, report } from "./notice.js";
import { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, PARADOX_ERROR__CLIENT__UNREADABLE, isParadoxError } from "./paradox.js";
import { describeShare } from "./payees.js";
import { poll } from "./poll.js";
import { describeMemo, isRefund, recogniseRefund } from "./refundmemo.js";
import { drawPayment, withRefunds } from "./refunds.js";

/** @import { Settled } from "./activity.js" */
/** @import { ListedPayment } from "./refunds.js" */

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
 * Yields the shares among the latest 200 lines that a wallet has received. The client alone would read all of the
 * history of a wallet that has none.
 * @param {{ to: string, memo?: string }} filter
 * @param {number} above is the height up to which they are known.
 * @returns {AsyncGenerator<Settled>}
 */
async function* latestShares(filter, above) {
  const { to, memo } = filter;
  const { history = [] } = (await listHistory(to, { direction: "in", limit: "200", ...(memo && { memo }) })) ?? {};
  let left = history.filter(({ leg, height = 0 }) => leg === "share" && height > above).length;
  if (left === 0) return;

  for await (const share of client.shares(filter)) {
    yield { id: share.id, intent: share.intent, accepted: share.accepted, share };
    if (--left === 0) return;
  }
}

/**
 * Returns a wallet's latest payments and shares above a height, the newest first. An error that has only cut a search
 * short is returned as well.
 * @param {{ to: string, memo?: string, since?: Date }} filter
 * @param {number} most
 */
async function findReceived(filter, most, above = 0) {
  /** @type {Settled[]} */
  const found = [];
  let gap;
  for (const source of [client.payments(filter), latestShares(filter, above)]) {
    const full = found.length + most;
    try {
      for await (const one of source) {
        if (one.accepted.height <= above || found.push(one) === full) break;
      }
    } catch (error) {
      const isUnreadable = isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE);
      if (!isUnreadable && !isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) throw error;
      gap ??= error;
    }
  }
  return { found: found.sort((a, b) => b.accepted.height - a.accepted.height).slice(0, most), gap };
}

/**
 * Draws a payment, and marks it if others have its reference, since they may pay one request.
 * @param {ListedPayment} payment
 * @param {Settled[]} all
 */
function drawReceived(payment, all) {
  const { intent, payees } = payment;
  if (isRefund(intent)) return drawPayment(payment, describeMemo(intent));

  const { memo, to } = intent;
  const count = all.filter(({ intent: other }) => other.kind === "pay" && other.memo === memo && other.to === to).length;
  const mark = count > 1 ? ` (one of ${count} payments with this reference)` : "";
  const note = memo === undefined ? "no reference" : memo + mark;
  return drawPayment(payment, payees.includes(to) ? note : `your share of a payment to ${short(to)}: ${note}`);
}

/**
 * Draws a share of a sale, which has no refund.
 * @param {import("./paradox.js").ReceivedShare} share
 */
function drawSaleShare(share) {
  const { id, from, amount, mint } = share;
  const what = make("div", "", make("b", "", money(amount, mint)), make("span", "soft", describeShare(share)));
  return make("li", "", what, nodeLink(short(from), `intent/${id}`, "mono"));
}

/** @param {{ archives: readonly string[] }} missing */
function drawMissing({ archives }) {
  const where =
    archives.length === 0
      ? ""
      : ` These peers claim to be archives (unverified, so sign nothing there): ${archives.slice(0, 3).join(" ")}`;
  return make(
    "li",
    "empty",
    `Older payments may be missing, because this node does not keep them. Ask an archive.${where}`,
  );
}

const list = poll(
  async () => {
    if (signer === undefined || at("receive").hidden) return undefined;
    const [to, memo] = [signer.address, search.value.trim()];
    const { found, gap } = await findReceived({ to, ...(memo && { memo }) }, listed);

    const [payments, rows] = [/** @type {ListedPayment[]} */ ([]), /** @type {HTMLElement[]} */ ([])];
    const deadline = AbortSignal.timeout(answerTimeout); // Other payees' histories can delay the list only so long.
    for (const { id, intent, accepted, share } of found) {
      if (intent.kind === "pay") {
        await recogniseRefund(intent);
        const settled = { id, from: intent.from, intent, accepted, payees: [to] };
        const payment = await withRefunds({ ...settled, state: "settled" }, deadline);
        payments.push(payment);
        rows.push(drawReceived(payment, found));
      } else if (share) {
        rows.push(drawSaleShare(share));
      }
    }
    if (isParadoxError(gap, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) rows.push(drawMissing(gap.context));
    else if (gap) rows.push(make("li", "empty", "Some payments are left out: they need a newer wallet page."));

    if (signer?.address !== to || search.value.trim() !== memo) return undefined; // Another run follows.
    const empty = memo ? "No settled payment has this reference." : "Nothing yet.";
    showRows(at("received"), rows, empty);
    const own = payments.flatMap(({ refunds = [] }) => refunds.filter(({ signed }) => signed.from === to));
    return own.some((refund) => refund.state !== "settled") ? refundPause : undefined;
  },
  (error) => showRows(at("received"), [], explain(error)),
);

const announce = poll(async () => {
  if (state === undefined || (known !== undefined && state.height <= known)) return undefined;
  const [{ wallet: to, height }, before] = [state, known];
  const [since, most] = before === undefined ? [undefined, recalled] : [new Date(Math.min(lastSearch, Date.now()) - recent), listed];
  const begun = Date.now();
  const { found } = await findReceived({ to, since }, most, before);
  if (signer?.address !== to) return undefined;

  // A later height may have settled between the two searches, so it waits for the next state.
  const fresh = found.filter(({ accepted }) => accepted.height <= height);
  known = height;
  lastSearch = begun;
  await addSettled(fresh);

  const news = fresh.filter(({ accepted }) => accepted.height > (before ?? height));
  if (news.length === 0 || signer?.address !== to) return undefined;
  const [{ intent }] = news;
  const more = news.length > 1 ? ", and more: see Activity" : "";
  const note = intent.kind === "pay" && intent.memo ? `${isRefund(intent) ? "." : " for"} ${describeMemo(intent)}` : "";
  report(`${describeSettled(news[0])}${note}${more}.`);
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
