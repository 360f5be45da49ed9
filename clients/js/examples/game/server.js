// The game's server. It runs in the directory that has its keys and its state, and only one may run
// there.
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

import { advanceAuctions, auctionsView, bid, endAuction, list, standingBidsOf } from './auction.js';
import { canGetGift, cannotAfford, gift, hasCupsLeft, prize } from './bank.js';
import { bundlePage } from './bundle.js';
import { writeCards } from './cards.js';
import { advanceDisplays, cupState, useCup } from './display.js';
import { dismissNews, importHistory, netting, news, players } from './history.js';
import { advanceMatches, matchView, move } from './match.js';
import { stake, studio } from './network.js';
import { pruneOutbox } from './outbox.js';
import { sentenceFor } from './page/errors.js';
import { signInText, walletOf } from './passes.js';
import { advancePayouts, payoutObstacle } from './payouts.js';
import { checkNetwork } from './royalty.js';
import { advanceSeats, planStake, play, seatOf } from './seats.js';
import { firstKey, planSession } from './sessions.js';
import * as settings from './settings.js';
import { Shelf } from './shelf.js';
import { checkCashOut, sponsor } from './sponsoring.js';
import { state } from './state.js';
import { Stock } from './stock.js';
import { startTask } from './tasks.js';

const maxBodyBytes = 8192;
const tickMs = 200;

/** What the page needs to know before a player signs in. */
export const config = {
  nodes: settings.pageNodes,
  network: await readFile(settings.networkFile, 'utf8'),
  sponsor: settings.sponsorAddress,
  key: firstKey.address,
  studio: studio.address,
  mint: settings.mint,
  stake: `${stake}`,
  prize: `${prize}`,
  gift: settings.giftAmount,
  limit: settings.sessionLimit,
  duration: settings.auctionSeconds,
  signIn: signInText,
  cannotAfford: cannotAfford('{wallet}'),
};

/**
 * Returns all that the page shows to a player.
 * @param {string} wallet
 */
export function view(wallet) {
  return {
    seat: seatOf(wallet),
    match: matchView(wallet),
    news: news.get(wallet) ?? '',
    owed: state.debts.filter((debt) => debt.to === wallet && debt.item).length,
    delay: payoutObstacle(),
    hasCupsLeft: hasCupsLeft(),
    canGetGift: canGetGift(wallet),
    hasPlayed: players.get(wallet) === true,
    auctions: auctionsView(),
    standingBids: standingBidsOf(wallet),
    netting: netting(),
  };
}

/**
 * What a player who has signed in can post, by path.
 * @type {Record<string, (wallet: string, body: any) => unknown>}
 */
const actions = {
  view,
  planSession,
  planStake,
  sponsor,
  checkCashOut,
  gift,
  play,
  move,
  list,
  bid,
  endAuction,
  dismissNews,
  cupState,
  useCup,
};

/** @type {Record<string, string>} */
const contentTypes = { html: 'text/html', css: 'text/css', js: 'text/javascript' };

// A file of the page, or of a package in its import map. No such path can leave its directory.
const filePath =
  /^((?<module>@(phantom-paradox|noble|scure)\/\w+)\/)?(?<file>\w[\w/-]*\.(?<extension>html|css|js))$/;

/** @param {string} path */
async function serveFile(path) {
  const bundle = path === 'app.js' && (await bundlePage());
  if (bundle) return { type: contentTypes.js, body: bundle };

  const { module = './page/', file, extension } = filePath.exec(path)?.groups ?? {};
  if (file) {
    const body = await readFile(new URL(file, import.meta.resolve(module))).catch(() => undefined);
    if (body) return { type: contentTypes[extension], body };
  }
  throw new Error('There is no such page.');
}

/** @param {import('node:http').IncomingMessage} request */
async function answer(request) {
  const path = new URL(request.url ?? '', settings.origin).pathname.slice(1) || 'index.html';
  if (path === 'config') return { type: 'application/json', body: JSON.stringify(config) };
  if (!Object.hasOwn(actions, path)) return serveFile(path);

  const length = Number(request.headers['content-length'] ?? Infinity);
  if (length > maxBodyBytes) throw new Error(`Send at most ${maxBodyBytes} bytes.`);

  const wallet = walletOf(request.headers.authorization);
  const result = await actions[path](wallet, await json(request));
  return { type: 'application/json', body: JSON.stringify(result ?? null) };
}

function openShelf() {
  try {
    if (settings.royaltyBps > 0) checkNetwork('Start the game with ROYALTY=0% to run it without.');
    return new Shelf(new Stock(writeCards(settings.pictures, 'cards')));
  } catch (error) {
    console.error(/** @type {Error} */ (error).message);
    process.exit(1);
  }
}

/** @param {Shelf} shelf */
function tick(shelf) {
  advanceSeats();
  advanceMatches();
  advancePayouts();
  advanceAuctions();
  advanceDisplays();
  shelf.advance();
  startTask('outbox', pruneOutbox);
}

const server = createServer({ requestTimeout: 10_000 }, async (request, response) => {
  try {
    const { type, body } = await answer(request);
    response.writeHead(200, { 'content-type': type, 'x-frame-options': 'deny' }).end(body);
  } catch (error) {
    response.writeHead(400, { 'content-type': 'text/plain' }).end(sentenceFor(error));
  }
});

server.listen(settings.port, '127.0.0.1', () => {
  importHistory();
  setInterval(tick, tickMs, openShelf());
  console.log(settings.origin);
});
