// What a checkout says about its request: who is paid and for what, the ways out of the page, and the receipt.
import { drawCode, short, showRows } from "./controls.js";
import { at, make, plain } from "./dom.js";
import { leadToNode } from "./links.js";
import { client, mintNamed, money } from "./network.js";
import { drawParts, partOf, partsOfRequest } from "./payees.js";
import { amountOf, refundedOf } from "./refunds.js";
import { dateOf } from "./time.js";

/** @import { PaymentRequest } from "./paradox.js" */

/** The longest link that a QR code holds, in bytes. */
const longestCode = 2953;

/** The most characters of a label that fit beside the account on a phone. */
const longestBeside = 24;

/**
 * Shows the way back that a link names.
 * @param {HTMLElement} anchor
 * @param {string | undefined} address
 */
export function drawReturn(anchor, address) {
  anchor.hidden = true;
  if (address === undefined) return;
  try {
    const { host, href } = new URL(address);
    Object.assign(anchor, { href, textContent: `Back to ${host}`, hidden: false });
  } catch {
    // A way back that this browser cannot follow is left out.
  }
}

/**
 * Makes a link's label the page's heading, and returns it as it is shown.
 * @param {string} label
 */
export function drawHeading(label) {
  const name = plain(label).trim();
  at("checkout-label").textContent = name;
  at("checkout-label").classList.toggle("long", name.length > longestBeside);
  return name;
}

/**
 * Returns the rows of a list of terms and values. A third text is the value's class.
 * @param {[string, string, string?][]} facts
 */
export const drawFacts = (facts) => facts.flatMap(([term, value, style]) => [make("dt", "", term), make("dd", style, value)]);

/**
 * Shows a request's label and the ends of its payee's address. Without a label, only the address says who is paid, so
 * all of it stays in view.
 * @param {string} label
 * @param {string} to
 */
function drawLabel(label, to) {
  const name = drawHeading(label);
  at(name ? "checkout-folded" : "checkout-facts").prepend(at("checkout-payee"));
  at("checkout-brief").hidden = name === "";
  at("checkout-ends").textContent = short(to);
}

/**
 * Shows what stays the same while a request is paid.
 * @param {PaymentRequest} request
 */
export function drawBill({ to, mint, amount, reference, label = "", message, returnUrl }) {
  const { symbol } = mintNamed(mint);
  at("checkout-amount").textContent = amount === undefined ? `Any amount of ${symbol}` : money(amount, mint);
  at("checkout-choice").hidden = amount !== undefined;
  drawLabel(label, to);
  at("checkout-to").textContent = to;
  at("checkout-reference").textContent = reference ?? "none";
  at(reference === undefined || message !== undefined ? "checkout-folded" : "checkout-facts").append(at("checkout-order"));
  drawReturn(at("checkout-return"), returnUrl);

  const fits = location.href.length <= longestCode;
  at("checkout-code").closest("details")?.toggleAttribute("hidden", !fits);
  if (fits) drawCode(at("checkout-code"), location.href);
}

/**
 * Shows what the request is for and until when it can be paid, or the receipt of its payment.
 * @param {PaymentRequest} request
 * @param {import("./refunds.js").ListedPayment | undefined} payment
 */
export function drawDetails(request, payment) {
  const { message, expires } = request;
  const parts = request.shares ? partsOfRequest(request) : [];

  /** @type {[string, string, string?][]} */
  const facts = message === undefined ? [] : [["For", message]];
  /** @type {typeof facts} */
  const keys = [
    ["Network", client.network.name],
    ["Its hash", client.network.hash, "mono"],
  ];
  for (const { to } of parts.slice(1)) keys.unshift(["Also to", to, "mono"]);
  if (payment) {
    const { fee = 0n, mint, created } = payment.intent;
    for (const part of parts) part.amount = partOf(payment.intent, part.to);
    facts.push(
      ["Paid", money(amountOf(payment), mint)],
      ["Network fee", money(fee, mint)],
      ["Date", dateOf(created)],
    );
    const { settled } = refundedOf(payment);
    if (settled > 0n) facts.push(["Refunded", money(settled, mint)]);
    keys.push(["Paid by", payment.from, "mono"], ["Receipt", payment.id, "mono"]);
  } else if (expires) {
    facts.push(["Pay by", dateOf(+expires / 1000)]);
  }

  showRows(at("checkout-details"), drawFacts(facts));
  showRows(at("checkout-parts"), parts.length > 0 ? [drawParts(parts)] : []);
  showRows(at("checkout-keys"), drawFacts(keys));
  at("checkout-print").hidden = at("checkout-receipt").hidden = !payment;
  leadToNode(at("checkout-receipt"), `intent/${payment?.id}`);
}
