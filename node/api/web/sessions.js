// The lists of the account's subscriptions and other sessions, and the form that ends the sessions of a key.
import { connected, onState } from "./account.js";
import { button, formAt, short, showRows } from "./controls.js";
import { at, make } from "./dom.js";
import { readAddress } from "./input.js";
import { money } from "./network.js";
import { attempt, onSubmit } from "./notice.js";
import { changeSession } from "./sessionform.js";
import { describeTogether, onSessions, refreshSessions, revoke, sessions, tokensOf } from "./sessionstate.js";
import { endSubscription, nameOf } from "./subscribed.js";
import {
  asSubscription, describeLimit, describeNext, describePayees, describeShortfall, listPayees, mostOf, now, payeesOf,
} from "./terms.js";
import { dateOf } from "./time.js";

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

/** @param {Session} session */
function drawLive(session) {
  const { mint, used, maxVolume, expires, standing } = session;
  const { period, renews = expires, nonce } = standing ?? {};
  const spent = `has spent ${money(used, mint)} of ${money(maxVolume, mint)}${period ? ` for this ${period}` : ""}`;
  const lines = [spent + (session.revoke && "; is being revoked"), renews < expires ? `renews on ${dateOf(renews)}` : ""];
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

/** @param {Session} session */
function drawSubscription(session) {
  const subscription = asSubscription(session);
  if (subscription === undefined) return [];

  const { key, mint, used, standing: { start = 0 } = {} } = session;
  const { amount, per, ends } = subscription;
  const payees = payeesOf(subscription);
  const name = nameOf(key, payees);
  const title = make("b", "", `${money(amount, mint)} each ${per} to ${listPayees(payees)}`);
  const most = `It can take at most ${describeLimit(session)} with fees, and ${money(mostOf(session, { start, used }), mint)} until it ends on ${dateOf(ends)}.`;
  const lines = session.revoke ? ["You have ended it. The network is about to confirm that."] : [describeNext(subscription), describeShortfall(subscription, mint), most, describeTogether(key)];

  const end = button("End it", (pressed) => attempt(pressed, () => endSubscription(key, payees)));
  const row = drawRow(key, title, lines, [end]);
  if (name) title.after(make("span", "", make("q", "", make("bdi", "", name))));
  return [row];
}

function draw() {
  const { live = [], pending = [] } = sessions ?? {};
  const subscriptions = live.flatMap(drawSubscription);
  at("subscriptions").hidden = subscriptions.length === 0;
  showRows(at("subscribed"), subscriptions);

  const rows = [...live.filter((session) => !asSubscription(session)).map(drawLive), ...pending.map(drawPending)];
  const none = subscriptions.length > 0 ? "Only your subscriptions can spend for you." : "No other key can spend for you.";
  showRows(at("keys"), rows, sessions && none);
}

/** Wires the lists and the form. */
export function startSessions() {
  at("tab-sessions").addEventListener("click", refreshSessions);
  onSessions(draw);
  onState(draw);

  const form = formAt("revoke");
  onSubmit(form, () => revoke(readAddress(form, "key", connected().address)));
}
