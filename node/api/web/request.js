// The form that makes a request link, and the wait for its payment.
import { connected, onAccount } from "./account.js";
import { copies, drawCode, field, formAt, short } from "./controls.js";
import { at } from "./dom.js";
import { readAmount, readNote } from "./input.js";
import { readPublicPage } from "./links.js";
import { client, mintNamed, money } from "./network.js";
import { onSubmit } from "./notice.js";
import { formatRequestLink } from "./paradox.js";
import { poll } from "./poll.js";

/** The pause between two searches for the payment, in milliseconds. */
const pause = 2000;
/** How long before the request a payment may be dated, in milliseconds: the clocks of nodes differ. */
const clockMargin = 60_000;

const form = formAt("request");

/** The request that is shown and not paid yet. @type {import("./paradox.js").PaymentRequest | undefined} */
let awaited;

/** Returns a reference that no other request has. Without one, no page can tell whether a request is paid. */
export const newReference = () => `request ${crypto.getRandomValues(new Uint32Array(2)).join("").slice(0, 10)}`;

const look = poll(async () => {
  const request = awaited;
  const payment = request && (await client.findPayment(request, { state: "confirmed" }));
  if (request !== awaited) return awaited && pause;

  if (payment && payment.state !== "accepted") {
    if (payment.state === "settled") awaited = undefined;
    at("requested").className = "paid";
    const amount = money(payment.intent.amount, payment.intent.mint);
    at("request-state").textContent = `${awaited ? "Confirmed" : "Paid"}: ${amount} from ${short(payment.from)}`;
  } else if (!payment && request && at("requested").className === "paid") {
    at("request-state").textContent = "The payment is pending again. Wait until it is confirmed or settled.";
    at("requested").className = "";
  }
  return awaited && pause;
});

async function makeRequest() {
  const mint = mintNamed(field(form, "mint").value);
  const amount = readAmount(form, mint);
  const reference = readNote(form, "reference") ?? newReference();
  const page = await readPublicPage();
  const [{ seconds: ahead }] = await client.clocks();
  const since = new Date(Date.now() + ahead * 1000 - clockMargin);
  const [label, message] = ["label", "message"].map((name) => field(form, name).value.trim());
  awaited = { to: connected().address, mint: mint.mint, amount, reference, since, label, message };

  const link = formatRequestLink(client.network, page, awaited);
  at("link").setAttribute("href", link);
  at("link").textContent = link;
  drawCode(at("code"), link);
  at("request-state").textContent = `Waiting for ${money(amount, mint.mint)} with the reference “${reference}”`;
  at("requested").className = "";
  at("requested").hidden = false;
  at("requested").scrollIntoView({ block: "nearest" });
  look();
}

function hideRequest() {
  awaited = undefined;
  at("requested").hidden = true;
}

/** Wires the form. */
export function startRequest() {
  onSubmit(form, makeRequest);
  form.addEventListener("input", hideRequest);
  onAccount(hideRequest);
  copies(at("copy-link"), () => at("link").textContent ?? "");
}
