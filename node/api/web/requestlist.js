// The account's requests and how far each is paid: the one whose link is shown, and the list of all.
import { onAccount, signer } from "./account.js";
import { onSettled, unsettled } from "./activity.js";
import { button, copies, drawCode, say, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { money } from "./network.js";
import { followNode, report, warn } from "./notice.js";
import { mayRefund } from "./refundmemo.js";
import { describeRefunds, isRefunded, refundedOf } from "./refunds.js";
import { cannotTell, describeRepeats, drawRepeats, isAllRefunded, isOverpaid, searchPayments } from "./requestpayments.js";
import { amendRequest, keptRequests } from "./requeststore.js";

/** @import { Kept } from "./requeststore.js" */

/**
 * @typedef {object} Extra
 * @property {number} time is when the search ended, or 0 if a payment has arrived since.
 * @property {boolean} wasUndone is set if a payment was confirmed, and no longer is.
 */

/** @typedef {import("./requestpayments.js").Search & Extra} Status */

/** The pause between two polls, and between two searches for a request whose link is not shown, in milliseconds. */
const [pause, listPause] = [2000, 6000];
/** How many requests one poll asks about, so that the page stays within the node's limits. */
const perPoll = 3;

/** What the node last said about each request, by its link. @type {Map<string, Status>} */
const statuses = new Map();

/** The link that is shown with its code. @type {string | undefined} */
let shown;

const listed = () => (signer ? keptRequests(signer.address).filter(({ isRemoved }) => !isRemoved) : []);

/** @param {Kept} kept */
const amountOf = ({ request }) => money(request.amount ?? 0n, request.mint);

/** @param {string | undefined} link */
const paymentsOf = (link) => statuses.get(link ?? "")?.payments ?? [];

/** @param {Kept} kept */
function describeState(kept) {
  const status = statuses.get(kept.link);
  if (status === undefined) return "Checking whether it is paid…";

  const { payments, isPartial, wasUndone } = status;
  if (payments.length > 1) return describeRepeats(payments);
  if (payments.length === 1) {
    const [payment] = payments;
    const { state, intent, from } = payment;
    const amount = money(intent.amount, intent.mint);
    if (isRefunded(payment)) return `Refunded: ${amount} to ${short(from)}`;

    const refunds = describeRefunds(payment);
    const word = { confirmed: "Confirmed", accepted: "Accepted", settled: "Paid" }[state];
    return `${word}: ${amount} from ${short(from)}${refunds && `. ${refunds}`}`;
  }

  if (wasUndone) return "The payment is pending again. Wait until it is confirmed or settled.";
  return isPartial ? cannotTell : `Waiting for ${amountOf(kept)} with the reference “${kept.request.reference}”`;
}

/** @param {Kept} kept */
function remove(kept) {
  const { link, request } = kept;
  const caveat = paymentsOf(link).length === 0 ? " Its link can still be paid." : "";
  amendRequest(request.to, link, { isRemoved: true });
  report(`The request for ${amountOf(kept)} is removed from the list.${caveat}`);
  draw();
}

/** @param {Kept} kept */
function drawRequest(kept) {
  const { link, request } = kept;
  const payments = paymentsOf(link);
  const mood = isOverpaid(payments) ? "overpaid" : payments.length > 0 && !isAllRefunded(payments) ? "good" : "soft";
  const title = make("b", "", `${amountOf(kept)} for “${request.reference}”`);

  const row = make("li", "", make("div", "", title, make("span", mood, describeState(kept))));
  if (payments.length === 0) row.append(button("Show link", () => showRequest(link)));
  row.append(button("Remove", () => remove(kept)));
  row.dataset.id = link;
  return [row, ...drawRepeats(payments).map((payment) => Object.assign(payment, { className: "repeat" }))];
}

function draw() {
  const requests = listed();
  at("requests-part").hidden = requests.length === 0;
  showRows(at("requests"), requests.flatMap(drawRequest));

  const kept = requests.find(({ link }) => link === shown);
  at("requested").hidden = kept === undefined;
  if (kept === undefined) return;

  const payments = paymentsOf(shown);
  const mood = isOverpaid(payments) ? "overpaid" : isAllRefunded(payments) ? "refunded" : "";
  at("requested").className = payments.length > 0 ? `paid ${mood}`.trim() : "";
  say(at("request-state"), describeState(kept));
}

/** @param {Kept} kept */
async function update(kept) {
  const { link, request } = kept;
  const [before, wasUndone] = [paymentsOf(link), statuses.get(link)?.wasUndone ?? false];
  const search = await searchPayments(request, before.filter(({ state }) => state === "settled"));
  statuses.set(link, { ...search, time: Date.now(), wasUndone: wasUndone || before.length > 0 });

  const isOver = isOverpaid(search.payments);
  const wasPaid = !isOver && search.payments.some(({ state }) => state === "settled");
  if (wasPaid !== Boolean(kept.wasPaid)) amendRequest(request.to, link, { wasPaid });
  if (isOver && !isOverpaid(before) && signer?.address === request.to) {
    warn(`Your request “${request.reference}” was paid more than once. You can refund a payment in the Request tab.`);
  }
}

/** @param {import("./refunds.js").ListedPayment} payment */
const isBeingRefunded = (payment) =>
  refundedOf(payment).underWay > 0n || unsettled().some(({ intent }) => mayRefund(intent, payment.id));

/**
 * Returns when the node is next asked about a request. One that is paid once rests until a payment or a refund comes.
 * @param {Kept} kept
 */
function dueTime({ link, wasPaid }) {
  const time = statuses.get(link)?.time ?? 0;
  if (time === 0) return 0;
  const rests = wasPaid && link !== shown && !paymentsOf(link).some(isBeingRefunded);
  if (at("receive").hidden || rests) return Infinity;
  return link === shown ? 1 : time + listPause;
}

const look = followNode(async () => {
  const due = listed().filter((kept) => dueTime(kept) <= Date.now());
  await Promise.all(due.sort((a, b) => dueTime(a) - dueTime(b)).slice(0, perPoll).map(update));
  draw();
  return signer && pause;
});

/** @param {string | undefined} link */
function choose(link) {
  shown = link;
  if (link !== undefined) {
    Object.assign(at("link"), { href: link, textContent: link });
    drawCode(at("code"), link);
  }
  draw();
}

/**
 * Shows the link and the code of a kept request.
 * @param {string} link
 */
export function showRequest(link, isNew = false) {
  if (isNew) statuses.set(link, { payments: [], isPartial: false, wasUndone: false, time: Date.now() });
  choose(link);
  at("requested").scrollIntoView({ block: "nearest" });
  look();
}

/** Hides the shown request, which stays in the list. */
export function hideRequest() {
  if (shown !== undefined) choose(undefined);
}

/** Follows the requests of each account that is connected. */
export function startRequestList() {
  copies(at("copy-link"), () => shown ?? "");
  at("tab-request").addEventListener("click", look);
  onAccount(() => {
    statuses.clear();
    choose(listed().find(({ wasPaid }) => !wasPaid)?.link);
    look();
  });
  onSettled((intents) => {
    for (const { link, request } of listed()) {
      const status = statuses.get(link);
      for (const { intent } of intents) {
        const pays = intent.kind === "pay" && intent.memo === request.reference;
        if (status && (pays || status.payments.some(({ id }) => mayRefund(intent, id)))) status.time = 0;
      }
    }
    look();
  });
}
