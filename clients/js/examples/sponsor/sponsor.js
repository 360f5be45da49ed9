// A sponsor: it pays Solana's fees and rent for wallets that have no SOL, within a budget per wallet and day.
//
//   NETWORK=network.json KEY=sponsor.json node sponsor.js      the amounts below are in lamports
//
// POST the bytes of a transaction that a wallet has signed. The answer is that transaction with both signatures.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import { checkSponsored, priorityFeeOf, signatureFromBytes } from '@phantom-paradox/core';

const { NETWORK = 'network.json', KEY = 'sponsor.json', SPENT = 'spent.json', PORT = '4030', RPC } = process.env;
// Wallets cost nothing to make, so only TOTAL bounds what strangers can take in a day.
const { PER_WALLET = '5000000', TOTAL = '100000000', MAX_GIFT = '0' } = process.env;
const network = await readNetworkFile(NETWORK);
const signer = await readKeypairFile(KEY);

/**
 * A charge is `open` until its transaction, `id`, is past its last block height, `valid`. If that fails, it costs only its `fee`.
 * @typedef {{ time: number, wallet: string, signature: string, cost: number, open?: { id: string, valid: number, fee: number } }} Charge
 */

/** What was signed in the last 24 hours. @type {Charge[]} */
let spent = existsSync(SPENT) ? JSON.parse(readFileSync(SPENT, 'utf8')) : [];
const sum = (/** @type {Charge[]} */ list) => list.reduce((total, { cost }) => total + cost, 0);
const isCharged = (/** @type {string} */ signature) => spent.some((s) => s.signature === signature);

// For how many blocks a missing status shows that a transaction has not landed. Later, the endpoint may have pruned it.
const remembered = 9000;
const commitment = 'processed';

function save (/** @type {Charge[]} */ next) {
  writeFileSync(`${SPENT}.new`, JSON.stringify(next), { flush: true });
  renameSync(`${SPENT}.new`, SPENT);
  spent = next;
}

/** Charges a wallet once for each of its signatures. It never waits, so two requests cannot share a remainder. */
function charge (/** @type {Charge} */ added) {
  if (isCharged(added.signature)) return;
  const next = [...spent.filter(({ time }) => time > Date.now() - 86_400_000), added];
  if (!(sum(next.filter((s) => s.wallet === added.wallet)) <= Number(PER_WALLET))) throw new Error("the wallet's budget is used up");
  if (!(sum(next) <= Number(TOTAL))) throw new Error("the sponsor's budget is used up");
  save(next);
}

async function solana (/** @type {string} */ method, /** @type {unknown[]} */ ...params) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body, signal: AbortSignal.timeout(5000) };
  const answer = await fetch(RPC ?? network.rpc[0], request).then((response) => response.json()).catch(() => undefined);
  if (answer?.result === undefined) throw new Error('Solana does not answer the sponsor');
  return answer.result;
}

/** Returns to the budgets what expired and failed transactions have not cost. */
async function release () {
  if (!spent.some(({ open }) => open)) return;
  const { blockHeight, absoluteSlot } = await solana('getEpochInfo', { commitment: 'finalized' });
  const due = spent.filter(({ open }) => open && open.valid < blockHeight).slice(0, 256); // the limit of one request
  if (due.length === 0) return;
  const { context, value } = await solana('getSignatureStatuses', due.map(({ open }) => open?.id), { searchTransactionHistory: true });
  if (!(context.slot >= absoluteSlot)) return; // A server that lags has answered.

  save(spent.flatMap((s) => {
    const { open, ...closed } = s;
    const status = value[due.indexOf(s)];
    if (open === undefined || status === undefined) return [s];
    if (status === null && blockHeight - open.valid <= remembered) return [];
    return [status?.err && status.confirmationStatus === 'finalized' ? { ...closed, cost: open.fee } : closed];
  }));
}

/**
 * Refuses a transaction that would fail, or take more than its cost, as an opening can after rent has risen. A wallet's old transactions
 * are public, and they fail here too. It returns a block height after which the transaction cannot land.
 */
async function simulate (/** @type {Buffer} */ transaction, /** @type {bigint} */ cost) {
  const balance = async () => (await solana('getBalance', signer.address, { commitment })).value;
  const before = await balance();
  const options = { commitment, encoding: 'base64', accounts: { addresses: [signer.address], encoding: 'base64' } };
  const { context, value: { err, accounts } } = await solana('simulateTransaction', transaction.toString('base64'), options);
  if (err) throw new Error(err === 'BlockhashNotFound' ? 'the transaction has expired' : `the transaction would fail: ${JSON.stringify(err)}`);

  const taken = Math.min(before, await balance()) - (accounts[0]?.lamports ?? 0); // Other transactions land meanwhile.
  if (!(taken <= cost)) throw new Error(`the transaction would take ${taken} lamports, at most ${cost} are expected; rent may have risen`);
  return (await solana('getLatestBlockhash', { commitment, minContextSlot: context.slot })).value.lastValidBlockHeight;
}

/** Returns a transaction with the sponsor's signature, which leaves this process only once it is charged. */
async function sponsor (/** @type {Buffer} */ transaction) {
  const { wallet, signature, cost } = checkSponsored(network, transaction, { sponsor: signer.address, maxGift: BigInt(MAX_GIFT) });
  const sign = async () => /** @type {Uint8Array} */ (await signer.signTransaction?.(transaction));
  if (isCharged(signature)) return sign();

  const [valid] = await Promise.all([simulate(transaction, cost), release().catch(console.error)]);
  const signed = await sign();
  const open = { id: signatureFromBytes(signed.slice(1, 65)), valid, fee: 10_000 + Number(priorityFeeOf(transaction)) };
  charge({ time: Date.now(), wallet, signature, cost: Number(cost), open });
  return signed;
}

setInterval(() => release().catch(console.error), 60_000).unref();

const server = createServer({ requestTimeout: 10_000 }, async (request, response) => {
  response.setHeader('access-control-allow-origin', '*'); // the wallet's signature is the only credential
  try {
    if (!(Number(request.headers['content-length']) <= 1232)) throw new Error('send a transaction of at most 1,232 bytes');
    response.end(await sponsor(await buffer(request)));
  } catch (error) {
    response.writeHead(403, { 'content-type': 'text/plain' }).end(error instanceof Error ? error.message : 'refused');
  }
});
server.listen(Number(PORT), '127.0.0.1', () => console.log(`${signer.address} sponsors at`, server.address()));
