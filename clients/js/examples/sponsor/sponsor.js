// A sponsor: it pays Solana's fees and rent for wallets that have no SOL, within a budget per wallet and day.
//
//   NETWORK=network.json KEY=sponsor.json node sponsor.js      the amounts below are in lamports
//
// POST the bytes of a transaction that a wallet has signed. The answer is that transaction with both signatures.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { checkSponsored } from '@phantom-paradox/core';

const { NETWORK = 'network.json', KEY = 'sponsor.json', SPENT = 'spent.json', PORT = '4030', RPC } = process.env;
// Wallets cost nothing to make, so only TOTAL bounds what strangers can take in a day.
const { PER_WALLET = '5000000', TOTAL = '100000000', MAX_GIFT = '0' } = process.env;
const network = await readNetworkFile(NETWORK);
const signer = await readKeypairFile(KEY);

/** What was signed in the last 24 hours. @type {{ time: number, wallet: string, signature: string, cost: number }[]} */
let spent = existsSync(SPENT) ? JSON.parse(readFileSync(SPENT, 'utf8')) : [];
const sum = (/** @type {typeof spent} */ list) => list.reduce((total, { cost }) => total + cost, 0);

/** Charges a wallet once for each of its signatures. It never waits, so two requests cannot share a remainder. */
function charge (/** @type {import('@phantom-paradox/core').Sponsorship} */ { wallet, signature, cost }) {
  spent = spent.filter(({ time }) => time > Date.now() - 86_400_000);
  if (spent.some((s) => s.signature === signature)) return;
  const next = [...spent, { time: Date.now(), wallet, signature, cost: Number(cost) }];
  if (!(sum(next.filter((s) => s.wallet === wallet)) <= Number(PER_WALLET))) throw new Error("the wallet's budget is used up");
  if (!(sum(next) <= Number(TOTAL))) throw new Error("the sponsor's budget is used up");
  writeFileSync(`${SPENT}.new`, JSON.stringify(next), { flush: true });
  renameSync(`${SPENT}.new`, SPENT);
  spent = next;
}

/** A wallet's old transactions are public. Without this check, a stranger could spend its budget on them. */
async function isRecent (/** @type {string} */ blockhash) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'isBlockhashValid', params: [blockhash, { commitment: 'processed' }] });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body, signal: AbortSignal.timeout(5000) };
  const answer = await fetch(RPC ?? network.rpc[0], request).then((response) => response.json()).catch(() => undefined);
  if (answer?.result === undefined) throw new Error('Solana does not answer the sponsor');
  return answer.result.value === true;
}

const server = createServer({ requestTimeout: 10_000 }, async (request, response) => {
  response.setHeader('access-control-allow-origin', '*'); // the wallet's signature is the only credential
  try {
    if (!(Number(request.headers['content-length']) <= 1232)) throw new Error('send a transaction of at most 1,232 bytes');
    const transaction = await buffer(request);
    const sponsorship = checkSponsored(network, transaction, { sponsor: signer.address, maxGift: BigInt(MAX_GIFT) });
    if (!(await isRecent(sponsorship.blockhash))) throw new Error('the transaction has expired');
    charge(sponsorship);
    response.end(await signer.signTransaction?.(transaction));
  } catch (error) {
    response.writeHead(403, { 'content-type': 'text/plain' }).end(error instanceof Error ? error.message : 'refused');
  }
});
server.listen(Number(PORT), '127.0.0.1', () => console.log(`${signer.address} sponsors at`, server.address()));
