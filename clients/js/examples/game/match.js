// The rules: rock, paper, scissors, to two wins. The server is the referee, and shows a move only
// once both are made.
import { owePot, oweRefund, prize, stakeOf } from './bank.js';
import { cupsAt } from './display.js';
import { titleOf } from './cards.js';
import { news } from './history.js';
import { formatMoney, stake } from './network.js';
import { turnSeconds } from './settings.js';
import { save, state } from './state.js';

/** @import { Match } from './state.js' */

const beats = new Map([
  ['rock', 'scissors'],
  ['paper', 'rock'],
  ['scissors', 'paper'],
]);
const winsNeeded = 2;
const maxRounds = 9;

const serverStart = Date.now();

/**
 * Returns when a wait for a move or an opponent ends. The wait begins anew at a restart, so that an
 * outage costs nobody the match.
 * @param {number} since
 */
export function deadlineOf(since) {
  return Math.max(since, serverStart) + 1000 * turnSeconds;
}

/** @param {string} wallet */
export function matchOf(wallet) {
  return state.matches.find((match) => match.players.includes(wallet));
}

/**
 * @param {string} id
 * @param {string[]} players
 */
export function startMatch(id, players) {
  const terms = { stake: `${stake}`, prize: `${prize}` };
  state.matches.push({ id, players, ...terms, rounds: [], moves: ['', ''], since: Date.now() });
}

/**
 * Makes a move. It names its turn, so that a late or repeated request does not count for the next.
 * @param {string} wallet
 * @param {{ turn: string, hand: string }} request
 */
export function move(wallet, { turn, hand }) {
  const match = matchOf(wallet);
  if (!match || turn !== turnOf(match) || !beats.has(hand)) {
    throw new Error('That move is not possible now.');
  }

  const side = match.players.indexOf(wallet);
  if (match.moves[side]) return; // A move is final.
  match.moves[side] = hand;

  if (match.moves.every(Boolean)) finishRound(match);
  save();
}

/** Ends the matches whose turn has run out. A player who has moved beats one who has left. */
export function advanceMatches() {
  const overdue = state.matches.filter((match) => Date.now() > deadlineOf(match.since));
  for (const match of overdue) {
    const present = match.players.find((_, side) => match.moves[side]);
    finishMatch(match, present ?? leaderOf(match));
    save();
  }
}

/**
 * Returns what a player may know of their match. In each pair, that player comes first.
 * @param {string} wallet
 */
export function matchView(wallet) {
  const match = matchOf(wallet);
  if (!match) return undefined;

  const own = match.players.indexOf(wallet);
  const other = 1 - own;
  return {
    turn: turnOf(match),
    hand: match.moves[own],
    score: [winsOf(match, own), winsOf(match, other)],
    cups: [own, other].map((side) => cupsAt.get(match)?.[side]),
    rounds: match.rounds.map((hands) => [hands[own], hands[other]]),
    ends: deadlineOf(match.since),
  };
}

/** @param {Match} match */
function turnOf(match) {
  return `${match.id} ${match.rounds.length}`;
}

/**
 * @param {Match} match
 * @param {number} side 0 or 1
 */
function winsOf(match, side) {
  return match.rounds.filter((hands) => beats.get(hands[side]) === hands[1 - side]).length;
}

/**
 * Returns the player who has won more rounds, if there is one.
 * @param {Match} match
 */
function leaderOf(match) {
  return match.players.find((_, side) => winsOf(match, side) > winsOf(match, 1 - side));
}

/** @param {Match} match */
function finishRound(match) {
  match.rounds.push(match.moves);
  match.moves = ['', ''];
  match.since = Date.now();

  if (isDecided(match)) finishMatch(match, leaderOf(match));
}

/** @param {Match} match */
function isDecided(match) {
  const isWon = Math.max(winsOf(match, 0), winsOf(match, 1)) === winsNeeded;
  return isWon || match.rounds.length === maxRounds;
}

/**
 * Tells one side how a match has ended. The page's board is gone by then.
 * @param {Match} match
 * @param {number} side
 */
function describeEnding(match, side) {
  const score = `${winsOf(match, side)} : ${winsOf(match, 1 - side)}`;
  if (!isDecided(match)) {
    return `${match.moves[side] ? "Your opponent's" : 'Your'} time ran out at ${score}.`;
  }

  const hands = match.rounds[match.rounds.length - 1];
  return `Your ${hands[side]} met ${hands[1 - side]}, which makes it ${score}.`;
}

/**
 * Turns a match into debts: the pot for its winner, or a refund for both players.
 * @param {Match} match
 * @param {string | undefined} winner
 */
function finishMatch(match, winner) {
  state.matches = state.matches.filter((other) => other !== match);

  for (const [side, player] of match.players.entries()) {
    const ending = describeEnding(match, side);
    if (!winner) {
      oweRefund(`${match.id} ${side}`, player, stakeOf(match));
      news.set(player, `${ending} Nobody won, so your stake comes back.`);
    } else if (player === winner) {
      const { amount, item } = owePot(match, player);
      const winnings = formatMoney(BigInt(amount)) + (item && ` and ${titleOf(item)}`);
      news.set(player, `${ending} You won the match! You get ${winnings}.`);
    } else {
      news.set(player, `${ending} You lost the match.`);
    }
  }
}
