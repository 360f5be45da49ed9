// What the link of a subscription opens (docs/spec/subscriptions.md). One button approves it, and one ends it. Opening
// the link signs nothing.
import { connected, onState, readState, signer, state } from "./account.js";
import { onActivity } from "./activity.js";
import { drawHeading, drawReturn } from "./bill.js";
import { buttonAt, say, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { describeReceiveOnly, isClosing, refuseReceiveOnly } from "./entry.js";
import { client, money, storageKey } from "./network.js";
import { attempt, explainLink } from "./notice.js";
import {
  dividePrice, findHolder, hasPayeesOf, parseSubscriptionLink, sharesVersion, subscriptionBudget, subscriptionTerm,
} from "./paradox.js";
import { quote } from "./quote.js";
import { describeTogether, liveOf, onSessions, readSessions, revoke, sessions, setBudget } from "./sessionstate.js";
import { endSubscription, keepName } from "./subscribed.js";
import { asSubscription, describeNext, describeShortfall, describeTerms, listPayees, now, payeesOf } from "./terms.js";
import { dateOf } from "./time.js";
import { depositAndPay, explainTopUp, topUpOf } from "./topup.js";
import { onVault } from "./vault.js";

/** @import { Session } from "./paradox.js" */

/** @typedef {NonNullable<ReturnType<typeof parseSubscriptionLink>>} Link */

/**
 * @typedef {object} Stage
 * @property {"visitor" | "own" | "checking" | "taken" | "new" | "pending" | "active" | "change" | "conflict" | "ending"} name
 * @property {Session} [session] is what the link's key has now.
 */

/** How long before its end a subscription can be extended, in seconds. */
const lastDays = 31 * 86_400;

/** How long the page waits to learn who holds a link, in milliseconds. */
const holderTimeout = 15_000;

const titles = { taken: "This link is taken", change: "New terms", pending: "Subscribing…", active: "Subscribed", ending: "Ending…" };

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
const describeLink = (link) => `${money(link.amount, link.mint)} each ${link.per} to ${listPayees(payeesOfLink(link))}`;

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
  if (among === undefined || state === undefined || holder === undefined) return { name: "checking" };

  const live = liveOf(among, key);
  const session = live.find((other) => other.mint === mint) ?? live.at(0);
  if (session?.revoke) return { name: "ending", session };
  if (holder !== "" && holder !== signer.address) return { name: "taken", session };
  if (among.pending.some((other) => other.key === key)) return { name: "pending", session };
  if (session === undefined) return { name: "new" };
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

/** @param {Link} link */
const orderOf = ({ key, amount, mint }) => ({ name: `${storageKey("subscription")} ${key}`, amount, mint, noun: "approval" });

/** @param {Session} session */
function describeSession(session) {
  const subscription = asSubscription(session);
  if (subscription === undefined) return `a session that can pay ${describeTerms(session)}`;
  const { amount, per } = subscription;
  return `${money(amount, session.mint)} each ${per} to ${listPayees(payeesOf(subscription))}`;
}

/**
 * Returns the sentences below the price.
 * @param {Link} link
 * @param {Stage} stage
 */
function describeStage(link, { name, session }) {
  const subscription = session && asSubscription(session);
  const isOther = !isToMerchant(link, session);
  const rule = "The payee takes each payment from your balance without asking you again. You can end it at any time.";
  return {
    visitor: rule,
    new: rule,
    own: link.shares?.[signer?.address ?? ""]
      ? "You receive a share of this subscription, so another wallet must approve it."
      : "This is your own link. Send it to the customer.",
    checking: "Checking whether you have subscribed…",
    taken: "Another wallet has approved this link first, and the link stays with that wallet. "
      + "Ask the merchant for a link of your own.",
    pending: "You have signed. Waiting for the network…",
    active: subscription ? `${describeNext(subscription)} ${describeShortfall(subscription, link.mint)}`.trim() : "",
    change: isOther
      ? "Careful: this link replaces a permission that you gave for something else, which then stops working."
      : "You have this subscription on other terms. They stay until you approve the new ones.",
    conflict: "The key of this link has other terms, which these cannot replace. End those first, and then subscribe.",
    ending: "You have ended it. The network is about to confirm that.",
  }[name];
}

/**
 * Returns the rows that say who gets what of the price.
 * @param {Link} link
 * @returns {[string, string, string?][]}
 */
function describeParts(link) {
  const { to, mint } = link;
  const { rest, shares } = dividePrice(client.network, link);
  if (shares.length === 0) return [["To", to, "mono"]];

  return [
    ...[{ to, amount: rest }, ...shares].map((part) =>
      /** @type {[string, string, string]} */ ([`${money(part.amount, mint)} to`, part.to, "mono"])),
    ["Shares", "The merchant can change these parts, but cannot add a wallet or exceed the limit below."],
  ];
}

/**
 * Shows the terms, and beside them those that the key has now if they differ.
 * @param {Link} link
 * @param {Stage} stage
 */
function drawTerms(link, stage) {
  const { mint, amount, per, maxVolume, message } = link;
  const { name, session } = stage;
  const { ends, periods } = termOf(link, stage);
  const { fee, balance } = quote(amount, mint);

  /** @type {[string, string, string?][]} */
  const facts = message === undefined ? [] : [["For", message]];
  if (session && (name === "change" || name === "conflict")) {
    facts.push(["You now have", describeSession(session)], ["You would have", describeLink(link)]);
  }
  facts.push(...describeParts(link), ["Network fee", `${money(fee, mint)} per charge`]);
  facts.push(["At most", `${money(maxVolume, mint)} each ${per}, even if the fee rises`]);

  if (session && (name === "active" || name === "ending")) {
    if (name === "active") facts.push(["Ends", dateOf(session.expires)]);
  } else if (name !== "taken") {
    if (session === undefined) facts.push(["First charge", "can come at once"]);
    facts.push(["Charges", `at most ${periods.toLocaleString()}, or ${money(BigInt(periods) * maxVolume, mint)} in all`], ["Ends", dateOf(ends)]);
  }
  if (balance !== undefined) facts.push(["Your balance", money(balance, mint)]);
  showRows(at("subscribe-terms"), facts.flatMap(([term, value, style]) => [make("dt", "", term), make("dd", style, value)]));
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
 * Signs the terms of a link, after a deposit of at most `topUp`.
 * @param {Link} link
 * @param {Session | undefined} shown is the session that the approval replaces.
 * @param {bigint} topUp
 */
async function approve(link, shown, topUp) {
  const { to, key, mint, label = "" } = link;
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
    return name === "new" ? "open" : name === "pending" || name === "active" ? "own" : "ended";
  };
  await depositAndPay({ ...orderOf(link), ended: "Nothing was approved, because this subscription has changed.", pay, stage }, topUp);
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
 * Shows what the first charge lacks, and returns the deposit that the button makes.
 * @param {Link} link
 * @param {Stage} stage
 */
function drawFunds(link, { name }) {
  const { amount, mint } = link;
  const topUp = name === "new" ? topUpOf(orderOf(link)) : 0n;
  const { warning } = name === "new" ? quote(amount, mint) : { warning: "" };
  const remedy = describeReceiveOnly(mint) ? "" : canPayIn(mint) ? " Add money below, or the charge will fail." : " Add money below first.";

  at("subscribe-funds").className = topUp > 0n ? "remedy" : "warning";
  say(at("subscribe-funds"), topUp > 0n ? explainTopUp(topUp, mint, "approval") : warning && warning + remedy);
  return { topUp, lacks: topUp === 0n && warning !== "" };
}

/**
 * Returns the label of the button that approves a link, or "" if there is nothing to approve.
 * @param {Link} link
 * @param {Stage} stage
 * @param {bigint} topUp
 */
function labelOf(link, stage, topUp) {
  const { name, session } = stage;
  if (topUp > 0n) return `Deposit ${money(topUp, link.mint)} and subscribe`;
  if (name === "new") return canPayIn(link.mint) ? "Subscribe" : "";
  if (name === "change") return "Approve the new terms";
  if (name !== "active" || session === undefined || session.expires > now() + lastDays) return "";

  const { ends } = termOf(link, stage);
  return ends > session.expires ? `Extend it until ${dateOf(ends)}` : "";
}

function draw() {
  const link = current;
  if (link === undefined) return;

  const stage = stageOf(link);
  const { name, session } = stage;
  const { topUp, lacks } = drawFunds(link, stage);
  document.body.dataset.checkout = lacks ? "short" : name === "active" ? "done" : "open";
  say(at("subscribe-title"), Object(titles)[name] ?? "Subscription");
  say(at("subscribe-state"), describeStage(link, stage));
  drawTerms(link, stage);

  const isOwn = isToMerchant(link, session);
  const canEnd = name === "active" || name === "conflict" || ((name === "change" || name === "taken") && isOwn);
  const end = () => (isOwn ? endSubscription(link.key, [link.to]) : revoke(link.key));
  drawButton("subscribe-approve", labelOf(link, stage, topUp), () => approve(link, session, topUp));
  drawButton("subscribe-end", canEnd ? (isOwn ? "End the subscription" : "End the earlier session") : "", end);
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
  current = undefined;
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
  say(at("subscribe-price"), `${money(current.amount, current.mint)} each ${current.per}`);
  draw();
  void readHolder(current);
}

/** Opens a subscription now and whenever the page's address gets one. It must start after the checkout. */
export function startSubscribe() {
  for (const on of [onSessions, onState, onVault, onActivity]) on(draw);

  // Two wallets can approve at nearly the same time, and only the settled order tells which was first.
  onSessions(() => void (current && stageOf(current).name === "active" && readHolder(current)));
  window.addEventListener("hashchange", open);
  open();
}
