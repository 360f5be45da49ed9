// Draws what the server and the network know. The page keeps nothing of a match, so a reload loses nothing.
import { canSignIntents, watchWallets } from '@phantom-paradox/client';
import { formatDecimal } from '@phantom-paradox/core';

import { client, config, mint, prefix, signIn } from './wallet.js';

/** @typedef {ReturnType<typeof import('../server.js').view>} View */
/** @type {Awaited<ReturnType<typeof signIn>>} */
let player;

const $ = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const money = (/** @type {bigint | string} */ amount) => `${formatDecimal(BigInt(amount), mint.decimals)} ${mint.symbol}`;
const secondsTo = (/** @type {number} */ time) => Math.max(0, Math.round((time - Date.now()) / 1000));
const steps = new Map(Object.entries({
  openEntry: 'Opening your account. The sponsor pays…', fund: 'Fetching your starting balance…', deposit: 'Depositing…',
  revokeSession: 'Your session has run out. It ends with the next settlement…', openSession: 'Opening a session…',
}));

function onStep (/** @type {string} */ step) {
  if (step === 'cancelWithdrawal' && !confirm('Your money is set aside for withdrawal. Play with it?')) throw new Error('Nothing was paid.');
  show('status', steps.get(step) ?? '');
}

/** Makes an element. Strings stay text. @type {(tag: string, props: object, ...children: (Node | string)[]) => HTMLElement} */
function el (tag, props, ...children) {
  const element = Object.assign(document.createElement(tag), props);
  element.append(...children);
  return element;
}

/** Replaces an element's content if it differs, so that a poll takes away no focus or click. */
function show (/** @type {string} */ id, /** @type {(Node | string)[]} */ ...children) {
  if ($(id).innerHTML !== el('div', {}, ...children).innerHTML) $(id).replaceChildren(...children);
}

/** @type {(label: string, act: () => Promise<unknown>, props?: object) => HTMLElement} */
function button (label, act, props) {
  const element = el('button', { ...props }, label);
  element.onclick = async () => {
    const panel = element.closest('fieldset');
    panel?.toggleAttribute('disabled', true);
    show('status', await act().then(() => '', (error) => error.message));
    panel?.toggleAttribute('disabled', false);
  };
  return element;
}

function table (/** @type {View} */ { seat, match }) {
  if (seat) return [el('h2', {}, seat.paidAt ? 'Waiting for an opponent…' : 'Taking your stake…')];
  const play = () => player.prepare(BigInt(config.stake), onStep).then(() => player.post('play'));
  if (!match) return [el('h2', {}, 'Two wins take the pot and a cup'), button(`Play for ${money(config.stake)}`, play)];

  const hands = ['rock', 'paper', 'scissors'].map((hand) => button(hand, () => player.post('move', { turn: match.turn, hand }), {
    className: `hand ${hand}`, value: match.turn, disabled: match.hand !== '', ariaPressed: match.hand === hand,
  }));
  const rounds = match.rounds.map(([own, other]) => el('p', {}, `Your ${own} met ${other}.`));
  return [el('h2', {}, `You ${match.score.join(' : ')} Opponent`), ...hands, ...rounds];
}

function cup (/** @type {string} */ item, /** @type {View['auctions'][0] | undefined} */ auction) {
  const { signer, post, prepare } = player;
  const row = (/** @type {string} */ text, /** @type {Node | string} */ action = '') =>
    el('li', {}, el('span', {}, el('b', {}, item.split('/')[1]), text), action);
  const terms = { signer, item, mint: mint.mint, least: '0.5', step: '0.5', duration: config.duration };
  if (!auction) return row('Yours', button('Auction', async () => post('list', { link: (await client.openLot(terms)).link })));

  const { id, link, seller, next, ends, bids: [best] } = auction;
  const price = best ? `${best.bidder === signer.address ? 'Your' : 'Best'} bid: ${money(best.amount)}` : 'No bids';
  if (Date.now() > ends) {
    // Only the bid that the seller sees: a high one that is withdrawn at the last moment must not hand the cup to a low one.
    const sell = button('Sell', async () => {
      const { sale, skipped } = await client.closeLot({ signer, lot: link, bids: [best.link] });
      if (!sale) throw new Error(`The bid has failed: ${skipped[0].reason}.`);
    }, { id: best?.link });
    return row(`${price}, ended`, best && seller === signer.address ? sell : '');
  }
  const raise = button(`Bid ${money(next)}`, () => prepare(BigInt(next), onStep).then(() => post('bid', { id, amount: next })), { id });
  return row(`${price}, until ${new Date(ends).toLocaleTimeString()}`, [seller, best?.bidder].includes(signer.address) ? '' : raise);
}

async function refresh () {
  const view = /** @type {View} */ (await player.post('view'));
  const { seat, match, auctions, news, owed, netting } = view;
  show('table', ...table(view));
  show('clock', match ? `${match.hand ? 'Your opponent has' : 'You have'} ${secondsTo(match.ends)} s to choose.` : '');
  show('news', seat || match ? '' : news);
  show('gross', money(netting.gross));
  show('net', money(netting.net));
  Object.assign($('bar'), { value: Number(netting.net) / Number(netting.gross) || 0 });

  // A node that is down must not keep a player from moving.
  const { entries, items, confirmedItems = items } = await client.wallet(player.signer.address, { signal: AbortSignal.timeout(3000) });
  const entry = entries.find((e) => e.mint === mint.mint);
  const cups = new Set([...auctions.map((a) => a.item), ...confirmedItems.filter((item) => item.startsWith(`${config.studio}/`))]);
  show('balance', money(entry?.confirmed ?? entry?.spendable ?? 0n));
  const coming = owed > 0 ? el('li', {}, el('span', {}, 'Your new cup comes with the next settlement…')) : '';
  show('cups', ...[...cups].map((item) => cup(item, auctions.find((a) => a.item === item))), coming);
}

const poll = () => void refresh().catch((error) => show('clock', `Reconnecting: ${error.message}`)).then(() => setTimeout(poll, 500));

function offer (/** @type {string} */ name, /** @type {Parameters<typeof signIn>[0]} */ app) {
  const join = $('table').appendChild(button(`Join with ${name}`, async () => {
    player = await signIn(app);
    localStorage[`${prefix}wallet`] = name;
    poll();
  }));
  if (localStorage[`${prefix}wallet`] === name) join.click();
}

$('network').setAttribute('href', config.nodes[0]);
offer('a practice wallet', undefined);
watchWallets((app) => canSignIntents(app) && offer(app.name, app));
