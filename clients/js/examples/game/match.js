// Stakes and matches: rock, paper, scissors, to two wins. The server is the referee, and shows a move only once both are made.
import { randomUUID } from 'node:crypto';

import { client, mint, owe, record, sessionKey, studio, units } from './bank.js';
import { pursue, save, state, tell } from './state.js';

/** @typedef {import('./state.js').Match} Match */

export const stake = units('1');
const beats = new Map([['rock', 'scissors'], ['paper', 'rock'], ['scissors', 'paper']]);
const [maxRounds, maxTasks] = [9, 200];
const started = Date.now();

/** Returns when a wait for a move or an opponent ends. It begins anew at a restart, so that an outage costs nobody the match. */
const deadline = (/** @type {number} */ since) => Math.max(since, started) + 1000 * Number(process.env.TURN ?? 90);
const seatOf = (/** @type {string} */ wallet) => state.seats.find((seat) => seat.wallet === wallet);
const matchOf = (/** @type {string} */ wallet) => state.matches.find((match) => match.players.includes(wallet));
const scoreOf = (/** @type {Match} */ { rounds }) => [0, 1].map((k) => rounds.filter((r) => beats.get(r[k]) === r[1 - k]).length);

/** Seats a player. A second click or tab changes nothing. */
export function play (/** @type {string} */ wallet) {
  if (seatOf(wallet) || matchOf(wallet)) return;
  if (state.seats.length + state.matches.length + state.debts.length >= maxTasks) throw new Error('The game is full.');
  state.seats.push({ id: randomUUID(), wallet });
  save();
}

async function takeStake (/** @type {import('./state.js').Seat} */ seat, /** @type {{ signal: AbortSignal }} */ options) {
  const payment = { from: seat.wallet, to: studio.address };
  const charge = await client.charge({ ...payment, signer: sessionKey, mint, amount: stake, reference: seat.id }, options);
  if (charge.paid) {
    seat.paidAt = Date.now();
    record({ ...payment, amount: `${stake}`, height: charge.height });
  } else {
    state.seats = state.seats.filter((other) => other !== seat);
    tell(seat.wallet, `No stake was taken: ${charge.why.detail}.`);
  }
  save();
  await client.forget(charge);
}

/** Makes a move. It names its turn, so that a late or repeated request does not count for the next one. */
export function move (/** @type {string} */ wallet, /** @type {{ turn: string, hand: string }} */ { turn, hand }) {
  const match = matchOf(wallet);
  if (!match || turn !== `${match.id} ${match.rounds.length}` || !beats.has(hand)) throw new Error('That move is not possible now.');
  match.moves[match.players.indexOf(wallet)] ||= hand;
  if (match.moves.every(Boolean)) Object.assign(match, { rounds: [...match.rounds, match.moves], moves: ['', ''], since: Date.now() });
  if (scoreOf(match).includes(2) || match.rounds.length === maxRounds) finish(match, scoreOf(match));
  save();
}

/** Turns a match into debts: the pot and a cup for the player with more points, or a refund for both. */
function finish (/** @type {Match} */ match, /** @type {number[]} */ points) {
  state.matches = state.matches.filter((other) => other !== match);
  match.players.forEach((wallet, k) => {
    const lead = Math.sign(points[k] - points[1 - k]);
    if (lead === 0) owe(`refund ${match.id} ${k}`, wallet, stake);
    if (lead > 0) owe(`pot ${match.id}`, wallet, 2n * stake, state.cups < client.file.params.max_items ? `cup-${++state.cups}` : '');
    tell(wallet, ['You lost the match.', 'Nobody won, so your stake comes back.', 'You won the match!'][lead + 1]);
  });
}

/** Takes stakes, pairs the players who have paid, and ends the waits that have run out. */
export function advanceMatches () {
  for (const seat of state.seats.filter(({ paidAt }) => !paidAt)) pursue(seat.id, (options) => takeStake(seat, options));

  const [a, b] = state.seats.filter(({ paidAt }) => paidAt);
  if (b || (a?.paidAt && Date.now() > deadline(a.paidAt))) {
    state.seats = state.seats.filter((seat) => seat !== a && seat !== b);
    if (b) {
      state.matches.push({ id: a.id, players: [a.wallet, b.wallet], rounds: [], moves: ['', ''], since: Date.now() });
    } else {
      owe(`refund ${a.id}`, a.wallet, stake);
      tell(a.wallet, 'Nobody came, so your stake comes back.');
    }
    save();
  }

  for (const match of state.matches.filter(({ since }) => Date.now() > deadline(since))) {
    finish(match, match.moves.some(Boolean) ? match.moves.map((hand) => (hand ? 1 : 0)) : scoreOf(match)); // Leaving is losing.
    save();
  }
}

/** Returns what a player may know of the table. In each pair, that player comes first. */
export function tableOf (/** @type {string} */ wallet) {
  const [seat, match] = [seatOf(wallet), matchOf(wallet)];
  if (!match) return { seat };
  const k = match.players.indexOf(wallet);
  const [score, ...rounds] = [scoreOf(match), ...match.rounds].map((pair) => [pair[k], pair[1 - k]]);
  return { match: { turn: `${match.id} ${rounds.length}`, hand: match.moves[k], score, rounds, ends: deadline(match.since) } };
}
