// ensureCanPay and charge on a real network, for wallets in each state.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import { PARADOX_ERROR__CLIENT__CANNOT_PAY, PARADOX_ERROR__CLIENT__UNCERTAIN, createKeypairSigner } from '@phantom-paradox/core';

import { until } from './game/stage.js';
import { deadline, startNetwork } from './network.js';
import { openWithoutCancel } from './openings.js';

const mint = 'TUSD';
let seed = 0;
const newKey = () => createKeypairSigner(new Uint8Array(32).fill(++seed));
const key = newKey();

for (const flags of [['--window', '1s', '--prompt-sessions'], []]) {
  describe(`a network ${flags.length > 0 ? 'with' : 'without'} a window`, { concurrency: true, timeout: deadline }, () => {
    let net, client, studio;
    const newClient = (config) => createParadoxClient({ network: net.file, nodes: net.nodes, store: createMemoryStore(), pollInterval: 100, ...config });
    const entry = async ({ address }) => (await client.wallet(address)).entries[0];
    const funds = (signer) => entry(signer).then((e) => e.confirmed ?? e.spendable);
    const give = (signer, amount) => client.pay({ signer: studio, to: signer.address, mint, amount, reference: crypto.randomUUID() });
    const ensure = (signer, more, by = newClient()) =>
      by.ensureCanPay({ signer, mint, amount: '1', feePayer: studio, session: { key, maxVolume: '2.002' }, ...more });
    const stake = (signer, reference, amount = '1') => ({ signer: key, from: signer.address, to: studio.address, mint, amount, reference });
    const pays = async (...args) => assert.equal((await client.charge(stake(...args))).why, undefined);

    async function newPlayer (more) {
      const signer = newKey();
      assert.deepEqual(await ensure(signer, { fund: () => give(signer, '5'), ...more }), ['openEntry', 'fund', 'openSession']);
      await until(async () => (await client.wallet(signer.address)).pending.length === 0 && (await entry(signer)).balance > 0n);
      return signer;
    }

    /** Returns a client whose first submission goes through `around`. */
    function intercepted (around) {
      let calls = 0;
      const send = (url, init) => (String(url).endsWith('/api/intents') && calls++ === 0 ? around(() => fetch(url, init)) : fetch(url, init));
      return newClient({ fetch: send });
    }

    before(async () => {
      net = await startNetwork(['--members', '1', '--observers', '0', ...flags]);
      client = newClient();
      studio = (await net.fundedWallet('studio')).signer;
      await client.ensureCanPay({ signer: studio, mint, amount: '500' });
    });
    after(() => net?.stop());

    test('two players without SOL pay once each under one reference, and return without a step', async () => {
      for (const player of await Promise.all([newPlayer(), newPlayer()])) {
        await Promise.all([pays(player, 'match 1'), pays(player, 'match 1')]);
        assert.deepEqual(await ensure(player), []);
        await until(async () => (await client.wallet(player.address)).pending.length === 0);
        assert.equal(await funds(player), 3_999_000n);
      }
    });

    test('a call that is cut off after each step is continued, and concurrent ones deposit once', async () => {
      const { signer } = await net.fundedWallet('holder');
      const taken = [];
      const once = () => {
        let steps = 0;
        return ensure(signer, { topUp: '3', onStep: (step) => (steps++ === 0 ? taken.push(step) : assert.fail('reload')) }, client);
      };
      await Promise.allSettled([once(), once(), once(), once()]);
      assert.deepEqual([taken, await funds(signer)], [['openEntry', 'deposit', 'openSession'], 3_000_000n]);
    });

    test('a deposit that the nodes have not counted is not made again', async () => {
      const { signer } = await net.fundedWallet('depositor');
      await client.openEntry({ signer, mint });
      const stale = [await fetch(`${net.nodes[0]}/api/wallets/${signer.address}`)];
      await client.deposit({ signer, mint, amount: '2' });
      const behind = newClient({ fetch: (url, init) => (String(url).includes('/api/wallets/') && stale.pop()) || fetch(url, init) });
      assert.deepEqual(await ensure(signer, { session: undefined }, behind), []);
    });

    test('a session that is spent, too small, revoked or for other actions is replaced', async () => {
      const player = await newPlayer();
      await pays(player, 'all of it', '2');
      assert.equal((await client.charge(stake(player, 'too much'))).paid, false);
      assert.deepEqual(await ensure(player), ['openSession']);
      await pays(player, 'most of it', '1.5');
      assert.deepEqual(await ensure(player), ['revokeSession', 'openSession']);
      await client.revokeSession({ signer: player, key });
      assert.deepEqual(await ensure(player), ['openSession']);
      assert.deepEqual(await ensure(player, { session: { key, maxVolume: '2', actions: ['pay', 'buy'] } }), ['revokeSession', 'openSession']);
      await pays(player, 'the last');
    });

    for (const hasExpired of [false, true]) {
      test(`a session that ${hasExpired ? 'has expired' : 'is about to expire'} is replaced`, async () => {
        const player = newKey();
        await ensure(player, { session: undefined, fund: () => give(player, '5') });
        const { signed } = await client.openSession({ signer: player, key, mint, maxVolume: '5', actions: ['pay', 'cancel'], lifetime: 8 });
        await until(() => !hasExpired || Date.now() / 1000 > signed.expires);
        assert.equal((await ensure(player)).at(-1), 'openSession');
        await pays(player, 'match 1');
      });
    }

    for (const [request, amount] of [['receiveOnly'], ['requestClosing'], ['requestWithdrawal', '5']]) {
      test(`${request} is cancelled, unless onStep refuses`, async () => {
        const player = await newPlayer();
        await client[request]({ signer: player, mint, amount, feePayer: studio });
        await until(async () => (await entry(player)).requested > 0n && (await funds(player)) === 0n);
        await assert.rejects(ensure(player, { onStep: assert.fail }), /cancelWithdrawal/);
        assert.equal((await ensure(player))[0], 'cancelWithdrawal');
        await pays(player, 'match 1');
      });
    }

    test('a payment that waits for funds ends with its session, and is named if the wallet has signed it', async () => {
      const session = { key, maxVolume: '50' };
      const player = await newPlayer({ session });
      async function overspend (signer) {
        const { id } = await client.pay({ ...stake(player, signer.address, '9'), signer });
        await until(async () => (await client.status(id)).why?.code === 'uncovered');
        return id;
      }

      await overspend(key);
      assert.deepEqual(await ensure(player, { session }), ['revokeSession', 'openSession']);
      await pays(player, 'match 1');
      const own = await overspend(player);
      await assert.rejects(ensure(player, { session: undefined }), new RegExp(`${own} waits for funds`));
      await assert.rejects(ensure(player, { session }), new RegExp(`${own} waits for funds`));
    });

    test('an empty wallet and wrong terms cost no step', async () => {
      const attempt = (more) => ensure(newKey(), { onStep: assert.fail, ...more });
      await assert.rejects(attempt(), (error) => error.code === PARADOX_ERROR__CLIENT__CANNOT_PAY && error.context.missing === 1_001_000n);
      await assert.rejects(attempt({ session: { key, maxVolume: '1' } }), /maxVolume.*1\.001/);
      await assert.rejects(attempt({ session: { key, maxVolume: '2', lifetime: 5 } }), /lifetime.*at least/);
      await assert.rejects(client.charge(stake(key, ' ')), /reference/);
    });

    test('a charge that loses its funds on the way is cancelled, and takes no later prize', async () => {
      const player = await newPlayer();
      const slow = intercepted(async (send) => {
        await client.waitFor(await client.pay({ signer: player, to: studio.address, mint, amount: '4.5', reference: player.address }), 'settled');
        return send();
      });
      assert.equal((await slow.charge(stake(player, 'match 1'))).why?.code, 'uncovered');
      assert.match((await slow.charge(stake(player, 'match 2'))).why?.detail, /lacks 0\.5055/);
      await client.waitFor(await give(player, '2'), 'settled');
      assert.equal(await funds(player), 2_495_500n);
    });

    test('a charge that its key cannot cancel ends with the reason, and is paid once when it is covered', async () => {
      const [player, signer] = [await newPlayer(), newKey()];
      await openWithoutCancel(client, player, { key: signer.address, mint, maxVolume: '9' });
      const match = { ...stake(player, 'match 1'), signer };
      const slow = intercepted(async (send) => {
        await client.waitFor(await client.pay({ signer: player, to: studio.address, mint, amount: '4.5', reference: player.address }), 'settled');
        return send();
      });
      await assert.rejects(slow.charge(match), /uncovered.*stays pending/);
      await client.waitFor(await give(player, '2'), 'settled');
      await until(async () => (await client.wallet(player.address)).pending.length === 0);
      assert.deepEqual([(await slow.charge(match)).paid, await funds(player)], [true, 1_494_500n]);
    });

    test('a charge that is reported as unpaid is not resumed', async () => {
      const [player, payee, own] = [await newPlayer(), newKey(), newClient()];
      assert.equal((await own.charge({ ...stake(player, 'match 1'), to: payee.address })).why?.code, 'no_entry');
      await client.openEntry({ signer: studio, mint, owner: payee.address });
      assert.deepEqual(await own.resume(), []);
    });

    test('a charge whose answer was lost counts as paid, although it has emptied the wallet', async () => {
      const [player, store] = [await newPlayer({ session: { key, maxVolume: '4.004' } }), createMemoryStore()];
      const lose = (url, init) => fetch(url, init).then((response) => (init?.method === 'POST' ? assert.fail('lost') : response));
      await assert.rejects(newClient({ store, fetch: lose }).charge(stake(player, 'match 1', '4')), { code: PARADOX_ERROR__CLIENT__UNCERTAIN });
      await until(async () => (await funds(player)) === 996_000n);
      assert.equal((await newClient({ store }).charge(stake(player, 'match 1', '4'))).paid, true);
    });
  });
}
