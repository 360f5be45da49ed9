// The form that pays an address, and the opening of a payee's entry.
import { cannotPay } from "./abilities.js";
import {
  canTransact,
  connected,
  onAccount,
  onState,
  payAfter,
  readState,
  showFee,
  signTransaction,
  signer,
  signsIntents,
  untilBalanceChanges,
} from "./account.js";
import { onActivity, submit } from "./activity.js";
import { buttonAt, clearLater, field, formAt, say, short, valuesOf } from "./controls.js";
import { at } from "./dom.js";
import { describeReceiveOnly, refuseReceiveOnly } from "./entry.js";
import { Filling } from "./filling.js";
import { readAddress, readAmount, readNote } from "./input.js";
import { client, mintNamed, money, sol, store } from "./network.js";
import { attempt, onSubmit, report } from "./notice.js";
import { close } from "./outbox.js";
import {
  PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT,
  PARADOX_ERROR__CLIENT__UNFINISHED,
  formatDecimal,
  isOnCurve,
  isParadoxError,
  parseKey,
} from "./paradox.js";
import { partOf } from "./payees.js";
import { quote, showQuote } from "./quote.js";
import { namedBy, refundMemo } from "./refundmemo.js";
import { isSigned } from "./storage.js";
import { funds } from "./vault.js";

/**
 * @typedef {object} Payment
 * @property {import("./paradox.js").Signer} signer
 * @property {string} to
 * @property {string} mint
 * @property {bigint} amount is the whole price.
 * @property {import("./paradox.js").PaymentRequest["shares"]} [shares] come out of it.
 * @property {string} [memo]
 */

const form = formAt("pay");

/** The form's reference. It is set by startPay. @type {Filling} */
let filling;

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
  say(at("entry-text"), question);
  agree.textContent = answer;
  agree.onclick = () => attempt(agree, task);
  at("entry-forget").hidden = true;
  below.append(at("entry"));
  at("entry").hidden = false;
  at("entry").scrollIntoView({ block: "nearest" });
}

/**
 * Calls `pay` once the payee and the wallet of each share can be paid.
 * @param {HTMLFormElement} below
 * @param {Payment} payment
 * @param {() => Promise<unknown>} pay
 * @returns {Promise<void>}
 */
export function whenPayable(below, payment, pay, payees = [payment.to, ...Object.keys(payment.shares ?? {})]) {
  const [to, ...others] = payees;
  const next = others.length > 0 ? () => whenPayable(below, payment, pay, others) : pay;
  return whenPayeeIsReady(below, { ...payment, to }, next);
}

/**
 * Calls `pay` once one payee can be paid. It refuses the accounts of the vault and of Squads, and asks first if nobody
 * may be able to sign for the payee. An entry proves nothing about that, because anyone can open one.
 * @param {HTMLFormElement} below
 * @param {Payment} payment
 * @param {() => Promise<unknown>} pay
 */
async function whenPayeeIsReady(below, payment, pay) {
  const { signer: payer, to, mint } = payment;
  const keyless = isOnCurve(parseKey(to)) ? undefined : await client.vaultWallet(to);
  if (keyless?.ofVault || to === client.file.programId) {
    throw new Error(
      `This address is not a wallet: ${short(to)} belongs to the vault itself, and what it is paid is lost. ` +
        "To add to your own balance, use Deposit.",
    );
  }
  if (keyless?.ofMultisig) {
    const { multisigVault: vault } = keyless;
    const what = vault ? "holds the settings of a Squads multisig" : "is an account of Squads";
    throw new Error(
      `This address is not a wallet: ${short(to)} ${what}, and what it is paid is lost. ` +
        `Pay the multisig's vault instead, ${vault ? `which by default is ${vault}` : "whose address Squads shows"}.`,
    );
  }
  if (keyless === undefined || keyless.lamports > 0n) {
    await whenOpen(below, payment, pay);
    return;
  }

  const doubt =
    `No key can sign for ${to}, and it has no account on Solana. It may lack a character, or be a closed ` +
    "token account, and then the money is lost.";
  if (!(await client.hasEntry(to, mint))) throw new Error(`${doubt} If it is a new multisig's vault, first send it some SOL.`);

  const question = `${doubt} Go on only if it belongs to a program, and is not a multisig's settings account.`;
  confirm(below, question, "It belongs to a program", async () => {
    if (signer?.address !== payer.address) throw new Error("Another account is connected now. Press Pay again.");
    await whenOpen(below, payment, pay);
  });
}

/**
 * Calls `pay` once the payee has an entry in the vault. Anyone can open one, so the
 * page offers that first, with its price.
 * @param {HTMLFormElement} below
 * @param {Payment} payment
 * @param {() => Promise<unknown>} pay
 */
async function whenOpen(below, { signer: payer, to, mint }, pay) {
  if (!canTransact() || (await client.hasEntry(to, mint))) {
    dismiss();
    await pay();
    return;
  }

  const entry = { signer: payer, mint, owner: to, onDraft: showFee };
  const cost = sol(await client.openEntryCost(entry));
  const question =
    `${short(to)} cannot be paid in ${mintNamed(mint).symbol} yet, because it has no account for this ` +
    `token here. Check the address. Opening one costs you at most ${cost}, once. ` +
    "The money stays in this network, so an exchange does not get it: to cash out, withdraw and send it from your wallet.";
  confirm(below, signsIntents ? question : `${cannotPay} ${question}`, "Open it and pay", async () => {
    if (signer?.address !== payer.address) throw new Error("Another account is connected now. Press Pay again.");
    const isMissing = !(await client.hasEntry(to, mint));
    if (isMissing) {
      await signTransaction("Opening the payee's account takes a few seconds.", (options) =>
        client.openEntry(entry, options),
      );
    }
    dismiss();
    await payAfter(isMissing ? "You have opened the payee's account." : "", pay);
  });
}

/**
 * Fills in the form with the refund of what is left of the account's part of a payment, and shows it. The person can lower the amount.
 * @param {import("./paradox.js").ConfirmedPayment} payment
 * @param {import("./paradox.js").Refund[]} earlier are the account's. They name the next one, so that all presses and
 * tabs which have seen the same ones make one refund.
 * @param {bigint} left
 */
export function fillRefund({ id, from, intent }, earlier, left) {
  const { symbol, decimals } = mintNamed(intent.mint);
  const memo = refundMemo(id);
  const refunds = [id, ...earlier.map((refund) => refund.id).sort()].join(" ");
  const values = { to: from, mint: symbol, amount: formatDecimal(left, decimals), memo, refunds };

  if (document.body.dataset.checkout) location.hash = ""; // a checkout hides the form
  at("tab-pay").click();
  for (const [name, value] of Object.entries(values)) field(form, name).value = value;
  form.dispatchEvent(new Event("input"));
  form.scrollIntoView({ block: "nearest" });
}

/**
 * Sends a payment of the form. One with the memo of a refund is sent as that, so at most once.
 * @param {Payment} payment
 * @param {string} reference
 * @param {{ signal: AbortSignal }} options
 */
async function payOrRefund(payment, reference, options) {
  const named = namedBy(payment.memo);
  if (!named?.isWhole) return filling.send(reference, (terms) => client.pay({ ...payment, ...terms }, options));

  const { id, intent } = await client.status(named.id, options);
  const { signer: payer, to, mint, amount } = payment;
  const received = intent?.kind === "pay" && intent.from === to && intent.mint === mint && partOf(intent, payer.address);
  if (!received) {
    throw new Error("A refund goes back to its payer, in the same token. Change the note to make another payment.");
  }
  const [refunded, ...others] = field(form, "refunds").value.split(" ");
  const earlier = refunded === id ? others.join(" ") : "";
  const part = earlier === "" && amount !== received ? id : earlier;
  return client.refund(id, { signer: payer, from: payer.address, amount, reference: part, ...options }).catch((error) => {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT)) throw error;
    const { amount: paid = 0n, state } = error.context;
    const has = `This payment already has a refund of ${money(paid, mint)}, whose state is ${state}.`;
    throw new Error(`${has} For another one, press Refund beside the payment again.`);
  });
}

/** Turns the form into that of a refund while it holds one. Only the amount can then be changed. */
function drawRefund() {
  const { to, memo, refunds } = valuesOf(form);
  const isRefund = refunds !== "" && namedBy(memo) !== undefined;
  form.classList.toggle("refund", isRefund);
  at("pay-submit").textContent = isRefund ? "Refund" : "Pay";
  say(at("refund-text"), isRefund ? `You are returning a payment to ${short(to)}. Lower the amount to return only a part.` : "");
}

function leaveRefund() {
  for (const name of ["to", "amount", "memo", "refunds"]) field(form, name).value = "";
  form.dispatchEvent(new Event("input"));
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

/**
 * Asks what to do about an equal payment that release 0.10.0 has left uncertain. The form stands for that one until
 * the person forgets it, so a press after Activity has continued it pays nothing more.
 * @param {{ reference: string, id: string }} earlier
 */
function askAboutEarlier(earlier) {
  filling.rename(earlier.reference);
  const question =
    "You have signed an equal payment before, and it may have gone through. Nothing new was signed. " +
    "Continue it to pay only once. Forget it only if you want to pay in addition.";
  confirm(form, question, "Continue it", pay);

  const forget = buttonAt("entry-forget");
  forget.hidden = false;
  forget.onclick = () =>
    attempt(forget, async () => {
      await close(earlier);
      filling.rename();
      dismiss();
      report("It is forgotten. Press Pay to make another payment.");
    });
}

/**
 * Sends the form's payment, and empties the form once a node has it.
 * @param {Payment} payment
 * @param {string} reference
 * @param {() => void} clear
 */
async function sendPayment(payment, reference, clear) {
  try {
    const { state } = await submit((options) => payOrRefund(payment, reference, options));
    if (state !== "dropped") clear();
  } catch (error) {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__UNFINISHED) || filling.update() !== reference) throw error;
    askAboutEarlier(error.context);
  }
}

async function pay() {
  dismiss();
  const payer = connected();
  const { mint, symbol } = mintNamed(field(form, "mint").value);
  const to = readAddress(form, "to", payer.address);
  const payment = { signer: payer, to, mint, amount: readAmount(form, mintNamed(mint)), memo: readNote(form) };
  const reference = filling.update();
  const clear = clearLater(form, "amount", "memo", "refunds");

  const { entries } = await readState();
  if (!entries.some((entry) => entry.mint === mint)) {
    const isInVault = funds?.mints.some((held) => held.mint === mint && held.entry?.holds);
    const cause = isInVault
      ? `This node has not counted your ${symbol}, so you cannot pay with it here yet.`
      : `You have no ${symbol} here yet. Deposit some first.`;
    throw untilBalanceChanges(new Error(cause));
  }

  // The balance may be short only because this very payment has left it.
  const record = namedBy(payment.memo)?.isWhole
    ? ((await store.get(`${payment.memo} by ${payer.address}`)) ?? (await store.get(`${payment.memo}`)))
    : await store.get(reference);
  const isRepeat = record !== undefined && isSigned(record);
  const send = () => {
    if (!isRepeat) refuseReceiveOnly(mint);
    return whenPayable(form, payment, () => sendPayment(payment, reference, clear));
  };
  if (isRepeat || describeReceiveOnly(mint) || !quote(payment.amount, mint).warning) {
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
  filling = new Filling(form);
  onSubmit(form, pay);
  form.addEventListener("input", () => {
    dismiss();
    drawRefund();
    showCost();
  });
  at("refund-leave").onclick = leaveRefund;
  onAccount(dismiss);
  onState(showCost);
  onActivity(showCost);
  filling.restore();
}
