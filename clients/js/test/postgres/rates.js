// Prints how many payments per second one worker and eight workers submit with one key, each one payment at a time.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

import { Backend, languages, times } from './backend.js';
import { pooler } from './pool.js';

const rounds = 3;
const paymentsPerWorker = 20;

/** Returns the URL of a relay to the pooler that adds some milliseconds to each round trip. */
async function distant (delay) {
  const url = new URL(pooler);
  const target = { host: url.hostname, port: url.port, noDelay: true };
  const relay = createServer({ noDelay: true }, (near) => {
    const far = connect(target);
    for (const [from, to] of [[near, far], [far, near]]) {
      from.on('data', (bytes) => setTimeout(() => to.write(bytes), delay / 2));
      from.on('error', () => {}).on('close', () => to.destroy());
    }
  }).listen(0, '127.0.0.1').unref();

  await once(relay, 'listening');
  url.port = relay.address().port;
  return url.href;
}

async function measure (team, { pay }, each = paymentsPerWorker) {
  const start = performance.now();
  let queries = 0;
  await Promise.all(team.map(async (worker) => {
    for (let k = 0; k < each; k++) {
      const { error, steps } = await worker.run({ ...pay, amount: '0.001', reference: crypto.randomUUID() });
      if (error) throw new Error(error);
      queries += steps.filter((step) => step === 'query').length;
    }
  }));

  const payments = team.length * each;
  return { rate: 1000 * payments / (performance.now() - start), queries: queries / payments };
}

const median = (runs) => runs.sort((a, b) => a.rate - b.rate)[runs.length >> 1];

const backend = await Backend.start(2 * languages.length);
try {
  console.log('| client | added round trip | one worker | eight workers | ratio | queries per payment of the eight |');
  for (const language of languages) {
    for (const delay of [0, 20]) {
      const url = delay === 0 ? pooler : await distant(delay);
      const team = times(8, () => backend.worker(language, url));
      const studio = backend.studio();
      await measure(team, studio, 5);

      const [alone, together] = [[], []];
      for (let round = 0; round < rounds; round++) {
        alone.push(await measure(team.slice(0, 1), studio));
        together.push(await measure(team, studio));
      }
      team.forEach((worker) => worker.signal('SIGKILL'));

      const [one, eight] = [median(alone), median(together)];
      const figures = [one.rate, eight.rate, eight.rate / one.rate, eight.queries].map((n) => n.toFixed(1));
      console.log(`| ${language} | ${delay} ms | ${figures.join(' | ')} |`);
    }
  }
} finally {
  await backend.stop();
}
