// Draws what the server and the network know. The page keeps nothing of a match, so a reload loses
// nothing.
import { canSignIntents, watchWallets } from '@phantom-paradox/client';
import { formatDecimal, shareOf } from '@phantom-paradox/core';

import { Answers, cards, describeCup, termsOf, titleOf } from './cups.js';
import { button, byId, element, show, showStatus } from './dom.js';
import { follow } from './live.js';
import { startingPrice } from './player.js';
import { NotBought } from './purchases.js';
import { config, signIn, storagePrefix } from './wallet.js';

/** @import { Auction, Player, Step, View } from './player.js' */
/** @import { Offer } from './shop.js' */

const pollMs = 500;
const offersPollMs = 3000;

// A node reads Solana ten times a second for all its clients, and cashing out needs some of that.
// So a player's own tokens are read only when the balance changes, or after this time.
const tokensMaxAgeMs = 60_000;
const tokensRetryMs = 5000;

// Solana needs about this time for the transactions of a settlement or of a withdrawal.
const chainSeconds = 30;

/**
 * The most settlements that are still to come when a step begins.
 * @type {Partial<Record<Step, number>>}
 */
const settlementsLeft = { awaitSettlement: 2, requestWithdrawal: 1, awaitWithdrawal: 1 };

/** @type {Record<Step, string>} */
const stepTexts = {
  openEntry: 'Opening your account…',
  fund: 'Fetching your starting balance…',
  deposit: 'Depositing…',
  cancelWithdrawal: 'Cancelling your withdrawal…',
  revokeSession: 'Your session has run out. It ends with the next settlement…',
  openSession: 'Opening a session…',
  awaitRival:
    'That one seems to be gone. The next settlement decides, and you pay only if you get it…',
  awaitSettlement: 'Waiting for your winnings to settle…',
  requestWithdrawal: 'Setting your money aside…',
  awaitWithdrawal: 'Your money is released with the next settlement…',
  withdraw: 'Sending your money to your own account…',
};

// The sponsor pays for a token account only once a wallet has staked.
const cashNote = 'To cash out without SOL, you must first play a match.';

const stoppedNote =
  'Cashing out has stopped, and your money is still in the game. To go on, use the button under “Your money on Solana”.';

const cupTexts = {
  notOwned: 'Yours. You can use it after the next settlement.',
  inUse: 'In use: your opponents see it.',
};

/** @type {Player} */
let player;

/** @type {string[]} */
let cups = [];

/** @type {Offer[]} */
let offers = [];

/**
 * The last press of Buy, if it has bought nothing.
 * @type {{ error: NotBought, offer?: Offer } | undefined}
 */
let unbought;

/**
 * The order of the cups' rows. A row keeps its place when its cup is auctioned.
 * @type {string[]}
 */
let order = [];

/**
 * The auctions that this page is selling. The server learns of a sale only a moment later.
 * @type {Set<string>}
 */
const selling = new Set();

/** The server's message that the page shows. */
let shownNews = '';

const cupStates = new Answers(
  (item) => player.cupState(item),
  (state) => state !== 'notOwned',
);

/** Changes whenever the player's money on Solana may have. */
let balanceVersion = '';

let lastTokensRead = { version: '', next: 0 };

const holdings = { funds: 0n, tokens: 0n };

/** Whether the last button that the player pressed has named a deposit. */
let hasSeenDeposit = false;

/** Whether this page is cashing out. */
let isCashingOut = false;

/** Returns the name under which the browser notes a cash-out, so that a reload can tell of it. */
function cashOutKey() {
  return `${storagePrefix}cash-out ${player.address}`;
}

/** @param {bigint | string} amount in base units */
function money(amount) {
  return `${formatDecimal(BigInt(amount), player.token.decimals)} ${player.token.symbol}`;
}

/** @param {number} time in Unix milliseconds */
function clockTime(time) {
  return new Date(time).toLocaleTimeString();
}

/** @param {Step} step */
function onStep(step) {
  const question = 'Your money is set aside for withdrawal. Play with it?';
  if (step === 'cancelWithdrawal' && !confirm(question)) throw new Error('Nothing was paid.');

  if (step === 'deposit' && !hasSeenDeposit) {
    lastTokensRead.next = 0;
    throw new Error(
      'This needs a deposit from your own account. Check the button, and press again.',
    );
  }

  const count = settlementsLeft[step];
  const estimate = count ? ` Cashing out takes up to about ${durationOf(count)}.` : '';
  showStatus(stepTexts[step] + estimate);
}

/** @param {number} settlements each of which can wait for a whole window */
function durationOf(settlements) {
  const seconds = settlements * (player.client.file.params.max_wait_ms / 1000 + chainSeconds);
  if (seconds < 100) return `${10 * Math.ceil(seconds / 10)} seconds`;
  return `${Math.ceil(seconds / 60)} minutes`;
}

/**
 * Makes a button that spends an amount, and names the deposit that it needs.
 * @param {string} verb
 * @param {string} amount in base units
 * @param {(deposit: bigint) => Promise<unknown>} spend
 * @param {{ value?: string }} [options] what it acts on
 */
function spendButton(verb, amount, spend, { value = '' } = {}) {
  const deposit = player.depositFor(BigInt(amount), holdings);
  const label = deposit > 0n ? `Deposit ${money(deposit)} and ${verb.toLowerCase()}` : verb;

  function press() {
    hasSeenDeposit = deposit > 0n;
    return spend(deposit);
  }
  return button(`${label} ${money(amount)}`, press, { value });
}

/** @param {View} view */
function lobby({ hasCupsLeft, delay, canGetGift }) {
  const { max_items: maxItems } = player.client.file.params;
  const noCups = `There are no more cups: this network allows the studio ${maxItems} items.`;
  const gift = `Your first match comes with a gift of ${config.gift} ${player.token.symbol} to play with.`;
  const isNew = canGetGift && holdings.funds === 0n && holdings.tokens === 0n;
  return [
    element('h2', hasCupsLeft ? 'Two wins take the pot and a cup' : 'Two wins take the pot'),
    spendButton('Play for', config.stake, (deposit) => player.play(deposit)),
    isNew ? element('p', gift) : '',
    element('p', `The winner gets ${money(config.prize)}. `, hasCupsLeft ? '' : noCups),
    delay ? element('p', `Payouts wait for the studio: ${delay}.`) : '',
  ];
}

/** @param {NonNullable<View['match']>} match */
function board({ turn, hand: chosen, score, rounds, cups: brought }) {
  const hands = ['rock', 'paper', 'scissors'].map((hand) =>
    button(hand, () => player.post('move', { turn, hand }), {
      className: `hand ${hand}`,
      value: turn,
      disabled: chosen !== '',
      ariaPressed: `${chosen === hand}`,
    }),
  );
  const history = rounds.map(([own, other]) => element('p', `Your ${own} met ${other}.`));
  const figures = brought.map((item, side) =>
    item ? element('figure', ...describeCup(item, [side === 0 ? 'You' : 'Opponent'])) : '',
  );
  const title = element('h2', `You ${score.join(' : ')} Opponent`);
  return [title, ...hands, ...history, element('div', ...figures)];
}

/** @param {View} view */
function drawTable(view) {
  const { seat, match, news } = view;
  shownNews = seat || match ? '' : news;
  show('news', shownNews);

  if (match) {
    const seconds = Math.max(0, Math.round((match.ends - Date.now()) / 1000));
    show('clock', `${match.hand ? 'Your opponent has' : 'You have'} ${seconds} s to choose.`);
    show('table', ...board(match));
    return;
  }

  show('clock', '');
  if (seat) {
    show('table', element('h2', seat.paidAt ? 'Waiting for an opponent…' : 'Taking your stake…'));
  } else {
    show('table', ...lobby(view));
  }
}

/**
 * The buttons wait for the card, whose terms a player must see before signing.
 * @param {string} item
 * @param {string} text
 * @param {(Node | string)[]} actions
 */
function cupRow(item, text, ...actions) {
  const answer = cards.poll(item);
  if (!answer) return row(item, ...describeCup(item, [text]));
  return row(item, ...describeCup(item, [text, ...termsOf(answer)]), ...actions);
}

/**
 * @param {string} key names what the row's buttons act on
 * @param {(Node | string)[]} children
 */
function row(key, ...children) {
  const created = element('li', ...children);
  created.dataset.key = key;
  return created;
}

/**
 * Waits for an action and then for the view that shows it, so that its button is not pressed again.
 * @param {Promise<unknown>} action
 * @param {string} [result] what to tell the player
 */
async function untilShown(action, result) {
  await action;
  await refreshGame().catch(console.warn); // The poll reports a server that is down.
  return result;
}

/** @param {string} item */
function ownCupRow(item) {
  const state = cupStates.poll(item);
  const least = `${startingPrice} ${player.token.symbol}`;
  const offer = button(`Auction from ${least}`, () =>
    untilShown(player.auction(item), `You are auctioning ${titleOf(item)} from ${least}.`),
  );

  if (state !== 'usable') return cupRow(item, state ? cupTexts[state] : 'Yours', offer);

  const use = button('Use', () => player.post('useCup', { item }).finally(() => cupStates.clear()));
  return cupRow(item, 'Yours', use, offer);
}

/**
 * @param {Offer} offer
 * @param {string} verb
 */
function offerRow(offer, verb) {
  const { item, amount, from } = offer.ask;
  const royalty = shareOf(offer.ask, config.studio);
  const details = [
    from === config.studio ? 'From the studio' : 'Resale',
    element('small', `${money(offer.total)} with the network's fee`),
    royalty > 0n ? element('small', `The studio gets ${money(royalty)} of the price.`) : '',
    ...termsOf(offer),
  ];

  /** @param {bigint} deposit */
  const buy = (deposit) => showPurchase(player.buy(offer, deposit), offer);
  const action = spendButton(verb, `${amount}`, buy, { value: offer.id });

  return row(`${offer.kind} ${offer.total}`, ...describeCup(item, details, offer), action);
}

/**
 * Waits for a purchase with all Buy buttons disabled, and shows the way on if it buys nothing.
 * @param {Promise<void>} purchase
 * @param {Offer} [offer]
 */
async function showPurchase(purchase, offer) {
  const panel = byId('offers').closest('fieldset');
  panel?.toggleAttribute('disabled', true);
  await closeUnbought();
  showStatus(offer ? 'Buying…' : 'Checking your purchases…');

  try {
    await purchase;
    return offer && `You bought ${titleOf(offer.ask.item, offer)} for ${money(offer.ask.amount)}.`;
  } catch (error) {
    if (!(error instanceof NotBought)) throw error;
    unbought = { error, offer };
    return undefined;
  } finally {
    await refreshOffers().catch(drawUnbought);
    panel?.toggleAttribute('disabled', false);
    showStatus('');
  }
}

async function closeUnbought() {
  unbought = undefined;
  drawUnbought();
}

function drawUnbought() {
  if (!unbought) return show('unbought');

  const { error, offer } = unbought;
  const parts = [element('b', error.message)];
  if (error.outcome === 'open') {
    parts.push(
      button('Check again', () => showPurchase(player.purchases.finish())),
      button('Cancel it', () => showPurchase(player.purchases.cancel())),
    );
  } else if (error.outcome === 'lost') {
    const next = offers.find(({ id, kind }) => kind === offer?.kind && id !== offer.id);
    const none = element('p', 'No other one is on offer right now.');
    parts.push(next ? element('ul', offerRow(next, 'Buy the next for')) : none);
  }
  show('unbought', ...parts, button('Close', closeUnbought, { className: 'quiet' }));
}

/** The shop needs only a node, so it stays open while the game's server is down. */
function drawShop() {
  show('offers', ...offers.map((offer) => offerRow(offer, 'Buy for')));
  drawUnbought();
}

/**
 * Says who gets what of an auction's best bid, if it pays a royalty.
 * @param {Auction} auction
 */
function describeRoyalty({ bids, next, royalty: rate = 0, seller }) {
  const price = BigInt(bids[0]?.amount ?? next);
  const royalty = (price * BigInt(rate)) / 10_000n;
  if (royalty === 0n) return '';

  const who = seller === player.address ? 'You receive' : 'The seller gets';
  return ` ${who} ${money(price - royalty)}, and the studio ${money(royalty)}.`;
}

/** @param {Auction} auction */
function auctionRow(auction) {
  const [best] = auction.bids;
  const isSeller = auction.seller === player.address;
  const isLeading = best?.bidder === player.address;
  const whose = isLeading ? 'Your' : 'Best';
  const isOutbid = !isLeading && auction.bids.some(({ bidder }) => bidder === player.address);
  const price = best
    ? `${isOutbid ? 'You were outbid. ' : ''}${whose} bid: ${money(best.amount)}`
    : `No bids, starting at ${money(auction.next)}`;

  if (selling.has(auction.id)) return cupRow(auction.item, 'It is being sold…', '');

  if (Date.now() > auction.ends) {
    if (!best) return cupRow(auction.item, 'Ended without a bid that can win. Closing…', '');

    const deadline = clockTime(auction.expires);
    if (!isSeller) {
      const otherwise = isLeading ? ' Otherwise you pay nothing.' : '';
      const text = `${price}, ended. The seller has until ${deadline} to sell.${otherwise}`;
      return cupRow(auction.item, text, '');
    }

    const label = `Sell for ${money(best.amount)}`;
    const sell = button(label, () => untilShown(sellCup(auction)), { value: best.link });
    const decline = endButton('Decline', auction);
    const text = `${price}, ended. Press Sell by ${deadline} to take it.${describeRoyalty(auction)}`;
    return cupRow(auction.item, text, sell, decline);
  }

  const end = clockTime(auction.ends);
  if (isSeller) {
    const text = `${price}, until ${end}. Then press Sell here.${describeRoyalty(auction)}`;
    return cupRow(auction.item, text, endButton('End the auction', auction));
  }

  /** @param {bigint} deposit */
  const bid = (deposit) => untilShown(player.bid(auction, deposit));
  const raise = spendButton('Bid', auction.next, bid, { value: auction.id });
  const text = `${price}, until ${end}.${describeRoyalty(auction)}`;
  return cupRow(auction.item, text, isLeading ? '' : raise);
}

/** @param {Auction} auction */
async function sellCup(auction) {
  selling.add(auction.id);
  try {
    await player.sell(auction);
  } catch (error) {
    selling.delete(auction.id);
    throw error;
  }
}

/**
 * @param {string} label
 * @param {Auction} auction
 */
function endButton(label, { id, item, bids, expires }) {
  const ended = `You ended the auction of ${titleOf(item)}, and keep the cup.`;
  const standing = bids.length > 0 ? ` Its bids stand until ${clockTime(expires)}.` : '';
  const end = () => untilShown(player.post('endAuction', { id }), ended + standing);
  return button(label, end, { value: id + standing });
}

/** @param {View['standingBids'][number]} bid */
function standingBidRow({ item, amount, expires }) {
  const standing = `Your bid of ${money(amount)} stands until ${clockTime(expires)}`;
  return cupRow(item, `The seller ended this auction. ${standing}, and can still be taken.`);
}

/** @param {View} view */
function drawCups({ auctions, standingBids, owed }) {
  const items = new Set([...cups, ...[...auctions, ...standingBids].map(({ item }) => item)]);
  order = [...new Set([...order.filter((item) => items.has(item)), ...items])];

  const rows = order.flatMap((item) => {
    const standing = standingBids.filter((bid) => bid.item === item).map(standingBidRow);
    const auction = auctions.find((other) => other.item === item);
    if (auction) return [auctionRow(auction), ...standing];
    return cups.includes(item) ? [ownCupRow(item)] : standing;
  });
  if (owed > 0) {
    rows.push(element('li', element('span', 'Your new cup comes with the next settlement…')));
  }
  show('cups', ...rows);
}

/** @param {View} view */
function drawNetting({ netting: { gross, net } }) {
  show('gross', money(gross));
  show('net', money(net));
  byId('bar').setAttribute('value', `${Number(net) / Number(gross) || 0}`);
}

async function refreshGame() {
  const view = await player.view();
  drawTable(view);
  drawCups(view);
  drawNetting(view);
  show('cash-note', view.hasPlayed ? '' : cashNote);
}

async function refreshOffers() {
  offers = await player.offers();
  drawShop();
}

async function refreshWallet() {
  const { funds, requested, items } = await player.balance();
  if (`${items}` !== `${cups}`) cupStates.clear();
  cups = items;
  holdings.funds = funds;
  balanceVersion = `${funds} ${requested}`;

  const all = funds > 0n ? `Cash out ${money(funds)}` : 'Cash out';
  const label = requested > 0n ? 'Finish cashing out' : all;
  show('balance', money(funds));
  show('cash', button(label, cashOut, { disabled: funds === 0n && requested === 0n }));

  const hasStopped = localStorage[cashOutKey()] && !isCashingOut && funds + requested > 0n;
  show('stopped', hasStopped ? stoppedNote : '');
}

async function cashOut() {
  localStorage[cashOutKey()] = 'begun';
  isCashingOut = true;
  const amount = await player.cashOut().finally(() => (isCashingOut = false));
  localStorage.removeItem(cashOutKey());
  lastTokensRead.next = 0;
  return `You cashed out ${money(amount)} to your own account.`;
}

/** Shows the player's money on Solana. Both amounts come from one read, so none is missed or doubled. */
async function refreshTokens() {
  const version = balanceVersion;
  const isFresh = version === lastTokensRead.version && Date.now() < lastTokensRead.next;
  if (!version || isFresh) return;

  const { tokens = 0n, withdrawal } = await player.onChain();
  lastTokensRead = { version, next: Date.now() + tokensMaxAgeMs };

  holdings.tokens = tokens;
  show('tokens', money(tokens));
  show(
    'leaving',
    ...(withdrawal ? ['Being cashed out ', element('b', money(withdrawal.amount))] : []),
  );
}

/**
 * Adds a button that joins with a wallet, and presses it if the player chose that one last time.
 * @param {string} name
 * @param {import('@phantom-paradox/client').StandardWallet} [app]
 */
function offerWallet(name, app) {
  const lastChoice = `${storagePrefix}wallet`;
  const join = button(`Join with ${name}`, async () => {
    player = await signIn(app, onStep);
    localStorage[lastChoice] = name;
    show('address', player.address);

    // The polls are separate, so that a node which is down does not keep a player from moving.
    follow('game', refreshGame, pollMs);
    follow('wallet', refreshWallet, pollMs);
    follow('tokens', refreshTokens, pollMs, tokensRetryMs);
    follow('offers', refreshOffers, offersPollMs);
    setInterval(drawShop, pollMs);
    showPurchase(player.purchases.finish());
  });

  byId('table').append(join);
  if (localStorage[lastChoice] === name) join.click();
}

// A message has been read once the player goes on to something else.
document.addEventListener('click', ({ target }) => {
  if (!player || !(target instanceof HTMLButtonElement)) return;

  if (shownNews) player.post('dismissNews', { text: shownNews }).catch(console.warn);
  if (!isCashingOut) localStorage.removeItem(cashOutKey());
});

byId('table').append(element('p', cashNote));
byId('network').setAttribute('href', config.nodes[0]);
byId('market').setAttribute('href', `${config.nodes[0]}/market`);
offerWallet('a practice wallet');
watchWallets((app) => {
  if (canSignIntents(app)) offerWallet(app.name, app);
});
