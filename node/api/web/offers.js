// An open offer as a row of a list, and its purchase.
import { connected, ownItems, readState, signer, state, untilBalanceChanges } from "./account.js";
import { cancelButton, purchases, submit, unsettled } from "./activity.js";
import { entryOf } from "./cards.js";
import { button, short } from "./controls.js";
import { make, plain } from "./dom.js";
import { units } from "./figures.js";
import { drawArt, drawConditions, drawName, drawOrigin } from "./labels.js";
import { goodsName, isIssuer, tokenNames, tokenOf } from "./names.js";
import { client, mintNamed, money, sol, store } from "./network.js";
import { attempt } from "./notice.js";
import { PARADOX_ERROR__CLIENT__REFUSED, entryRent, isParadoxError, parseIntentText } from "./paradox.js";
import { describeParts, drawParts, partsOfAsk } from "./payees.js";
import { quote, showQuote } from "./quote.js";
import { priceButton } from "./sell.js";
import { endsIn } from "./time.js";
import { depositAndPay, explainTopUp, labelTopUp, topUpOf } from "./topup.js";
import { openOwnEntry, watchFunding } from "./vault.js";

/** @import { IntentStatus, OpenAsk } from "./paradox.js" */

/** How many sellers one poll asks for names. Calls to the chain are limited, and deposits need them too. */
const sellersPerPoll = 3;

/** @type {((offer: OpenAsk, button: HTMLElement) => void)[]} */
const listeners = [];

/**
 * Calls a function whenever the person presses the button that buys an offer.
 * @param {(offer: OpenAsk, button: HTMLElement) => void} listener
 */
export const onBuy = (listener) => listeners.push(listener);

/**
 * Reports whether an intent is confirmed, accepted or settled.
 * @param {IntentStatus} status
 */
export const hasRun = (status) => "accepted" in status || status.confirmed !== undefined;

/**
 * Looks up the names of offered tokens.
 * @param {readonly OpenAsk[]} offers
 */
export async function nameTokens(offers) {
  const unnamed = offers.map(({ ask }) => ask).filter(({ item }) => tokenOf(item) && !tokenNames.has(item));
  for (const seller of [...new Set(unnamed.map((ask) => ask.from))].slice(0, sellersPerPoll)) {
    for (const ask of unnamed) if (ask.from === seller) tokenNames.set(ask.item, "");
    for (const { item, name } of await client.vaultItems(seller).catch(() => [])) tokenNames.set(item, name);
  }
}

/**
 * Throws unless the account's balance covers a price and its fee.
 * @param {bigint} amount
 * @param {string} mint
 */
export async function checkFunds(amount, mint) {
  await readState();
  const { warning } = quote(amount, mint);
  if (warning) throw untilBalanceChanges(new Error(`${warning} Nothing was signed.`));
}

/**
 * Returns what is known about an offer, and the offer itself, under its latest id, if it can be bought.
 * @param {string} id
 */
export async function readOffer(id) {
  const status = await client.status(id);
  const ask = status.intent;
  if (ask?.kind !== "ask" || hasRun(status)) return { status, asks: [] };

  const buyable = await client.asks({ from: ask.from, item: ask.item, mint: ask.mint, show: "buyable" });
  return { status, asks: buyable.filter((open) => open.id === (status.successor ?? id)) };
}

/**
 * Reports whether the account has a purchase of an offer under way.
 * @param {string} id
 */
export const isBuying = (id) => unsettled().some(({ intent }) => intent.kind === "buy" && intent.ask === id);

/**
 * Returns the ids of the purchases that the account has signed for an offer, including those that no node has taken.
 * @param {(string | undefined)[]} ids are the offer's, before and after a move.
 */
export async function signedBuys(ids) {
  const stored = (await store.list()) // client.outbox() leaves out what the node has refused.
    .filter(({ text }) => ids.some((id) => id && text.includes(id)))
    .flatMap((record) => [...(record.sig ? [record] : []), ...(record.earlier ?? [])])
    .filter(({ text }) => {
      const intent = parseIntentText(client.network, text);
      return intent.kind === "buy" && intent.from === signer?.address && ids.includes(intent.ask);
    });
  return [...new Set([...stored, ...purchases().filter(({ ask }) => ids.includes(ask))].map(({ id }) => id))];
}

/**
 * Throws if an offer has been sold. A purchase would otherwise wait until that sale has settled.
 * @param {string} id
 */
async function checkUnsold(id) {
  const isSold = await client.status(id).then(hasRun, () => false); // The purchase reports a node that does not answer.
  if (isSold && (await signedBuys([id])).length === 0) throw new Error("That one has just been sold. You paid nothing.");
}

/** @param {unknown} error */
const isOfferGone = (error) =>
  isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && ["ask_taken", "unknown_ask"].includes(error.context.code);

/** @param {OpenAsk} offer */
function goodsOf({ ask }) {
  const { card } = entryOf(ask.item);
  return card ? `${card.name} (${goodsName(ask)})` : goodsName(ask);
}

/** @param {OpenAsk} offer */
async function buy(offer) {
  const { amount, mint } = offer.ask;
  await Promise.all([checkFunds(amount, mint), checkUnsold(offer.id)]);
  const what = `Buy ${goodsOf(offer)} for ${money(amount, mint)}`;
  const wish = { ask: offer.id, mint, amount };
  return submit((options) => client.buy({ signer: connected(), ...wish }, options), what);
}

/**
 * @param {OpenAsk} offer
 * @returns {import("./topup.js").Order}
 */
function orderOf(offer) {
  const { id, ask } = offer;
  const stage = async () => {
    const { asks } = await readOffer(id);
    if (isBuying(id) || ownItems().includes(ask.item)) return "own";
    return asks.length > 0 ? "open" : "ended";
  };
  const ended = "This offer is no longer open.";
  return { name: id, amount: ask.amount, mint: ask.mint, ended, stage, pay: () => buy(offer) };
}

/**
 * Buys an offer, after a deposit if it needs one. A refusal is reworded only here, because depositAndPay must see it.
 * @param {OpenAsk} offer
 * @param {bigint} topUp
 */
const depositAndBuy = (offer, topUp) =>
  depositAndPay(orderOf(offer), topUp).catch((cause) => {
    throw isOfferGone(cause) ? new Error(`The offer of ${goodsOf(offer)} is no longer open.`, { cause }) : cause;
  });

/**
 * Returns the price of one whole token, rounded up, with at least four digits.
 * @param {OpenAsk["ask"]} ask
 */
function unitPrice({ amount, mint, item, quantity = 1n }) {
  const [token, paid] = [mintNamed(item), mintNamed(mint)];
  let scaled = amount * 10n ** BigInt(token.decimals);
  let { decimals } = paid;
  for (; scaled < 1000n * quantity; decimals++) scaled *= 10n;
  return `${units((scaled + quantity - 1n) / quantity, decimals)} ${paid.symbol} per ${token.symbol}`;
}

/**
 * Returns what an offer means for the account, followed by its buttons.
 * @param {OpenAsk} offer
 * @param {boolean} withBill is set where there is room to list what a purchase costs.
 * @returns {[string, ...HTMLElement[]]}
 */
function actionsOf(offer, withBill) {
  const { id, ask } = offer;
  const price = money(ask.amount, ask.mint);
  if (ask.from === signer?.address) return [`your offer for ${price}`, priceButton(id, ask), cancelButton(id, ask)];
  if (ownItems().includes(ask.item)) return ["it is yours"];
  if (isBuying(id)) return ["you are buying it"];
  if (ask.to !== undefined && ask.to !== signer?.address) return [`${price}, only for ${short(ask.to)}`];

  if (ask.quantity !== undefined && state?.entries.every(({ mint }) => mint !== ask.item)) {
    const { symbol } = mintNamed(ask.item);
    return [
      `${price}; you first need an account for ${symbol} here, which costs at most ${sol(entryRent.most)}`,
      button(`Open an account for ${symbol}`, (pressed) => attempt(pressed, () => openOwnEntry(ask.item))),
    ];
  }

  const order = orderOf(offer);
  const topUp = topUpOf(order);
  const label = topUp > 0n ? labelTopUp(order, topUp, "buy") : `Buy for ${price}`;
  const buys = button(label, (pressed) => {
    for (const listener of listeners) listener(offer, pressed);
    return attempt(pressed, () => depositAndBuy(offer, topUp));
  });

  const quoted = quote(ask.amount, ask.mint);
  const has = quoted.balance === undefined ? "" : `you have ${money(quoted.balance, ask.mint)}`;
  const hasTerms = Boolean(entryOf(ask.item).card?.terms) && !isIssuer(ask.from, ask.item);
  if (!withBill) {
    const terms = hasTerms ? ", plus whatever the issuer's terms add" : "";
    const total = `${money(quoted.total, ask.mint)} with a fee of ${money(quoted.fee, ask.mint)}${terms}`;
    return [has ? `${total}; ${has}` : total, buys];
  }

  const bill = make("div", topUp > 0n ? "quote with-deposit" : "quote");
  showQuote(bill, quoted, { withPrice: true, remedy: topUp > 0n ? explainTopUp(order, topUp) : "" });
  if (topUp === 0n && quoted.warning) watchFunding();
  if (ask.shares) bill.prepend(drawParts(partsOfAsk(ask)));
  if (hasTerms) bill.append(make("p", "remedy", "This is a resale, so the issuer's terms can add to this total."));
  return ["", bill, buys];
}

/** @param {OpenAsk} offer */
export const drawAsk = (offer) => drawOffer(offer, false);

/**
 * @param {OpenAsk} offer
 * @param {boolean} withBill
 */
export function drawOffer(offer, withBill) {
  const { id, ask } = offer;
  const isItem = ask.quantity === undefined;
  const [cost, ...buttons] = actionsOf(offer, withBill);
  const onlyTo = ask.to !== undefined && ask.to === signer?.address ? " only to you" : "";
  const sale = `sold by ${short(ask.from)}${onlyTo}, ${endsIn(ask.expires)}`;

  const what = isItem
    ? make("div", "", drawName(ask.item), drawOrigin(ask.item, { after: sale, seller: ask.from }))
    : make("div", "", make("b", "", goodsName(ask)), make("span", "soft", `${unitPrice(ask)}, ${sale}`));
  if (ask.memo) what.append(make("p", "memo", "The seller writes: ", make("q", "", make("bdi", "", ask.memo))));
  if (ask.shares && cost) what.append(make("span", "soft", describeParts(partsOfAsk(ask)))); // Otherwise the bill says it.
  what.append(make("span", "soft", cost), ...drawConditions(ask.item));
  what.title = plain(ask.item);

  const row = make("li", "", ...(isItem ? [drawArt(ask.item)] : []), what, ...buttons);
  row.dataset.id = id;
  return row;
}
