// Players without a browser, who run the page's own logic against the real server.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { createFileStore, readKeypairFile } from '@phantom-paradox/client/node';
import { createKeypairSigner, encodeHex } from '@phantom-paradox/core';

import { Player } from '../../examples/game/page/player.js';
import { startGame, until } from './stage.js';

export const startScript = fileURLToPath(new URL('../../examples/game/start.js', import.meta.url));

/** Copies the game and the sponsor into a new directory, as a studio does. */
function copyGame() {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-game-'));
  for (const name of ['game', 'sponsor']) {
    cpSync(new URL(`../../examples/${name}`, import.meta.url), join(directory, name), { recursive: true });
  }
  symlinkSync(new URL('../../node_modules', import.meta.url), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  return directory;
}

/** Starts a copy of the game on a testnet of one member, for the length of a test. */
export async function openGame(t, settings, flags = '') {
  const directory = copyGame();
  const command = `node game/start.js --members=1 --observers=0 ${flags}`;
  const starting = startGame(command, directory, settings);
  t.after(async () => {
    await starting.then(({ stop }) => stop(), () => {});
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  const game = await starting;

  return {
    ...game,
    signal: t.signal,
    studio: await readKeypairFile(join(game.data, 'studio.json')),
    sponsor: await readKeypairFile(join(game.data, 'sponsor.json')),
    outbox: createFileStore(join(game.data, 'outbox')),
  };
}

/** Returns a player who has signed in, and whose `steps` record what the page would announce. `onSign` precedes each signature. */
export async function botOf(game, seed, clientConfig = {}) {
  const { config } = game;
  const signer = createKeypairSigner(new Uint8Array(32).fill(seed));
  const end = new Date(Date.now() + 12 * 3_600_000).toISOString();
  const signature = await signer.sign({ message: Buffer.from(config.signIn + end) });
  const headers = { authorization: `${signer.address} ${end} ${encodeHex(signature)}` };

  async function send(action, body) {
    const response = await fetch(`${game.url}/${action}`, { method: 'POST', headers, body: JSON.stringify(body) });
    return { ok: response.ok, text: await response.text() };
  }

  /** Repeats a request until a server has answered it, or the test has ended. */
  async function post(action, body = {}) {
    const { ok, text } = await until(() => send(action, body).catch(() => game.signal?.throwIfAborted()));
    if (!ok) throw new Error(text);
    return JSON.parse(text);
  }

  const steps = [];
  const client = createParadoxClient({ nodes: config.nodes, network: config.network, store: createMemoryStore(), ...clientConfig });
  async function sign(request) {
    await player.onSign?.(request.text);
    return signer.sign(request);
  }
  const player = new Player({ client, config, signer: { ...signer, sign }, post, onStep: (step) => steps.push(step) });
  return Object.assign(player, { steps });
}

/** Returns a player's view once the seat has become a match, or was refused. */
export function afterSeat(player) {
  return until(async () => {
    const view = await player.view();
    return !view.seat && view;
  });
}

/** Has players stake, and returns their matches. */
export function stake(...players) {
  return Promise.all(
    players.map(async (player) => {
      await player.play();
      const { match, news } = await afterSeat(player);
      assert.ok(match, `want a match, got: ${news}`);
      return match;
    }),
  );
}

/** Plays a match that has begun to its end. */
export async function beat(winner, loser) {
  for (let round = 0; round < 2; round++) {
    const { turn } = (await winner.view()).match;
    for (const [player, hand] of [
      [winner, 'paper'],
      [loser, 'rock'],
    ]) {
      // A move is refused if it is repeated after a kill, and had ended its round.
      await player.post('move', { turn, hand }).catch((error) => assert.match(error.message, /not possible now/));
    }
  }
}

export async function playMatch(winner, loser) {
  await stake(winner, loser);
  await beat(winner, loser);
}
