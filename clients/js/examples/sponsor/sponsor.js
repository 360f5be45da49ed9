// A sponsor: it pays Solana's fees and rent for wallets that have no SOL, within a budget per wallet
// and day.
//
//   NETWORK=network.json KEY=sponsor.json node sponsor.js
//
// POST the bytes of a transaction that a wallet has signed. The answer is that transaction with both
// signatures. GET ?wallet=…&mint=… answers whether it would now pay for a whole withdrawal.
//
// A wallet can close its token account and keep the rent, so by default the sponsor pays for none.
// With GRANT_SECRET, it pays for one per wallet if the request has `x-grant: WALLET SECRET`.
import { createHash, timingSafeEqual } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { readKeypairFile, readNetworkFile } from '@phantom-paradox/client/node';
import {
  associatedTokenAccount,
  checkSponsored,
  mintOf,
  networkOf,
  parseKey,
  priorityFeeOf,
  signatureFromBytes,
} from '@phantom-paradox/core';

const { NETWORK = 'network.json', KEY = 'sponsor.json', PORT = '4030', RPC } = process.env;
const { SPENT = 'spent.json', GRANTED = `${SPENT}.granted`, GRANT_SECRET } = process.env;

// Amounts are in lamports. Wallets cost nothing, so only TOTAL bounds what strangers take in a day.
const { PER_WALLET = '5000000', TOTAL = '100000000', MAX_GIFT = '0' } = process.env;
const maxGift = BigInt(MAX_GIFT);

const signaturesFee = 10_000;
const maxFee = signaturesFee + 100_000;

// The rent of a token account, as `checkSponsored` counts it, and of the sponsor's own account.
const tokenProgram = 'TokenkegQfeZyiNwAJbNbGKPFXCWuBvf9Ss623VQ5DA';
const tokenRent = 2_039_280n;
const token2022Rent = 2_672_640n;
const ownRent = 890_880;

// For so many blocks, a missing status shows that a transaction has not landed. Later, the endpoint
// may have pruned it.
const rememberedBlocks = 9000;
const maxStatusesPerRequest = 256;
const maxTransactionBytes = 1232;
const dayMs = 86_400_000;
const commitment = 'processed';

const network = await readNetworkFile(NETWORK);
const signer = await readKeypairFile(KEY);

/**
 * @typedef {object} Charge
 * @property {number} time
 * @property {string} wallet
 * @property {string} signature the wallet's
 * @property {number} cost
 * @property {boolean} [grant] set if it pays for the wallet's one token account
 * @property {{ id: string, valid: number, fee: number }} [open] set until the transaction `id` is
 *   past its last block height, `valid`. If it fails, it costs only its `fee`.
 */

/**
 * What was signed in the last 24 hours.
 * @type {Charge[]}
 */
let spent = existsSync(SPENT) ? JSON.parse(readFileSync(SPENT, 'utf8')) : [];

/** The wallets whose grant is older than that. */
const granted = new Set(existsSync(GRANTED) ? readFileSync(GRANTED, 'utf8').split('\n') : []);

/** @param {Charge} charge */
function isRecent(charge) {
  return charge.time > Date.now() - dayMs;
}

/** @param {string} signature */
function isCharged(signature) {
  return spent.some((charge) => charge.signature === signature);
}

/**
 * Stores the recent ones of some charges. Of the others, only the grants are remembered.
 * @param {Charge[]} charges
 */
function save(charges) {
  const recent = [];
  for (const charge of charges) {
    if (isRecent(charge)) {
      recent.push(charge);
    } else if (charge.grant) {
      appendFileSync(GRANTED, `\n${charge.wallet}`, { flush: true });
      granted.add(charge.wallet);
    }
  }

  writeFileSync(`${SPENT}.new`, JSON.stringify(recent), { flush: true });
  renameSync(`${SPENT}.new`, SPENT);
  spent = recent;
}

/**
 * Throws unless both budgets allow a further cost.
 * @param {string} wallet
 * @param {number} cost
 */
function checkBudgets(wallet, cost) {
  const all = spent.filter(isRecent);
  const own = all.filter((charge) => charge.wallet === wallet);
  const budgets = [
    { owner: 'wallet', setting: 'PER_WALLET', limit: Number(PER_WALLET), charges: own },
    { owner: 'sponsor', setting: 'TOTAL', limit: Number(TOTAL), charges: all },
  ];

  for (const { owner, setting, limit, charges } of budgets) {
    const used = charges.reduce((sum, charge) => sum + charge.cost, 0);
    if (used + cost <= limit) continue;

    throw new Error(
      `the ${owner}'s budget is used up (${setting} is ${limit} lamports in 24 hours); ` +
        'try again tomorrow, or ask the operator to raise it',
    );
  }
}

/**
 * Throws if a wallet has had its token account, or may still get it from an earlier transaction.
 * @param {string} wallet
 */
function checkGrant(wallet) {
  const earlier = spent.find((charge) => charge.grant && charge.wallet === wallet);
  if (earlier || granted.has(wallet)) {
    const advice = earlier?.open ? '; if that transaction was lost, try again in two minutes' : '';
    throw new Error(`the wallet has had its one token account from the sponsor${advice}`);
  }
}

/**
 * Returns the wallet for which a request vouches with the secret, if any.
 * @param {import('node:http').IncomingMessage} request
 */
function granteeOf(request) {
  if (!GRANT_SECRET) return undefined;

  const header = `${request.headers['x-grant']}`;
  const [wallet] = header.split(' ');
  const given = createHash('sha256').update(header).digest();
  const expected = createHash('sha256').update(`${wallet} ${GRANT_SECRET}`).digest();
  return timingSafeEqual(given, expected) ? wallet : undefined;
}

/**
 * Charges a wallet once for each of its signatures. It never waits, so two requests cannot share a
 * remainder or a grant.
 * @param {Charge} charge
 */
function addCharge(charge) {
  if (isCharged(charge.signature)) return;

  if (charge.grant) checkGrant(charge.wallet);
  checkBudgets(charge.wallet, charge.cost);
  save([...spent, charge]);
}

/** A failure that is not a refusal, so the same request may succeed later. */
class Outage extends Error {}

/**
 * @param {string} method
 * @param {unknown[]} params
 */
async function solana(method, ...params) {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
    signal: AbortSignal.timeout(5000),
  };
  const answer = await fetch(RPC ?? network.rpc[0], request)
    .then((response) => response.json())
    .catch(() => undefined);
  if (answer?.result === undefined) throw new Outage('Solana does not answer the sponsor');
  return answer.result;
}

/** @returns {Promise<number>} */
async function ownBalance() {
  return (await solana('getBalance', signer.address, { commitment })).value;
}

/**
 * @param {number} balance
 * @param {number} cost
 */
function checkBalance(balance, cost) {
  if (balance < cost + ownRent) {
    throw new Error(`the sponsor has run out of SOL; its operator must fund ${signer.address}`);
  }
}

/**
 * Returns the program that owns an account, if that exists.
 * @param {string} address
 */
async function programOf(address) {
  const { value } = await solana('getAccountInfo', address, { commitment, encoding: 'base64' });
  return value?.owner;
}

/** Gives back the budget and the grants that expired and failed transactions have not used. */
async function release() {
  if (!spent.some(({ open }) => open)) return;

  const { blockHeight, absoluteSlot } = await solana('getEpochInfo', { commitment: 'finalized' });
  const due = spent
    .filter(({ open }) => open && open.valid < blockHeight)
    .slice(0, maxStatusesPerRequest);
  if (due.length === 0) return;

  const ids = due.map(({ open }) => open?.id);
  const statuses = await solana('getSignatureStatuses', ids, { searchTransactionHistory: true });
  const isCurrent = statuses.context.slot >= absoluteSlot;
  if (!isCurrent) return;

  const remaining = spent.flatMap((charge) => {
    const { open, ...closed } = charge;
    const status = statuses.value[due.indexOf(charge)];
    if (open === undefined || status === undefined) return [charge];

    const hasExpired = status === null && blockHeight - open.valid <= rememberedBlocks;
    if (hasExpired) return [];

    const hasFailed = status?.err && status.confirmationStatus === 'finalized';
    return [hasFailed ? { ...closed, cost: open.fee, grant: false } : closed];
  });
  save(remaining);
}

/**
 * Refuses a transaction that would fail, or take more than its cost, as an opening can after rent
 * has risen. A wallet's old transactions are public, and they fail here too.
 * @param {Buffer} transaction
 * @param {bigint} cost
 * @returns {Promise<number>} a block height after which the transaction cannot land
 */
async function simulate(transaction, cost) {
  const before = await ownBalance();
  const { context, value } = await solana('simulateTransaction', transaction.toString('base64'), {
    commitment,
    encoding: 'base64',
    accounts: { addresses: [signer.address], encoding: 'base64' },
  });
  if (value.err === 'BlockhashNotFound') throw new Error('the transaction has expired');
  if (value.err) {
    checkBalance(before, Number(cost));
    throw new Error(`the transaction would fail: ${JSON.stringify(value.err)}`);
  }

  // Other transactions land meanwhile, so the lower of two balances counts.
  const taken = Math.min(before, await ownBalance()) - (value.accounts[0]?.lamports ?? 0);
  if (!(taken <= cost)) {
    throw new Error(
      `the transaction would take ${taken} lamports, at most ${cost} are expected; ` +
        'rent may have risen',
    );
  }

  const latest = await solana('getLatestBlockhash', { commitment, minContextSlot: context.slot });
  return latest.value.lastValidBlockHeight;
}

/**
 * Checks a transaction, and reports in `grant` whether it needs the wallet's one token account.
 * @param {Buffer} transaction
 * @param {string | undefined} grantee
 */
function inspect(transaction, grantee) {
  const policy = { sponsor: signer.address, maxGift };
  try {
    return { ...checkSponsored(network, transaction, policy), grant: false };
  } catch (refusal) {
    if (!grantee) throw refusal;

    const grantPolicy = { ...policy, wallet: grantee, maxGift: token2022Rent };
    const sponsorship = checkSponsored(network, transaction, grantPolicy);
    if (![tokenRent, token2022Rent].includes(sponsorship.gift)) throw refusal;
    return { ...sponsorship, grant: true };
  }
}

/**
 * Returns a transaction with the sponsor's signature, which leaves this process only once it is
 * charged.
 * @param {Buffer} transaction
 * @param {string | undefined} grantee
 */
async function sponsor(transaction, grantee) {
  const { wallet, signature, cost, grant } = inspect(transaction, grantee);
  const signed = /** @type {Uint8Array} */ (await signer.signTransaction?.(transaction));
  if (isCharged(signature)) return signed;

  const [valid] = await Promise.all([simulate(transaction, cost), release().catch(console.error)]);
  const open = {
    id: signatureFromBytes(signed.slice(1, 65)),
    valid,
    fee: signaturesFee + Number(priorityFeeOf(transaction)),
  };
  addCharge({ time: Date.now(), wallet, signature, cost: Number(cost), grant, open });
  return signed;
}

/**
 * Throws unless the sponsor would now pay for a request and its withdrawal. It reserves nothing.
 * @param {URLSearchParams} query
 * @param {string | undefined} grantee
 */
async function checkWithdrawal(query, grantee) {
  const wallet = parseKey(query.get('wallet') ?? '');
  const { mint } = mintOf(networkOf(network), query.get('mint') ?? '');
  await release().catch(console.error);

  const program = await programOf(mint);
  const isToken2022 = program !== tokenProgram;
  const account = associatedTokenAccount(wallet, mint, isToken2022);
  const hasAccount = (await programOf(account)) === program;
  const accountRent = isToken2022 ? token2022Rent : tokenRent;
  const rent = hasAccount ? 0n : accountRent;
  if (rent > maxGift) {
    if (!GRANT_SECRET)
      throw new Error('the wallet needs a token account, and the sponsor grants none');
    if (wallet !== grantee) throw new Error('only players get a token account, so play first');
    checkGrant(wallet);
  }

  const cost = 2 * maxFee + Number(rent);
  checkBudgets(wallet, cost);
  checkBalance(await ownBalance(), cost);
}

/** @param {import('node:http').IncomingMessage} request */
async function answer(request) {
  const query = new URL(request.url ?? '', 'http://localhost').searchParams;
  if (request.method === 'GET' && query.has('wallet')) {
    await checkWithdrawal(query, granteeOf(request));
    return '';
  }

  const length = Number(request.headers['content-length'] ?? Infinity);
  if (length > maxTransactionBytes) throw new Error('send a transaction of at most 1,232 bytes');
  return sponsor(await buffer(request), granteeOf(request));
}

setInterval(() => release().catch(console.error), 60_000).unref();

const server = createServer({ requestTimeout: 10_000 }, async (request, response) => {
  response.setHeader('access-control-allow-origin', '*'); // No cookie counts as a credential.
  try {
    response.end(await answer(request));
  } catch (error) {
    const message = error instanceof Error ? error.message : 'refused';
    const status = error instanceof Outage ? 503 : 403;
    response.writeHead(status, { 'content-type': 'text/plain' }).end(message);
  }
});
server.listen(Number(PORT), '127.0.0.1', () => {
  console.log(`${signer.address} sponsors at`, server.address());
});
