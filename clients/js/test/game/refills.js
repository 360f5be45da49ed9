// Preloaded into the game's server, it counts the shelf's refills, so that a test can bound a wait without a clock.
import { appendFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

const file = 'refills.count';

export const refillsOf = (game) => statSync(join(game.data, file)).size;

if (process.argv[1]?.endsWith('server.js')) {
  const { fetch } = globalThis;
  globalThis.fetch = (url, ...rest) => {
    // Each refill begins with the first page of the studio's offers.
    if (/show=all&goods=items&order=price&limit=200$/.test(url)) appendFileSync(file, '.');
    return fetch(url, ...rest);
  };
}
