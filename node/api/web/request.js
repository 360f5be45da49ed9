// The form that makes a request link. Each request has a reference that no other request or payment has.
import { canTransact, connected, onAccount, onState, state } from "./account.js";
import { buttonAt, field, formAt } from "./controls.js";
import { at } from "./dom.js";
import { isClosing } from "./entry.js";
import { FieldError, readAmount, readNote } from "./input.js";
import { readPublicPage } from "./links.js";
import { client, mintNamed } from "./network.js";
import { attempt, onSubmit } from "./notice.js";
import { PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, formatRequestLink, isParadoxError } from "./paradox.js";
import { hideRequest, showRequest, startRequestList } from "./requestlist.js";
import { keepRequest, keptRequests } from "./requeststore.js";
import { openOwnEntry } from "./vault.js";

/** How long before the request a payment may be dated, in milliseconds: the clocks of nodes differ. */
const clockMargin = 60_000;

const form = formAt("request");

/** Returns a reference that no other request has. Without one, no page can tell whether a request is paid. */
export const newReference = () => `request ${crypto.getRandomValues(new Uint32Array(2)).join("").slice(0, 10)}`;

/**
 * Reports whether a wallet has a payment with a reference, of any amount and in any mint. A node may have deleted
 * an old one, which the link's `since` keeps from paying the request.
 * @param {string} to
 * @param {string} reference
 */
async function hasPayment(to, reference) {
  const payments = client.network.mints.map(({ mint }) =>
    client.findPayment({ to, mint, reference }, { state: "confirmed" }).catch((error) => {
      if (!isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE)) throw error;
    }),
  );
  return (await Promise.all(payments)).some(Boolean);
}

/**
 * Throws if a reference is in use. The caller must keep its request at once, before another tab can.
 * @param {string} to
 * @param {string} reference
 */
async function checkUnused(to, reference) {
  const isPaid = await hasPayment(to, reference);
  if (!isPaid && keptRequests(to).every(({ request }) => request.reference !== reference)) return;

  const user = isPaid ? "a payment that you have received" : "an earlier request, whose link can still be paid";
  const message = `The reference “${reference}” is already used by ${user}. Enter another one, or leave it empty.`;
  throw new FieldError(field(form, "memo"), message);
}

async function makeRequest() {
  const to = connected().address;
  const mint = mintNamed(field(form, "mint").value);
  const amount = readAmount(form, mint);
  const typed = readNote(form, "reference");
  const [label, message] = ["label", "message"].map((name) => field(form, name).value.trim());
  hideRequest();

  const page = await readPublicPage();
  const [{ seconds: ahead }] = await client.clocks();
  const since = new Date(Date.now() + ahead * 1000 - clockMargin);
  const request = { to, mint: mint.mint, amount, reference: typed ?? newReference(), since, label, message };
  const link = formatRequestLink(client.network, page, request);

  if (typed !== undefined) await checkUnused(to, typed);
  keepRequest(to, link);
  showRequest(link, true);
}

/** Tells a payee that cannot be paid in the chosen mint. */
function drawEntry() {
  const { mint, symbol } = mintNamed(field(form, "mint").value);
  const entry = state?.entries.find((other) => other.mint === mint);
  const text = entry
    ? `You are closing your account for ${symbol}, so you cannot be paid in it. Keep it open under Deposit or withdraw.`
    : `You have no account for ${symbol} here, so you cannot be paid in it yet. Open one, which costs a ` +
      "little SOL. Otherwise your payer must open it for you.";

  at("request-entry").hidden = state === undefined || (entry !== undefined && !isClosing(mint));
  at("request-entry-open").hidden = entry !== undefined || !canTransact();
  if (at("request-entry-text").textContent !== text) at("request-entry-text").textContent = text;
}

/** Wires the form. */
export function startRequest() {
  startRequestList();
  onSubmit(form, makeRequest);
  form.addEventListener("input", () => {
    hideRequest();
    drawEntry();
  });

  const open = buttonAt("request-entry-open");
  open.onclick = () => attempt(open, () => openOwnEntry(mintNamed(field(form, "mint").value).mint));
  onAccount(drawEntry);
  onState(drawEntry);
}
