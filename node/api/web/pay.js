// The form that pays an address, and the opening of a payee's entry.
import { connected, onAccount, onState, readState, showFee, signTransaction, signer } from "./account.js";
import { onActivity, submit } from "./activity.js";
import { buttonAt, field, formAt, short } from "./controls.js";
import { at } from "./dom.js";
import { readAddress, readAmount, readNote } from "./input.js";
import { client, mintNamed, sol } from "./network.js";
import { attempt, onSubmit } from "./notice.js";
import { quote, showQuote } from "./quote.js";

/**
 * @typedef {object} Payment
 * @property {import("./paradox.js").Signer} signer
 * @property {string} to
 * @property {string} mint
 * @property {bigint} amount
 * @property {string} [memo]
 */

const form = formAt("pay");

/** Takes back the question that `confirm` asked, because what it was about has changed. */
export const dismiss = () => {
  at("entry").hidden = true;
};

/**
 * Asks a question below a form, and runs a task if the person agrees.
 * @param {HTMLFormElement} below
 * @param {string} question
 * @param {string} answer
 * @param {() => Promise<unknown>} task
 */
function confirm(below, question, answer, task) {
  const agree = buttonAt("entry-open");
  at("entry-text").textContent = question;
  agree.textContent = answer;
  agree.onclick = () => attempt(agree, task);
  below.append(at("entry"));
  at("entry").hidden = false;
  at("entry").scrollIntoView({ block: "nearest" });
}

/**
 * Calls `pay` once the payee can be paid. A payee needs an entry in the vault. Anyone can open one, so the
 * page offers that first, with its price.
 * @param {HTMLFormElement} below
 * @param {Payment} payment
 * @param {() => Promise<unknown>} pay
 */
export async function whenPayable(below, { signer: payer, to, mint }, pay) {
  if (!payer.signTransaction || (await client.hasEntry(to, mint))) {
    dismiss();
    await pay();
    return;
  }

  const entry = { signer: payer, mint, owner: to, onDraft: showFee };
  const cost = sol(await client.openEntryCost(entry));
  const question =
    `${short(to)} cannot be paid in ${mintNamed(mint).symbol} yet, because it has no entry for this ` +
    `token in the vault. Check the address. Opening an entry costs you at most ${cost}, once.`;
  confirm(below, question, "Open it and pay", async () => {
    if (signer?.address !== payer.address) throw new Error("Another account is connected now. Press Pay again.");
    if (!(await client.hasEntry(to, mint))) {
      await signTransaction("Opening the payee's entry takes a few seconds.", (options) =>
        client.openEntry(entry, options),
      );
    }
    dismiss();
    await pay();
  });
}

/**
 * Fills in the form and shows it.
 * @param {Record<string, string>} values
 */
export function fillPayment(values) {
  at("tab-pay").click();
  for (const [name, value] of Object.entries(values)) field(form, name).value = value;
  form.dispatchEvent(new Event("input"));
  form.scrollIntoView({ block: "nearest" });
}

function showCost() {
  const mint = mintNamed(field(form, "mint").value);
  let amount = 0n;
  try {
    amount = readAmount(form, mint);
  } catch {
    // The person may still be typing. Pressing Pay reports the mistake.
  }
  showQuote(at("pay-quote"), quote(amount, mint.mint));
}

async function pay() {
  dismiss();
  const payer = connected();
  const { mint, symbol } = mintNamed(field(form, "mint").value);
  const to = readAddress(form, "to", payer.address);
  const payment = { signer: payer, to, mint, amount: readAmount(form, mintNamed(mint)), memo: readNote(form) };

  const { entries } = await readState();
  if (!entries.some((entry) => entry.mint === mint))
    throw new Error(`You have no ${symbol} here yet. Deposit some first.`);

  const send = () =>
    whenPayable(form, payment, async () => {
      await submit((options) => client.pay(payment, options));
      field(form, "amount").value = field(form, "memo").value = ""; // so that a second press does not pay again
      showCost();
    });
  if (!quote(payment.amount, mint).warning) {
    await send();
    return;
  }
  confirm(
    form,
    "Check the amount. If you sign anyway, the payment waits for funds and holds back your later " +
      "payments. It is paid as soon as enough money arrives, unless you cancel it or it expires.",
    "Sign anyway",
    send,
  );
}

/** Wires the form. */
export function startPay() {
  onSubmit(form, pay);
  form.addEventListener("input", () => {
    dismiss();
    showCost();
  });
  onAccount(dismiss);
  onState(showCost);
  onActivity(showCost);
}
