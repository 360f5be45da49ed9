// The example game's server, with players who send what its page would not, and with crashes between a payment and its record.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { createFileStore, readKeypairFile } from '@phantom-paradox/client/node';
import { createKeypairSigner, encodeHex, messageToSign } from '@phantom-paradox/core';

import { startGame, until } from './game/stage.js';
import { deadline } from './network.js';

const bounded = { timeout: deadline };
const directory = mkdtempSync(join(tmpdir(), 'paradox-game-'));
const [ann, ben, stranger] = [1, 2, 3].map((seed) => createKeypairSigner(new Uint8Array(32).fill(seed)));
const mint = 'TUSD';
let game, feePayer;

async function passOf (signer, { wallet = signer.address, hours = 1, site = game.config.signIn, form } = {}) {
  const end = new Date(Date.now() + hours * 3_600_000).toISOString();
  return `${wallet} ${end} ${encodeHex(await signer.sign({ message: messageToSign(signer.address, Buffer.from(site + end), form) }))}`;
}

async function post (signer, action, body = {}, pass) {
  const headers = { authorization: await passOf(signer, pass), connection: 'close' };
  const response = await fetch(`${game.url}/${action}`, { method: 'POST', headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

const matchOf = (signer) => until(async () => (await post(signer, 'view')).match);
const move = async (signer, hand) => post(signer, 'move', { turn: (await matchOf(signer)).turn, hand });
const hears = (signer, text) => until(async () => (await post(signer, 'view')).news.includes(text));
const prepare = (signer) => game.client.ensureCanPay({
  signer, mint, feePayer, amount: '1', fund: () => Promise.all([post(signer, 'gift'), post(signer, 'gift')]),
  session: { key: game.config.key, maxVolume: '50', actions: ['pay', 'buy', 'cancel'] },
});

/** Returns what Ann, Ben and the studio gain by some steps, in base units. */
async function gains (steps) {
  const read = () => game.balances(ann.address, ben.address, game.config.studio);
  const earlier = await read();
  await steps();
  return (await read()).map((balance, k) => balance - earlier[k]);
}

/** Makes the save after a request's payment fail, as on a full disk, and starts the game again once that has ended it. */
async function failToRecord (request) {
  const draft = join(game.data, 'game.json.new');
  await game.withoutNodes(() => request().then(() => mkdirSync(draft)));
  await until(() => fetch(game.url).then(() => false, () => true));
  rmSync(draft, { recursive: true });
  await game.restart();
}

before(async () => {
  const start = fileURLToPath(new URL('../examples/game/start.js', import.meta.url));
  game = await startGame(`node "${start}"`, directory, { WINDOW: '1s', TURN: '8', GIFTS: '2' });
  feePayer = await readKeypairFile(join(game.data, 'sponsor.json'));
  await prepare(ann);
}, bounded);

after(async () => {
  await game?.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}, bounded);

test('a wallet gets one gift, and there are only so many', bounded, async () => {
  assert.deepEqual(await game.balances(ann.address), [10_000_000n]);
  await assert.rejects(post(ann, 'gift'), /cannot afford/);
  await prepare(ben);
  await assert.rejects(post(stranger, 'gift'), /cannot afford/);
});

test('a pass counts only for its signer, this site and a day', bounded, async () => {
  for (const pass of [{ wallet: ann.address }, { hours: -1 }, { hours: 25 }, { site: 'Sign in to another game until ' }]) {
    await assert.rejects(post(stranger, 'play', {}, pass), /sign in/, JSON.stringify(pass));
  }
});

test('a hardware wallet signs in with an off-chain message', bounded, async () => {
  assert.equal((await post(stranger, 'view', {}, { form: 'offchain' })).owed, 0);
  await assert.rejects(post(stranger, 'view', {}, { form: 'offchain', wallet: ann.address }), /sign in/);
});

test('only the page is served, and requests are bounded', bounded, async () => {
  for (const path of ['studio.json', 'bank.js', '..%2fbank.js', '@noble/hashes/..%2fcurves/index.js']) {
    assert.equal(await (await fetch(`${game.url}/${path}`)).text(), 'There is no such page.', path);
  }
  await assert.rejects(post(ann, 'move', 'x'.repeat(9000)), /at most/);
});

test('a player who cannot pay is no opponent, and a lone stake comes back at no cost to the studio', bounded, async () => {
  assert.deepEqual(await gains(async () => {
    await Promise.all([post(stranger, 'play'), post(ann, 'play'), post(ann, 'play')]);
    await hears(stranger, 'No stake was taken');
    await hears(ann, 'Nobody came');
  }), [-2000n, 0n, 1n]);
});

test('a move is secret and final, a player who leaves loses, and a pot waits for an entry', bounded, async () => {
  assert.deepEqual(await gains(async () => {
    await Promise.all([post(ann, 'play'), post(ben, 'play')]);
    const { turn } = await matchOf(ann);
    await move(ann, 'rock');
    await move(ann, 'scissors');
    assert.doesNotMatch(JSON.stringify(await post(ben, 'view')), /\brock\b/);
    await assert.rejects(move(ben, 'well'), /not possible/);
    await assert.rejects(post(stranger, 'move', { turn, hand: 'rock' }), /not possible/);
    await move(ben, 'paper');
    await assert.rejects(post(ben, 'move', { turn, hand: 'paper' }), /not possible/);
    assert.deepEqual((await matchOf(ann)).rounds, [['rock', 'paper']]);
    await move(ann, 'rock');
    await game.client.requestClosing({ signer: ann, mint, feePayer });
    await hears(ann, 'You won');
    assert.deepEqual(await prepare(ann), ['cancelWithdrawal']);
  }), [997_000n, -1_001_000n, 2n]);
});

test('a stake and a pot that were paid and not recorded are not paid again', bounded, async () => {
  game.env.TURN = '600'; // Nodes that have just restarted can take longer than a short turn to confirm a stake.
  assert.deepEqual(await gains(async () => {
    await failToRecord(() => post(ann, 'play'));
    await post(ben, 'play');
    for (const [signer, hand] of [[ann, 'rock'], [ben, 'paper'], [ann, 'rock']]) await move(signer, hand);
    await failToRecord(() => move(ben, 'paper'));
  }), [-1_001_000n, 997_000n, 2n]);
  assert.deepEqual((await game.client.wallet(ben.address)).items, [`${game.config.studio}/cup-2`]);
});

test('an auction takes only the lot of its sender, and keeps only covered bids of the next amount', bounded, async () => {
  const terms = { signer: ann, item: `${game.config.studio}/cup-1`, mint, least: '1', step: '20', duration: 12 };
  const { id, link } = await game.client.openLot(terms);
  await assert.rejects(post(ben, 'list', { link }), /only your own/);
  await post(ann, 'list', { link });
  await assert.rejects(post(ann, 'list', { link }), /must end first/);

  await post(ben, 'bid', { id, amount: '1000000' });
  for (const [signer, amount] of [[ben, '1000000'], [ben, '21000000'], [stranger, '21000000'], [ann, '21000000']]) {
    await assert.rejects(post(signer, 'bid', { id, amount }));
  }
  assert.deepEqual(game.state().auctions[0].bids.map((bid) => [bid.bidder, bid.amount]), [[ben.address, '1000000']]);
  const kept = await createFileStore(join(game.data, 'outbox')).list();
  assert.equal(kept.filter((record) => record.link).length, 1, 'the bids that the server has signed');

  await game.client.revokeSession({ signer: ben, key: game.config.key });
  await hears(ann, 'not sold');
  await assert.rejects(post(ann, 'list', { link: (await game.client.openLot({ ...terms, step: 1n })).link }), /step/);
});

test('a stake that is unpaid only by the word of nodes keeps its reference', bounded, async () => {
  await until(async () => (await game.client.sessions(ben.address)).length === 0);
  await post(ben, 'play');
  await hears(ben, 'If it settles after all, it is your next stake');
  const seat = game.state().doubtful.find(({ wallet }) => wallet === ben.address);
  const { id } = seat;

  // Ann's stake becomes the 200th doubtful one after Ben's.
  const others = Array.from({ length: 199 }, (_, k) => ({ ...seat, id: `other ${k}`, wallet: `wallet ${k}` }));
  await game.withoutServer(async () => writeFileSync(join(game.data, 'game.json'), JSON.stringify({ ...game.state(), doubtful: [...others, seat] })));
  await game.client.revokeSession({ signer: ann, key: game.config.key });
  await until(async () => (await game.client.sessions(ann.address)).length === 0);
  await post(ann, 'play');
  await hears(ann, 'If it settles after all, it is your next stake');
  assert.deepEqual(game.state().doubtful.slice(1), others);
  await game.crash();

  assert.deepEqual(await gains(async () => {
    await prepare(ben);
    assert.ok(await createFileStore(join(game.data, 'outbox')).get(`${ben.address}: ${id}`), 'want its record, got none');
    await post(ben, 'play');
    assert.equal((await post(ben, 'view')).seat.id, id);
    await until(async () => (await post(ben, 'view')).seat.paidAt);
  }), [0n, -1_001_000n, 1_000_000n]);
  assert.deepEqual(readdirSync(join(game.data, 'doubtful-stakes')), []);

  await prepare(ann);
  await post(ann, 'play');
  await until(() => game.state().doubtful.length === others.length);
});
