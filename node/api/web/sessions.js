// The lists of the account's subscriptions and other sessions, and the form that ends the sessions of a key.
import { connected, onState } from "./account.js";
import { charges, describeEnded, onCharges } from "./charges.js";
import { button, formAt, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { readAddress } from "./input.js";
import { money } from "./network.js";
import { attempt, onSubmit } from "./notice.js";
import { describeRenewal, drawShortfall, renewalOf } from "./renewals.js";
import { changeSession } from "./sessionform.js";
import { describeTogether, liveOf, onSessions, refreshSessions, revoke, sessions, tokensOf } from "./sessionstate.js";
import { endSubscription, nameOf } from "./subscribed.js";
import { asSubscription, describeDay, describeLimit, describePayees, describePrice, listPayees, mostOf, now } from "./terms.js";
import { dateOf } from "./time.js";
import { onVault } from "./vault.js";

/** @import { PendingSession, Session } from "./paradox.js" */

/**
 * @param {string} key
 * @param {HTMLElement} title
 * @param {string[]} lines may have empty ones.
 * @param {HTMLElement[]} buttons
 */
function drawRow(key, title, lines, buttons) {
  const what = make("div", "", title, ...lines.filter(Boolean).map((line) => make("span", "soft", line)));
  what.title = key;
  return make("li", "", what, ...buttons);
}

/**
 * Draws a session that is not a subscription.
 * @param {Session | PendingSession} session
 * @param {string[]} lines
 * @param {HTMLElement[]} buttons stand before Revoke.
 */
function drawKey(session, lines, buttons) {
  const { key, expires, standing } = session;
  const payees = standing ? `can pay ${describePayees(session)}` : "";
  const end = `${expires > now() ? "ends" : "ended"} on ${dateOf(expires)}`;

  const { length } = tokensOf(key);
  const label = length === 1 ? "Revoke" : length === 2 ? "Revoke both" : `Revoke all ${length}`;
  const action = button(label, (pressed) => attempt(pressed, () => revoke(key)));
  return drawRow(key, make("b", "", short(key)), [...lines, payees, end, describeTogether(key)], [...buttons, action]);
}

/**
 * Returns what a key can still spend, and then what it has spent. That can be more than a limit which was lowered.
 * @param {Session} session
 */
function describeLeft({ mint, used, maxVolume, expires, standing }) {
  const period = standing?.period;
  const when = period === undefined ? "" : period === "day" ? " today" : ` this ${period}`;
  const left = used < maxVolume && expires > now() ? money(maxVolume - used, mint) : "Nothing";
  const limit = `${used > maxVolume ? ", and its limit is now" : " of"} ${money(maxVolume, mint)}`;
  return `${left} left${when}. It has spent ${money(used, mint)}${limit}.`;
}

/** @param {Session} session */
function drawLive(session) {
  const { mint, expires, standing } = session;
  const { renews = expires, nonce } = standing ?? {};
  const lines = [describeLeft(session), session.revoke ? "is being revoked" : "", renews < expires ? `renews on ${dateOf(renews)}` : ""];
  if (standing === undefined || session.revoke || expires <= now()) return drawKey(session, lines, []);

  const change = button("Change", () => changeSession(session.key, mint));
  change.dataset.id = `${nonce}`;
  return drawKey(session, lines, [change]);
}

/** @param {PendingSession} session */
function drawPending(session) {
  const limit = session.standing ? describeLimit(session) : money(session.maxVolume, session.mint);
  return drawKey(session, [`pending, ${session.standing?.replaces === undefined ? "for" : "a change to"} ${limit}`], []);
}

/**
 * Draws a subscription under the name of its link, which anyone could have chosen.
 * @param {string} key
 * @param {readonly string[]} payees
 * @param {string} price
 * @param {string[]} lines
 * @param {HTMLElement[]} more
 */
function drawPlan(key, payees, price, lines, more) {
  const name = nameOf(key, payees);
  const title = make(name ? "span" : "b", "", `${price} to ${listPayees(payees)}`);
  const row = drawRow(key, title, lines, more);
  if (name) title.before(make("q", "", make("bdi", "", name)), make("span", "more", "The name is not verified."));
  return row;
}

/** @param {Session} session */
function drawSubscription(session) {
  const renewal = renewalOf(session);
  if (renewal === undefined) return [];

  const { key, mint, used, standing: { start = 0, payees = [] } = {} } = session;
  const price = describePrice(renewal, mint);
  if (session.revoke) return [drawPlan(key, payees, price, ["You have cancelled it. The network is about to confirm that."], [])];

  const most = `It can take at most ${describeLimit(session)} with fees, and ${money(mostOf(session, { start, used }), mint)} until it ends on ${describeDay(renewal.ends)}.`;
  const limits = make("details", "", make("summary", "", "Limits"), make("p", "soft", most));
  const end = button("Cancel", (pressed) => attempt(pressed, () => endSubscription(key, payees)));
  return [drawPlan(key, payees, price, [describeRenewal(renewal), describeTogether(key)], [end, ...drawShortfall(renewal), limits])];
}

/**
 * Draws a subscription that is over, for as long as it is paid.
 * @param {import("./charges.js").Charge} charge
 */
function drawEnded(charge) {
  const { key, payees, amount, mint, hasRunOut } = charge;
  const paid = describeEnded(charge);
  if (paid === "" || sessions === undefined || liveOf(sessions, key).length > 0) return [];
  return [drawPlan(key, payees, money(amount, mint), [`${hasRunOut ? "Ended" : "Cancelled"}. ${paid}`], [])];
}

function draw() {
  const { live = [], pending = [] } = sessions ?? {};
  const subscriptions = live.flatMap(drawSubscription);
  const ended = [...(charges?.values() ?? [])].flatMap(drawEnded);
  at("subscriptions").hidden = subscriptions.length + ended.length === 0;
  showRows(at("subscribed"), [...subscriptions, ...ended]);

  const rows = [...live.filter((session) => !asSubscription(session)).map(drawLive), ...pending.map(drawPending)];
  const none = subscriptions.length > 0 ? "Only your subscriptions can spend for you." : "No other key can spend for you.";
  showRows(at("keys"), rows, sessions && none);
}

/** Wires the lists and the form. */
export function startSessions() {
  at("tab-sessions").addEventListener("click", refreshSessions);
  for (const on of [onSessions, onState, onCharges, onVault]) on(draw);

  const form = formAt("revoke");
  onSubmit(form, () => revoke(readAddress(form, "key", connected().address)));
}
