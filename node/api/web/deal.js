// What a link to an offer (#buy:), an item (#item:), a lot (#lot:) or a bid (#bid:) opens above the wallet.
// Opening a link signs nothing.
import { onAccount, onState, ownItems, signer } from "./account.js";
import { onActivity } from "./activity.js";
import { showBids, takeBids } from "./auctions.js";
import { showBidForm } from "./bidding.js";
import { describeLot } from "./bids.js";
import { entryOf, onCards } from "./cards.js";
import { short, showRows } from "./controls.js";
import { whereDepositIs } from "./depositnote.js";
import { at, make, plain } from "./dom.js";
import { drawArt, drawConditions, drawName, drawOrigin } from "./labels.js";
import { leadToNode } from "./links.js";
import { lostOffer, readMiss } from "./missed.js";
import { goodsName, itemName, tokenOf } from "./names.js";
import { client, money } from "./network.js";
import { explain } from "./notice.js";
import { drawOffer, hasRun, isBuying, nameTokens, onBuy, readOffer } from "./offers.js";
import { findLinks, splitItem } from "./paradox.js";
import { poll } from "./poll.js";
import { secondsUntil } from "./time.js";
import { onVault } from "./vault.js";

/** @import { Lot, OpenAsk } from "./paradox.js" */

/**
 * @typedef {object} Deal
 * @property {string} title
 * @property {string} [item]
 * @property {string} [seller]
 * @property {string} [offeredBy] is the seller of a link to buy.
 * @property {string} [says]
 * @property {import("./missed.js").Miss} [miss] is set if the account has not got the offer of a link to buy.
 * @property {readonly OpenAsk[]} [asks] can be bought.
 * @property {{ name: string, mint: string }} [order] is the offer of a link to buy.
 * @property {{ item: string, lot?: Lot }} [target] can be bid on.
 */

/** The pause between two polls, in milliseconds. */
const pause = 3000;

/** @type {Deal | undefined} */
let current;

/** @param {string} text @returns {Promise<Deal>} */
async function ofAsk(text) {
  const [id] = text.split(/\W/); // punctuation can follow a link
  const { status, asks } = lostOffer(id) ?? (await readOffer(id));
  const ask = status.intent;
  if (ask?.kind !== "ask") return { title: "This offer is not known", says: "It may have ended." };

  const order = { name: status.successor ?? id, mint: ask.mint };
  const miss = await readMiss(status, ask, current?.miss).catch(() => undefined); // The next poll tries again.
  const deal = { title: `Buy ${goodsName(ask)}`, item: ask.item, offeredBy: ask.from, order, miss };
  if (hasRun(status)) return { ...deal, says: "It has been sold." };

  const isMoving = status.successor && status.state === "pending" && status.why?.code === "deferred";
  const closed = isMoving ? "Its seller is renewing this offer. Keep this page open." : "This offer is no longer open.";
  return { ...deal, asks, says: asks.length > 0 ? "" : closed };
}

/** @param {string} text @returns {Promise<Deal>} */
async function ofItem(text) {
  const item = decodeURIComponent(text);
  if (splitItem(item) === undefined) throw new Error("It does not name an item.");
  const says = ownItems().includes(item) ? "" : "The owner is not notified: you must send them the link of your bid yourself.";
  return { title: `Bid on ${itemName(item)}`, item, says, target: { item } };
}

/** @param {string} text @returns {Promise<Deal>} */
async function ofLot(text) {
  const lot = client.readLot(findLinks(`#lot:${text}`)[0]);
  const { item, seller } = lot;
  const target = secondsUntil(lot.ends) > 0 ? { item, lot } : undefined;
  const says = `Sold by ${short(seller)}, ${describeLot(lot)}.`;
  return { title: `Auction of ${itemName(item)}`, item, seller, says, target };
}

/** @param {string} text @returns {Promise<Deal | undefined>} */
async function ofBid(text) {
  const { link, item, seller, bidder, amount, mint } = client.readBid(findLinks(`#bid:${text}`)[0]);
  if (signer?.address !== seller && signer?.address !== bidder) {
    const says = `${short(bidder)} bids ${money(amount, mint)}. To take the bid, connect the wallet ${short(seller)}.`;
    return { title: `A bid on ${itemName(item)}`, item, says };
  }

  takeBids(link);
  showBids();
  return undefined;
}

/** @type {Record<string, (text: string) => Promise<Deal | undefined>>} */
const readers = { buy: ofAsk, item: ofItem, lot: ofLot, bid: ofBid };

/** @param {string} item @param {HTMLElement[]} conditions */
const drawItem = (item, conditions) =>
  make("li", "", drawArt(item), make("div", "", drawName(item), drawOrigin(item, { seller: current?.seller }), ...conditions));

/** Draws the way back from a purchase: to the site that has linked here, or else to the market. */
function drawWayBack() {
  const { host, href } = new URL(document.referrer || location.href);
  const isOtherSite = host !== location.host && /^https?:/.test(href);
  if (isOtherSite) Object.assign(at("deal-return"), { href, textContent: `Back to ${host}` });
  else leadToNode(at("deal-return"), "market").textContent = "Back to the market";
}

function draw() {
  const { title = "", item = "", says = "", asks = [], offeredBy, target, order, miss } = current ?? {};
  const own = ownItems().includes(item);

  // The account's state shows a purchase before the next poll of the offer does.
  const isBought = own && order !== undefined && offeredBy !== signer?.address;
  const offers = isBought ? [] : miss?.next ? [miss.next] : asks;
  const { card } = entryOf(miss?.next?.ask.item ?? item);
  const isOver = isBought || (order !== undefined && asks.length === 0);
  const deposit = isOver && !own && !isBuying(order.name) ? whereDepositIs(order) : "";
  at("deal").hidden = current === undefined;
  at("deal-title").textContent = plain(isBought ? (card?.name ?? itemName(item)) : order && card ? `Buy ${card.name}` : title);
  const sentences = own ? [isBought ? "" : says, "It is yours."] : [says, deposit, miss?.says];
  showRows(at("deal-text"), [make("span", "", sentences.filter(Boolean).join(" "))]);
  showRows(at("deal-asks"), offers.map((offer) => drawOffer(offer, true)));
  drawWayBack();
  at("deal-return").hidden = (!isOver || offers.length > 0) && !(order && isBuying(order.name));
  showBidForm(own ? undefined : target);

  // The conditions stand beside the button that accepts them. An offer's row has the whole label.
  const conditions = at("bid").hidden ? drawConditions(item) : [];
  showRows(at("deal-item"), splitItem(item) && offers.length === 0 ? [drawItem(item, conditions)] : []);
  showRows(at("bid-conditions"), at("bid").hidden ? [] : drawConditions(item));

  // Anyone can issue an item of the same name, so the whole address is shown.
  const [term, key] = tokenOf(item) ? ["Mint", tokenOf(item)] : ["Issuer", splitItem(item)?.issuer];
  showRows(at("deal-facts"), key ? [make("dt", "", term), make("dd", "mono", key)] : []);
}

const look = poll(async () => {
  const { hash } = location;
  const [matched, kind, text] = /^#(buy|item|lot|bid):(.*)$/.exec(hash) ?? [];
  if (matched === undefined) return undefined;

  /** @type {Deal | undefined} */
  const deal = await readers[kind](text).catch(
    (error) => (kind === "buy" && current) || { title: "This link cannot be opened", says: explain(error) },
  );
  await nameTokens(deal?.asks ?? []);
  if (hash === location.hash) current = deal;
  draw();
  return pause;
});

/**
 * Makes the next offer the page's subject once the person buys it, also after a reload.
 * @param {OpenAsk} offer
 */
function followNext(offer) {
  if (offer.id !== current?.miss?.next?.id) return;

  const { item, mint } = offer.ask;
  history.replaceState(null, "", `#buy:${offer.id}`);
  current = { title: `Buy ${goodsName(offer.ask)}`, item, order: { name: offer.id, mint }, asks: [offer] };
  draw();
}

/** Opens the link in the page's address, now and whenever it changes. */
export function startDeal() {
  window.addEventListener("hashchange", () => {
    current = undefined;
    draw();
    look();
  });
  onBuy(followNext);
  onAccount(() => {
    delete current?.miss;
    look();
  });
  onState(draw);
  onVault(draw);
  onActivity(draw);
  onCards(draw);
  look();
}
