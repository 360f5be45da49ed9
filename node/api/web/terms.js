// The terms of a session in words. The list, the form and a subscription's link all use them.
import { short } from "./controls.js";
import { client, money } from "./network.js";
import { periodAt, subscriptionOf } from "./paradox.js";
import { dateOf, dayOf } from "./time.js";

/** @import { Period, Session } from "./paradox.js" */

/**
 * @typedef {object} Terms
 * @property {string} mint
 * @property {bigint} maxVolume
 * @property {number} expires is the session's end, in unix seconds.
 * @property {{ period?: Period, payees: readonly string[] }} [standing] has no payees if the key can pay anyone.
 */

/** Returns this device's time in unix seconds. */
export const now = () => Math.floor(Date.now() / 1000);

/** How near a time must be for its hour to matter, in seconds. */
const soon = 2 * 86_400;

/**
 * Returns the day of a payment or of an end, with the time of day if it is near.
 * @param {number} time is in unix seconds.
 */
export const describeDay = (time) => (time - now() < soon ? dateOf(time) : dayOf(time));

/**
 * Returns a limit, such as "5 TUSD each day" or "5 TUSD in all".
 * @param {Omit<Terms, "expires">} terms
 */
export const describeLimit = ({ mint, maxVolume, standing }) =>
  `${money(maxVolume, mint)} ${standing?.period ? `each ${standing.period}` : "in all"}`;

/** @param {Omit<Terms, "expires">} terms */
export const describePayees = ({ standing }) => (standing?.payees.length ? `only ${standing.payees.map(short).join(", ")}` : "anyone");

/**
 * Returns all terms as a clause that follows "can pay".
 * @param {Terms} terms
 */
export const describeTerms = (terms) => `${describePayees(terms)}, up to ${describeLimit(terms)}, until ${dateOf(terms.expires)}`;

/**
 * Returns the most that a key can still spend until its session ends, in base units. Each period that begins before the
 * end has a whole limit.
 * @param {Terms} terms
 * @param {{ start: number, used: bigint }} [begun] is set if the session has been opened before.
 */
export function mostOf({ maxVolume, expires, standing }, { start, used } = { start: now(), used: 0n }) {
  const left = used < maxVolume ? maxVolume - used : 0n;
  const period = standing?.period;
  if (period === undefined) return left;

  const indexAt = (/** @type {number} */ time) => periodAt(period, start, Math.max(start, time)).index;
  return left + maxVolume * BigInt(Math.max(0, indexAt(expires - 1) - indexAt(now())));
}

/**
 * Returns the subscription that a session is, if it has the terms of one and has not ended.
 * @param {Session} session
 */
export const asSubscription = (session) => (session.expires > now() ? subscriptionOf(client.network, session) : undefined);

/**
 * Returns the wallets that a subscription can pay, or none if there is no subscription.
 * @param {{ to: string, payees?: readonly string[] } | undefined} subscription
 */
export const payeesOf = (subscription) => (subscription ? subscription.payees ?? [subscription.to] : []);

/**
 * Returns some payees in short, such as "A, B, and C".
 * @param {readonly string[]} payees
 */
export const listPayees = (payees) => new Intl.ListFormat("en").format(payees.map(short));

/**
 * Returns a price, such as "10 TUSD a month".
 * @param {{ amount: bigint, per: Period }} plan
 * @param {string} mint
 */
export const describePrice = ({ amount, per }, mint) => `${money(amount, mint)} ${per === "hour" ? "an" : "a"} ${per}`;
