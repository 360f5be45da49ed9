// A network with a settlers' share adds a mint, cuts its fee and raises it, while four sellers keep their first network file and never restart.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { systemClock } from '@phantom-paradox/client';
import { readKeypairFile } from '@phantom-paradox/client/node';

import { deadline, startNetwork } from '../network.js';
import { openStage } from './market.js';
import { http, mcp } from './transports.js';

const pairs = [['express', 'httpx'], ['tools', 'fetch'], ['fastapi', 'fetch'], ['Python tools', 'httpx']];

// The fees of the founders' 10 basis points, and then of 5 and 30, on the ceiling of `upto`.
const wantFees = [10n, 5n, 30n];

async function until(holds) {
  while (!(await holds())) await systemClock.sleep(200);
}

/** A Shop keeps two customers buying. `payer` has the founders' file, and `payer2` restarts with each new one. */
class Shop {
  /** The latest amendment after which both customers have bought by both schemes. */
  served = -1;
  #file = 0;

  constructor(stage) {
    this.stage = stage;
    this.over = stage.pair.seller.endsWith('tools') ? mcp : http;
  }

  async run(progress) {
    const { stage } = this;
    const restart = () => stage.start('payer2', { STORE: `${stage.wallet.file}.payer2` });
    await restart();

    while (!progress.isOver) {
      if (this.#file < progress.amendments) {
        this.#file = progress.amendments;
        await restart();
      }
      for (const [role, scheme] of [['payer2', 'upto'], ['payer', 'upto'], ['payer2', 'exact'], ['payer', 'exact']]) {
        stage.priceOf = () => (scheme === 'upto' ? '6000' : undefined);
        const got = await this.over.buy(stage, { role, scheme });
        assert.equal(got.goods, stage.runs.at(-1), `${role} at ${stage.pair.seller} by ${scheme}: got ${got.error ?? got.text}, want the goods`);
      }
      this.served = this.#file;
    }
  }
}

const history = async (net, wallet, ...flags) => JSON.parse(await net.paradox('history', wallet, '--node', net.nodes[0], '--json', ...flags));

async function feePayersOf({ home }) {
  const files = readdirSync(join(home, 'nodes')).map((name) => join(home, 'nodes', name, 'keys', 'fee-payer.json'));
  return Promise.all(files.map(async (file) => (await readKeypairFile(file)).address));
}

/** Pays in the added mint, once each member has opened its entry there. A settler's reward comes with a later height, so it pays twice. */
async function payInAddedMint(net, members) {
  const entries = async (wallet) => (await (await fetch(`${net.nodes[0]}/api/wallets/${wallet}`)).json()).entries ?? [];
  for (const member of members) {
    await until(async () => (await entries(member).catch(() => [])).some(({ symbol }) => symbol === 'EURT'));
  }

  const { file, signer } = await net.fundedWallet('european');
  const flags = ['--key', file, '--network', join(net.home, 'network.json'), '--node', net.nodes[0], '--yes'];
  await net.paradox('wallet', 'deposit', '10', 'EURT', ...flags);
  for (const amount of ['1', '2']) await net.paradox('pay', amount, 'EURT', net.file.feeOwner, '--wait=settled', ...flags);
  return signer.address;
}

/** Adds up a field of some wallets' totals, by symbol. */
async function sumOf(net, wallets, list, field) {
  const sums = { TUSD: 0n, EURT: 0n };
  for (const wallet of wallets) {
    for (const line of (await history(net, wallet, '--totals=counterparty'))[list] ?? []) sums[line.symbol] += BigInt(line[field]);
  }
  return sums;
}

test('no sale fails across a new mint, a cut and a raise, and all fees reach the founder and the members', { timeout: 4 * deadline }, async (t) => {
  const net = await startNetwork(['--observers', '0', '--window', '2s']);
  const shops = [];
  const progress = { amendments: 0, isOver: false };
  t.after(async () => {
    progress.isOver = true;
    await Promise.all(shops.map(({ stage }) => stage.close()));
    await net.stop();
  });

  const till = await net.fundedWallet('till', 1);
  const members = await feePayersOf(net);
  for (const [k, [seller, payer]] of pairs.entries()) shops.push(new Shop(await openStage(net, till, { seller, payer }, `payer${k}`, '20')));
  const payers = shops.map(({ stage }) => stage.wallet.signer.address);

  const allServed = () => until(() => progress.isOver || shops.every(({ served }) => served === progress.amendments));
  const amend = async (...flags) => {
    await allServed();
    await net.paradox('testnet', 'amend', '--home', net.home, ...flags);
    progress.amendments++;
  };
  const govern = async () => {
    await amend('--test-mint', 'EURT');
    payers.push(await payInAddedMint(net, members));
    await amend('--fee-bps', '5');
    await amend('--fee-bps', '30');
    await allServed();
    progress.isOver = true;
  };
  await Promise.all([govern(), ...shops.map((shop) => shop.run(progress))]);

  for (const { stage } of shops) {
    const fees = new Set(stage.payments.map((header) => stage.intentOf(header)).filter(({ amount }) => amount === 10_000n).map(({ fee }) => fee));
    assert.deepEqual(fees, new Set(wantFees), `the fees at ${stage.pair.seller}`);
  }
  for (const payer of payers) await until(async () => !(await history(net, payer, '--totals=counterparty')).unsettled);

  const paid = await sumOf(net, payers, 'mints', 'fees');
  const earned = await sumOf(net, [net.file.feeOwner], 'income', 'fees_earned');
  const passedOn = await sumOf(net, [net.file.feeOwner], 'income', 'paid_to_settlers');
  const rewards = await sumOf(net, members, 'income', 'rewards');
  assert.deepEqual({ earned, passedOn }, { earned: paid, passedOn: rewards });
  assert.ok(rewards.TUSD > 0n && rewards.EURT > 0n, `got the rewards ${rewards.TUSD} and ${rewards.EURT}, want some in each mint`);
});
