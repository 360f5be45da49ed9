// A process of a server with a file store. Its parent gives it orders, and answers its requests to the node.
import { cp } from 'node:fs/promises';

import { createParadoxClient } from '@phantom-paradox/client';
import { createFileStore } from '@phantom-paradox/client/node';

import { file, mint, signerOf } from './fake.js';

const [directory, node] = process.argv.slice(2);
const client = createParadoxClient({ nodes: [node], network: file, store: createFileStore(directory), answerTimeout: 120_000 });
const alice = signerOf('alice');
const hanging = { ...alice, sign: () => new Promise(() => process.send('hanging')) };

process.on('message', async ({ references, hangs, backup, shares }) => {
  if (backup) await cp(directory, backup, { recursive: true });
  const pay = (reference) => client.pay({ signer: hangs ? hanging : alice, to: signerOf('bob').address, mint: mint.mint, amount: 5n, reference, shares, renew: 'unpaid' });
  process.send(await Promise.all(references.map((reference) => pay(reference).then(({ id }) => id, String))));
});
process.send('ready');
