// What the link of a subscription opens (docs/spec/subscriptions.md). One button approves it, and one ends it. Opening
// the link signs nothing.
import { connected, onState, readState, signer, state } from "./account.js";
import { onActivity } from "./activity.js";
import { drawFacts, drawHeading, drawReturn } from "./bill.js";
import { charges, describeEnded, onCharges } from "./charges.js";
import { buttonAt, say, sayTitle, short, showRows } from "./controls.js";
import { at } from "./dom.js";
import { describeReceiveOnly, isClosing, refuseReceiveOnly } from "./entry.js";
import { units } from "./figures.js";
import { client, money } from "./network.js";
import { attempt, explainLink } from "./notice.js";
import {
  findHolder, hasPayeesOf, parseSubscriptionLink, periodAt, sharesVersion, subscriptionBudget, subscriptionTerm,
} from "./paradox.js";
import { drawParts, partsOfRequest } from "./payees.js";
import { linesOfFunds, quote } from "./quote.js";
import { depositsFor, describePeriods, describeRenewal, drawShortfall, isShort, renewalOf } from "./renewals.js";
import { describeTogether, liveOf, onSessions, readSessions, revoke, sessions, setBudget } from "./sessionstate.js";
import { endSubscription, keepName } from "./subscribed.js";
import { asSubscription, describeDay, describePrice, describeTerms, listPayees, now, payeesOf } from "./terms.js";
import { depositAndPay, explainTopUp, labelTopUp } from "./topup.js";
import { onVault, watchFunding } from "./vault.js";

/** @import { Session } from "./paradox.js" */
/** @import { Deposit, Renewal } from "./renewals.js" */

/** @typedef {NonNullable<ReturnType<typeof parseSubscriptionLink>>} Link */

/**
 * @typedef {object} Stage
 * @property {"visitor" | "own" | "checking" | "taken" | "new" | "over" | "pending" | "active" | "change" | "conflict" | "ending"} name
 *   It is "over" while a subscription that was cancelled or has run out is still paid.
 * @property {Session} [session] is what the link's key has now.
 */

/** How long before its end a subscription can be extended, in seconds. */
const lastDays = 31 * 86_400;

/** How long the page waits to learn who holds a link, in milliseconds. */
const holderTimeout = 15_000;

const titles = { taken: "This link is taken", change: "New terms", pending: "Subscribing…", active: "Subscribed", ending: "Cancelling…" };

const menu = /** @type {HTMLSelectElement} */ (at("subscribe-periods"));

/** The number of periods for which the person has chosen to deposit. @type {number | undefined} */
let chosen;

/** The link that is shown. @type {Link | undefined} */
let current;

/**
 * The wallet that has approved a link first, or "" if none is known. A link has no entry until the node has answered.
 * @type {WeakMap<Link, string>}
 */
const holders = new WeakMap();

/** Returns the mint of the subscription that is shown, if there is one. */
export const subscribedMint = () => current?.mint;

/** @param {Link} link */
const payeesOfLink = ({ to, shares = {} }) => [to, ...Object.keys(shares)];

/** @param {Link} link */
const describeLink = (link) => `${describePrice(link, link.mint)} to ${listPayees(payeesOfLink(link))}`;

/**
 * Reports whether a session is a subscription to the merchant of a link, on any terms.
 * @param {Link} link
 * @param {Session | undefined} session
 */
const isToMerchant = ({ to }, session) => payeesOf(session && asSubscription(session)).includes(to);

/**
 * Returns what the connected account can do with a link.
 * @param {Link} link
 * @returns {Stage}
 */
function stageOf(link, among = sessions) {
  const { key, mint, per, maxVolume } = link;
  const holder = holders.get(link);
  if (signer === undefined) return { name: "visitor" };
  if ([key, ...payeesOfLink(link)].includes(signer.address)) return { name: "own" };
  if (among === undefined || state === undefined || holder === undefined || charges === undefined) return { name: "checking" };

  const live = liveOf(among, key);
  const session = live.find((other) => other.mint === mint) ?? live.at(0);
  if (session?.revoke) return { name: "ending", session };
  if (holder !== "" && holder !== signer.address) return { name: "taken", session };
  if (among.pending.some((other) => other.key === key)) return { name: "pending", session };
  if (session === undefined) return { name: describeEnded(charges.get(key)) ? "over" : "new" };
  if (session.mint !== mint || session.standing?.period !== per) return { name: "conflict", session };

  const isSame = isToMerchant(link, session) && hasPayeesOf(session, link) && session.maxVolume === maxVolume;
  return { name: isSame ? "active" : "change", session };
}

/**
 * Returns the end and the number of periods that an approval would have.
 * @param {Link} link
 * @param {Stage} stage
 */
function termOf({ per }, { name, session }) {
  const start = name === "conflict" ? undefined : session?.standing?.start;
  return subscriptionTerm(per, Math.max(now(), start ?? 0), start);
}

/**
 * Returns the first payment of a link that is approved now.
 * @param {Link} link
 * @returns {Renewal}
 */
const firstOf = ({ key, mint, amount, per }) => ({ key, mint, amount, per, due: now(), ends: Infinity });

/** @param {Session} session */
function describeSession(session) {
  const subscription = asSubscription(session);
  if (subscription === undefined) return `a session that can pay ${describeTerms(session)}`;
  return `${describePrice(subscription, session.mint)} to ${listPayees(payeesOf(subscription))}`;
}

/**
 * Returns the sentences below the price.
 * @param {Link} link
 * @param {Stage} stage
 */
function describeStage(link, { name, session }) {
  const renewal = session && renewalOf(session);
  const isOther = !isToMerchant(link, session);
  const rule = `First payment now. Next payment on ${describeDay(periodAt(link.per, now(), now()).end)}.`;
  return {
    visitor: rule,
    new: rule,
    over: describeEnded(charges?.get(link.key)),
    own: link.shares?.[signer?.address ?? ""]
      ? "You receive a share of this subscription, so another wallet must approve it."
      : "This is your own link. Send it to the customer.",
    checking: "Checking whether you have subscribed…",
    taken: "Another wallet has approved this link first, and the link stays with that wallet. "
      + "Ask the merchant for a link of your own.",
    pending: "You have signed. Waiting for the network…",
    active: renewal ? describeRenewal(renewal) : "",
    change: isOther
      ? "Careful: this link replaces a permission that you gave for something else, which then stops working."
      : "You have this subscription on other terms. They stay until you approve the new ones.",
    conflict: "The key of this link has other terms, which these cannot replace. End those first, and then subscribe.",
    ending: "You have cancelled it. The network is about to confirm that.",
  }[name];
}

/**
 * Returns all that an approval permits beyond the price, as sentences.
 * @param {Link} link
 * @param {Stage} stage
 */
function describeConsent(link, stage) {
  const { mint, per, maxVolume, shares } = link;
  const limit = `${describePrice({ amount: maxVolume, per }, mint)} (the price, and a margin in case the fee rises) until ${describeDay(termOf(link, stage).ends)}`;
  const parts = shares ? " The seller can change who gets what, but only among these addresses." : "";
  const opening = stage.name === "over" ? "If you subscribe again, you" : "You";
  return `${opening} allow the seller to take up to ${limit}, without asking again.${parts} You can cancel at any time.`;
}

/**
 * Shows the terms, and beside them those that the key has now if they differ.
 * @param {Link} link
 * @param {Stage} stage
 * @param {boolean} needsMoney
 */
function drawTerms(link, { name, session }, needsMoney) {
  const { to, mint, amount, message } = link;
  const quoted = quote(amount, mint);

  /** @type {[string, string, string?][]} */
  const facts = [["To the address", short(to), "mono"]];
  if (message !== undefined) facts.push(["For", message]);
  if (session && (name === "change" || name === "conflict")) {
    facts.push(["You now have", describeSession(session)], ["You would have", describeLink(link)]);
  }
  facts.push(["Fee per payment", money(quoted.fee, mint)], ...linesOfFunds(quoted, needsMoney));
  showRows(at("subscribe-terms"), drawFacts(facts));
  showRows(at("subscribe-parts"), link.shares ? [drawParts(partsOfRequest(link))] : []);
}

/**
 * Shows the limits and the whole addresses.
 * @param {Link} link
 * @param {Stage} stage
 */
function drawLimits(link, stage) {
  const { mint, per, maxVolume } = link;
  const { name, session } = stage;
  const { ends, periods } = termOf(link, stage);

  /** @type {[string, string, string?][]} */
  const facts = payeesOfLink(link).map((payee, index) => [index === 0 ? "To" : "Also to", payee, "mono"]);
  facts.push(["At most", `${describePrice({ amount: maxVolume, per }, mint)}, even if the fee rises`]);
  if (name === "active" && session) {
    facts.push(["Ends", describeDay(session.expires)]);
  } else if (name !== "taken" && name !== "ending") {
    const most = money(BigInt(periods) * maxVolume, mint);
    facts.push(["In all", `at most ${most}, in ${units(periods)} payments`], ["Ends", describeDay(ends)]);
  }
  showRows(at("subscribe-limits"), drawFacts(facts));
}

/**
 * Reports whether the account has an entry that can pay.
 * @param {string} mint
 */
const canPayIn = (mint) => Boolean(state?.entries.some((entry) => entry.mint === mint)) && !isClosing(mint) && !describeReceiveOnly(mint);

/**
 * Asks who holds a link, unless that is known. If the node cannot tell, the page goes on: the merchant charges only the
 * first wallet in any case.
 * @param {Link} link
 */
async function readHolder(link) {
  if (holders.get(link)) return;

  const holder = await findHolder(client, link, AbortSignal.timeout(holderTimeout)).catch(() => undefined);
  holders.set(link, holder ?? holders.get(link) ?? "");
  draw();
}

/**
 * Signs the terms of a link, after the deposit that its button has shown.
 * @param {Link} link
 * @param {Session | undefined} shown is the session that the approval replaces.
 * @param {Deposit | undefined} deposit
 */
async function approve(link, shown, deposit) {
  const { to, key, mint, amount, label = "" } = link;
  const { address } = connected();
  await Promise.all([readState(), readHolder(link)]);
  if (stageOf(link).name === "taken") return;
  refuseReceiveOnly(mint);

  const pay = async () => {
    if (link !== current || signer?.address !== address) return;
    await setBudget({ ...subscriptionBudget(link), key, mint }, shown, `Subscribe for ${describeLink(link)}`);
    if (label && signer?.address === address) keepName({ key, to, label });
  };
  const stage = async () => {
    const { name } = stageOf(link, await readSessions());
    if (link !== current) return "ended";
    return name === "new" || name === "over" ? "open" : name === "pending" || name === "active" ? "own" : "ended";
  };
  const { price = { name: key, amount, mint }, topUp = 0n } = deposit ?? {};
  await depositAndPay({ ...price, ended: "Nothing was approved, because this subscription has changed.", pay, stage }, topUp);
}

/**
 * Shows a button, or hides it if it has no label.
 * @param {string} id
 * @param {string} label
 * @param {() => Promise<unknown>} task
 */
function drawButton(id, label, task) {
  const shown = buttonAt(id);
  shown.hidden = label === "";
  shown.onclick = () => attempt(shown, task);
  say(shown, label);
}

/**
 * Shows the choice of how long a new subscriber's deposit lasts, and returns the chosen deposit.
 * @param {Link} link
 * @param {Stage} stage
 */
function drawChoice(link, { name }) {
  const { deposits = [], proposal, isBegun } = name === "new" ? depositsFor(firstOf(link), "approval") : {};
  const deposit = (!isBegun && deposits.find(({ periods }) => periods === chosen)) || proposal;

  const options = deposits.map(
    ({ periods, topUp }) => new Option(topUp > 0n ? describePeriods(periods, link.per) : "No deposit", `${periods}`),
  );
  showRows(menu, options);
  if (menu.value !== `${deposit?.periods}`) menu.value = `${deposit?.periods}`;
  at("subscribe-choice").hidden = Boolean(isBegun) || !(deposit?.topUp || proposal?.topUp);
  return deposit;
}

/**
 * Shows what the first payment lacks, and reports whether the button cannot deposit that.
 * @param {Link} link
 * @param {Stage} stage
 * @param {Deposit | undefined} deposit
 */
function drawFunds({ amount, mint }, { name }, deposit) {
  const { warning } = name === "new" ? quote(amount, mint) : { warning: "" };
  const remedy = describeReceiveOnly(mint) ? "" : canPayIn(mint) ? " Add money below, or the payment will fail." : " Add money below first.";

  at("subscribe-funds").className = deposit?.topUp ? "remedy" : "warning";
  say(at("subscribe-funds"), deposit?.topUp ? explainTopUp(deposit.price, deposit.topUp) : warning && warning + remedy);
  return !deposit?.topUp && warning !== "";
}

/**
 * Returns the label of the button that approves a link, or "" if there is nothing to approve.
 * @param {Link} link
 * @param {Stage} stage
 * @param {Deposit | undefined} deposit
 */
function labelOf(link, stage, deposit) {
  const { name, session } = stage;
  if (deposit?.topUp) return labelTopUp(deposit.price, deposit.topUp, "subscribe");
  if (name === "new" || name === "over") return canPayIn(link.mint) ? `Subscribe${name === "over" ? " again" : ""}` : "";
  if (name === "change") return "Approve the new terms";
  if (name !== "active" || session === undefined || session.expires > now() + lastDays) return "";

  const { ends } = termOf(link, stage);
  return ends > session.expires ? `Extend it until ${describeDay(ends)}` : "";
}

/**
 * Returns the heading.
 * @param {Link} link
 * @param {Stage} stage
 * @param {Renewal | undefined} unpaid is the next payment, if the balance does not cover it.
 */
function titleOf({ key }, { name }, unpaid) {
  if (name === "over") return charges?.get(key)?.hasRunOut ? "Ended" : "Cancelled";
  return unpaid && unpaid.due <= now() ? "Payment overdue" : (Object(titles)[name] ?? "Subscription");
}

function draw() {
  const link = current;
  if (link === undefined) return;

  const stage = stageOf(link);
  const { name, session } = stage;
  const renewal = name === "active" && session ? renewalOf(session) : undefined;
  const unpaid = renewal && isShort(renewal) ? renewal : undefined;
  const deposit = drawChoice(link, stage);
  const lacks = drawFunds(link, stage, deposit) || (unpaid !== undefined && !depositsFor(unpaid, "").proposal?.topUp);
  document.body.dataset.checkout = lacks ? "short" : name === "active" && !unpaid ? "done" : "open";
  if (lacks) watchFunding();

  sayTitle(at("subscribe-title"), titleOf(link, stage, unpaid));
  say(at("subscribe-state"), describeStage(link, stage));
  showRows(at("subscribe-short"), unpaid ? drawShortfall(unpaid) : []);
  drawTerms(link, stage, lacks || unpaid !== undefined || Boolean(deposit?.topUp));
  drawLimits(link, stage);

  const label = labelOf(link, stage, deposit);
  say(at("subscribe-consent"), label || name === "visitor" || name === "new" ? describeConsent(link, stage) : "");
  drawButton("subscribe-approve", label, () => approve(link, session, deposit));

  const isOwn = isToMerchant(link, session);
  const canEnd = name === "active" || name === "conflict" || ((name === "change" || name === "taken") && isOwn);
  const end = () => (isOwn ? endSubscription(link.key, [link.to]) : revoke(link.key));
  drawButton("subscribe-end", canEnd ? (isOwn ? "Cancel the subscription" : "End the earlier session") : "", end);
  say(at("subscribe-together"), canEnd ? describeTogether(link.key) : "");
  at("subscribe-apps").hidden = signer !== undefined;
}

/** @param {string} why */
function drawInvalid(why) {
  document.body.dataset.checkout = "invalid";
  say(at("subscribe-title"), "This link cannot be used");
  say(at("subscribe-state"), why);
}

/** Shows the subscription of the page's address, if it has one. The checkout has just cleared what the two share. */
function open() {
  [current, chosen] = [undefined, undefined];
  at("subscribe").hidden = false;
  try {
    current = parseSubscriptionLink(client.network, location.hash);
  } catch (error) {
    drawInvalid(explainLink(error));
    return;
  }

  if (current?.shares && client.file.version < sharesVersion) {
    current = undefined;
    drawInvalid("This subscription has several payees, which the network does not support yet. Tell the merchant.");
    return;
  }

  at("subscribe").hidden = current === undefined;
  if (current === undefined) return;

  drawHeading(current.label ?? "");
  drawReturn(at("subscribe-return"), current.returnUrl);
  say(at("subscribe-price"), describePrice(current, current.mint));
  draw();
  void readHolder(current);
}

/** Opens a subscription now and whenever the page's address gets one. It must start after the checkout. */
export function startSubscribe() {
  for (const on of [onSessions, onState, onVault, onActivity, onCharges]) on(draw);
  menu.onchange = () => {
    chosen = Number(menu.value);
    draw();
  };

  // Two wallets can approve at nearly the same time, and only the settled order tells which was first.
  onSessions(() => void (current && stageOf(current).name === "active" && readHolder(current)));
  window.addEventListener("hashchange", open);
  open();
}
