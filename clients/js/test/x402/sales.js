// The table of books, prices by use and references. Each row runs over HTTP and MCP unless it names one. It says how many runs of the handler
// its calls must cause, and which amounts the ledger must show for them. The ceiling is 10,000 base units, and `exact` costs 1,000.
// A payment with shares has one amount for each payee. `split` is like `upto`, and gives the platform 10%.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readdirSync } from 'node:fs';

import { readKeypairFile } from '@phantom-paradox/client/node';
import { createPayIntent, intentId, intentToJson, signIntent } from '@phantom-paradox/core';

import { finalMemoOf } from '../../packages/x402/dist/bills.js';
import { assertCancelled } from './scenarios.js';
import { commands } from './stage.js';
import { decode, mcp } from './transports.js';

const lost = () => Promise.reject(new Error('lost'));
const ceilingOf = (stage) => intentId(stage.client.network, stage.intentOf());

/** Asserts that a call has got the goods of the latest run at an amount, and returns the id of its payment. */
function assertBought (stage, got, amount) {
  assert.equal(got.goods, stage.runs.at(-1) ?? 'a run', `got ${got.error ?? got.text}, want the goods`);
  assert.deepEqual([got.outcome.success, got.outcome.amount], [true, `${amount}`]);
  assert.doesNotMatch(got.text, /settlement-overrides|paradox\/amount/i);
  return got.outcome.transaction;
}

/** Asserts that a call has got no part of any goods, and that its payment can no longer be used. */
async function assertUnsold (stage, got, reason) {
  assert.ok(!stage.runs.some((goods) => got.text.includes(goods)), `got ${got.text}, want no goods`);
  assert.equal(got.outcome.errorReason, reason, got.error ?? got.text);
  await assertCancelled(stage);
}

/** Asserts what the payer lists for a reference. */
async function assertListed (stage, reference, want) {
  const { state, id, amount } = (await stage.order('purchases')).purchases.find((purchase) => purchase.reference === reference) ?? {};
  assert.deepEqual({ state, id: id ?? undefined, amount }, { id: undefined, ...want });
}

/** Holds the next run until `open` is called. `held` resolves once it has begun. */
function holdRun (stage) {
  const gate = new EventEmitter();
  stage.work = () => {
    stage.work = () => {};
    return Promise.all([once(gate, 'open'), gate.emit('held')]);
  };
  return { held: once(gate, 'held'), open: () => gate.emit('open') };
}

/** Resolves once the seller has told a copy of a payment that its run is taken. */
function duplicateSeen (stage, over) {
  return new Promise((resolve) => {
    stage.relay = async (pass) => {
      const reply = await pass();
      if (over.outcomeOf(reply).errorReason === 'duplicate_payment') resolve();
      return reply;
    };
  });
}

/** Kills the payer during a run, and closes its connection to the seller. The run goes on once the payer has started again. */
async function leaveRun (stage, over, details) {
  const [run, connection] = [holdRun(stage), new AbortController()];
  stage.relay = (pass, count) => pass(count === 1 ? { signal: connection.signal } : {});
  const [killed] = [assert.rejects(over.buy(stage, details)), await run.held];
  await stage.kill('payer');
  connection.abort();
  await Promise.all([killed, stage.start('payer')]);
  run.open();
}

const prices = [
  ...[['2500', 2500], ['1', 1], ['9999', 9999], ['10000', 10_000], ['100%', 10_000], ['12.5%', 1250], ['$0.002', 2000]].map(([price, amount]) => ({
    name: `the price ${price} costs ${amount}`, price, runs: 1, charged: [amount],
    play: async (stage, over) => {
      assertBought(stage, await over.buy(stage), amount);
      assert.equal(stage.payments.length, amount === 10_000 ? 1 : 2);
      if (amount === 2500) {
        const [{ refused }] = await stage.client.sendAll([stage.intentOf()]);
        assert.match(`${refused?.code}`, /equivocation|nonce_used/, "want the final payment to have used the ceiling's nonce");
      }
    },
  })),
  {
    name: 'the price 0 costs nothing', price: '0', runs: 1, charged: [],
    play: async (stage, over) => {
      assert.equal(assertBought(stage, await over.buy(stage), 0), '');
      await assertCancelled(stage);
    },
  },
  ...['10001', '-1', '1e3', undefined].map((price) => ({
    name: `the price ${price ?? 'that no handler names'} sells nothing`, price, runs: 1, charged: [],
    play: async (stage, over) => assertUnsold(stage, await over.buy(stage), 'unexpected_error'),
  })),
  { name: 'a fixed price is booked', price: undefined, runs: 1, charged: [1000], play: async (stage, over) => assertBought(stage, await over.buy(stage, { scheme: 'exact' }), 1000) },
  ...['exact', 'upto'].map((scheme) => ({
    name: `books that fail stop a sale under ${scheme}`, price: scheme === 'upto' ? '2500' : undefined, runs: 1, charged: [],
    play: async (stage, over) => {
      stage.booksAreDown = true;
      const got = await over.buy(stage, { scheme });
      assert.equal(got.status ?? 503, 503);
      await assertUnsold(stage, got, 'unexpected_error');
    },
  })),
];

const bills = [
  ...['10001', '10000', '1e3', '0', 2500].map((amount) => ({
    name: `a bill of ${JSON.stringify(amount)} gets no signature`, runs: 1, charged: [], slow: amount === '10001' || amount === 2500,
    play: async (stage, over) => {
      stage.relay = async (pass) => over.withOutcome(await pass(), { amount });
      await assertUnsold(stage, await over.buy(stage), 'payment_due');
      assert.equal(stage.payments.length, 1);
    },
  })),
  {
    name: 'a bill that is raised on its way is billed again, and not paid twice', runs: 1, charged: [],
    play: async (stage, over) => {
      stage.relay = async (pass, count) => count === 1 ? over.withOutcome(await pass(), { amount: '3000' }) : pass();
      await assertUnsold(stage, await over.buy(stage), 'payment_due');
      assert.equal(stage.payments.length, 2);
    },
  },
  {
    name: 'a bill that is lowered on its way buys nothing', runs: 1, charged: [],
    play: async (stage, over) => {
      stage.relay = async (pass, count) => count === 1 ? over.withOutcome(await pass(), { amount: '1' }) : pass();
      await assertUnsold(stage, await over.buy(stage), 'payment_due');
    },
  },
  {
    name: 'a bill in answer to exact gets no signature', runs: 0, charged: [],
    play: async (stage, over) => {
      stage.relay = (pass, count, request) => over.refusal(request, { errorReason: 'payment_due', amount: '500' });
      await assertUnsold(stage, await over.buy(stage, { scheme: 'exact' }), 'payment_due');
      assert.equal(stage.payments.length, 1);
    },
  },
  {
    name: 'a missing, malformed or wrong final payment gets the same bill', runs: 1, charged: [2500],
    play: async (stage, over) => {
      const got = [];
      stage.relay = async (pass, count, request) => {
        const good = decode(stage.payments.at(-1));
        for (const final of count === 2 ? [undefined, 7, '0', '1'.repeat(3000), good.payload.intent.sig] : []) {
          const reply = await pass(over.repaid(request, { ...good, payload: { ...good.payload, final } }));
          const { errorReason, amount, transaction } = over.outcomeOf(reply);
          got.push([errorReason, amount, transaction, `${reply.body}`.includes(stage.runs[0])]);
        }
        return pass();
      };
      assertBought(stage, await over.buy(stage), 2500);
      assert.deepEqual(got, Array(5).fill(['payment_due', '2500', ceilingOf(stage), false]));
    },
  },
  {
    name: 'a final payment buys no other request', runs: 1, charged: [],
    play: async (stage, over) => {
      let refusal;
      stage.relay = async (pass, count, request) => count === 1 ? pass() : (refusal = await pass(over.another(request)));
      const got = await over.buy(stage);
      assert.deepEqual([over.outcomeOf(refusal).errorReason, got.text.includes(stage.runs[0])], ['duplicate_payment', false]);
      await assertCancelled(stage);
    },
  },
  {
    name: 'a final payment is no new payment', price: '1000', runs: 1, charged: [1000],
    play: async (stage, over) => {
      let again;
      stage.relay = (pass, count, request) => {
        again = (payment) => pass(over.repaid(request, payment, 'exact'));
        return pass();
      };
      const { intent } = await stage.client.status(assertBought(stage, await over.buy(stage), 1000));
      const { accepted, payload: { secret, final }, ...rest } = decode(stage.payments[1]);
      const payload = { secret, intent: JSON.parse(intentToJson(stage.client.network, { ...intent, sig: final })) };
      assert.equal(over.outcomeOf(await again({ ...rest, accepted: { ...accepted, scheme: 'exact', amount: '1000' }, payload })).errorReason, 'wrong_memo');
    },
  },
  {
    name: 'a bill is no record from which 0.10.0 would collect the ceiling', runs: 1, charged: [2500], onFiles: true,
    play: async (stage, over) => {
      assertBought(stage, await over.buy(stage), 2500);
      const records = readdirSync(stage.variablesOf('seller').STORE).filter((name) => name.includes(ceilingOf(stage)));
      assert.deepEqual(records.map((name) => name.split('.').at(-1)).sort(), ['bill', 'run']);
    },
  },
  {
    name: 'a lost bill is not paid', runs: 1, charged: [],
    play: async (stage, over) => {
      stage.relay = (pass) => pass().then(lost);
      assert.ok((await over.buy(stage)).error, 'got no error, want one');
      await assertCancelled(stage);
    },
  },
  {
    name: 'a lost answer comes again, and is paid once', runs: 1, charged: [2500],
    play: async (stage, over) => {
      stage.relay = (pass, count) => count === 2 ? pass().then(lost) : pass();
      assertBought(stage, await over.buy(stage), 2500);
    },
  },
  {
    name: 'a ceiling that is submitted before the final payment is charged once, and buys the answer', runs: 1, charged: [10_000], slow: true,
    play: async (stage, over) => {
      stage.relay = async (pass, count) => {
        if (count === 2) await stage.client.waitFor((await stage.client.sendAll([stage.intentOf()]))[0].id, 'confirmed');
        return pass();
      };
      assert.equal(assertBought(stage, await over.buy(stage), 10_000), ceilingOf(stage));
    },
  },
  {
    name: 'a seller that crashes after the final payment has booked it, and repeats the answer', runs: 1, charged: [2500], slow: true,
    play: async (stage, over) => {
      stage.relay = (pass, count) => count === 2 ? pass().then(() => stage.start('seller')).then(lost) : pass();
      assertBought(stage, await over.buy(stage), 2500);
    },
  },
  {
    name: 'a payer that crashes after the final payment finds it, and gets the answer', runs: 1, charged: [2500], onFiles: true,
    play: async (stage, over) => {
      stage.relay = (pass, count) => count === 2 ? pass().then(() => stage.kill('payer')).then(lost) : pass();
      await assert.rejects(over.buy(stage));
      await stage.start('payer');
      const { charged, unanswered } = await stage.order('resume');
      assert.deepEqual([charged, unanswered.length], [[assertBought(stage, await over.buy(stage), 2500)], 1]);
    },
  },
];

const references = [
  ...[['exact', undefined, 1000], ['upto', '2500', 2500]].map(([scheme, price, amount]) => ({
    name: `a reference under ${scheme} is paid once, and only for its request`, price, runs: 1, charged: [amount],
    play: async (stage, over, reference) => {
      const shown = [];
      stage.relay = (pass, count, request) => shown.push(JSON.stringify(request.headers) + request.body) && pass();
      const id = assertBought(stage, await over.buy(stage, { scheme, reference }), amount);
      assert.equal(assertBought(stage, await over.buy(stage, { scheme, reference }), amount), id);

      const other = await over.buy(stage, { scheme, reference, question: 'how' });
      assert.deepEqual([other.code, other.id, shown.join().includes(reference)], ['reference_conflict', id, false]);
      await assertListed(stage, reference, { state: 'paid', id, amount: `${amount}` });
    },
  })),
  {
    name: 'a reference pays anew after its cancel', runs: 2, charged: [2500],
    play: async (stage, over, reference) => {
      stage.relay = (pass, count) => count === 1 ? pass().then(lost) : pass();
      assert.ok((await over.buy(stage, { reference })).error, 'got no error, want one');
      await assertListed(stage, reference, { state: 'unpaid', amount: '0' });
      assertBought(stage, await over.buy(stage, { reference }), 2500);
      await assertCancelled(stage);
    },
  },
  {
    name: 'a paid reference whose answer is gone names its payment', runs: 1, charged: [2500],
    play: async (stage, over, reference) => {
      const id = assertBought(stage, await over.buy(stage, { reference }), 2500);
      stage.relay = (pass, count, request) => over.refusal(request, { errorReason: 'duplicate_payment' });
      for (const got of [await over.buy(stage, { reference }), await over.buy(stage, { reference })]) assert.deepEqual([got.code, got.id], ['paid_without_answer', id]);
    },
  },
  {
    name: 'a malformed reference signs nothing', runs: 0, charged: [],
    play: async (stage, over) => assert.deepEqual([(await over.buy(stage, { reference: 'x'.repeat(257) })).code, stage.payments], ['invalid_reference', []]),
  },
  {
    name: 'two workers with one reference pay once', runs: 3, charged: [2500, 2500, 2500],
    play: async (stage, over, reference) => {
      await stage.start('payer2');
      const together = (name) => Promise.all(['payer', 'payer2', 'payer', 'payer2'].map((role) => over.buy(stage, { reference: name, role })));
      for (const name of [`${reference} a`, `${reference} b`]) assert.equal(new Set((await together(name)).map((got) => assertBought(stage, got, 2500))).size, 1);

      // The second one starts while the handler runs, and must leave that call alone.
      const [run, joined] = [holdRun(stage), duplicateSeen(stage, over)];
      const [first] = [over.buy(stage, { reference }), await run.held];
      assert.deepEqual((await stage.order('resume', {}, 'payer2')).charged, []);
      const [second] = [over.buy(stage, { reference, role: 'payer2' }), await joined];
      run.open();
      assert.equal(assertBought(stage, await first, 2500), assertBought(stage, await second, 2500));
      await stage.kill('payer2');
    },
  },
  {
    name: 'a payer that is killed during the run gets the answer by its reference', runs: 1, charged: [2500],
    play: async (stage, over, reference) => {
      await leaveRun(stage, over, { reference });
      assertBought(stage, await over.buy(stage, { reference }), 2500);
    },
  },
  ...['bill', 'answer'].map((message, k) => ({
    name: `a payer that is killed before its ${message} arrives gets the answer by its reference`, runs: 1, charged: [2500], slow: k === 1,
    play: async (stage, over, reference) => {
      stage.relay = (pass, count) => count === k + 1 ? pass().then(() => stage.kill('payer')).then(lost) : pass();
      await assert.rejects(over.buy(stage, { reference }));
      await stage.start('payer');
      await stage.order('resume');
      await assertListed(stage, reference, { state: 'paid', id: assertBought(stage, await over.buy(stage, { reference }), 2500), amount: '2500' });
    },
  })),
];

const splitsOf = (stage, ...amounts) => amounts.map((amount) => ({ payTo: stage.platform, amount }));
// A wallet without an entry.
const stranger = 'US517G5965aydkZ46HS38QLi7UQiSojurfbQfKCELFx';

/** Shows the payer other splits than the seller's. */
function showSplits (stage, over, splits) {
  const seen = {};
  stage.show = (reply) => over.withOffer(reply, (offer) => {
    seen.offer = offer;
    return { ...offer, extra: { ...offer.extra, splits } };
  });
  return seen;
}

/**
 * Has the payer sign for other splits, while its payment accepts the seller's offer as it is. `change` can replace
 * fields of the payload. It returns the seller's reason, once the payment is cancelled.
 */
async function refusalOf (stage, over, { splits, change = () => ({}), ...details }) {
  const seen = showSplits(stage, over, splits);
  stage.relay = async (pass, count, request) => {
    const { payload, ...payment } = decode(stage.payments[0]);
    const sent = { ...payment, accepted: seen.offer, payload: { ...payload, ...await change() } };
    const reply = await pass(over.repaid(request, sent, details.scheme));
    seen.reason = over.outcomeOf(reply).errorReason;
    return reply;
  };

  assert.equal((await over.buy(stage, details)).goods, undefined);

  // The network may refuse the payment for its shares, so only its nonce shows the cancel.
  const { from, signer = from, nonce } = stage.intentOf();
  const response = await fetch(`${stage.net.nodes.at(-1)}/api/user/nonce?wallet=${from}&signer=${signer}`);
  const { next } = await response.json();
  assert.ok(BigInt(next) > nonce, `got the next nonce ${next}, want ${nonce} used`);
  return seen.reason;
}

const shares = [
  ...[['1239', [1116, 123]], ['9', [9]], ['9500', [8550, 950]], ['10000', [9000, 1000]]].map(([price, charged]) => ({
    name: `shares: the price ${price} is divided as the ceiling is`, price, runs: 1, charged,
    play: async (stage, over, reference) => {
      const id = assertBought(stage, await over.buy(stage, { scheme: 'split', reference }), price);
      await assertListed(stage, reference, { state: 'paid', id, amount: price });

      const { amount, extra } = decode(stage.payments[0]).accepted;
      assert.deepEqual([amount, extra.splits, extra.shares], ['10000', splitsOf(stage, '1000'), undefined]);
    },
  })),
  ...Object.entries({
    'ignores splits': ['split', () => undefined],
    'lowers a share': ['split', (stage) => splitsOf(stage, '999')],
    'gives a share to another wallet': ['split', () => [{ payTo: stranger, amount: '1000' }]],
    'adds a share where the seller has none': ['upto', (stage) => splitsOf(stage, '1000')],
  }).map(([name, [scheme, splits]], k) => ({
    name: `shares: a payer that ${name} is refused before the handler`, runs: 0, charged: [], slow: k === 1 || k === 2,
    play: async (stage, over) => {
      assert.equal(await refusalOf(stage, over, { scheme, splits: splits(stage) }), 'wrong_shares');
    },
  })),
  {
    name: 'shares: splits that no payment can have get no signature', runs: 0, charged: [],
    play: async (stage, over) => {
      const amounts = [['10000'], ['10001'], ['6000', '6000'], ['-1'], ['10%'], ['1.5'], [1000], ['1', '1', '1', '1']];
      const malformed = [{}, 'all', [null], [{ payTo: 'nobody', amount: '1' }]];
      const own = [{ payTo: stage.wallet.signer.address, amount: '1' }];
      for (const splits of [...amounts.map((list) => splitsOf(stage, ...list)), ...malformed, own]) {
        showSplits(stage, over, splits);
        const { code } = await over.buy(stage, { scheme: 'split' });
        assert.deepEqual([splits, code, stage.payments], [splits, splits === own ? 'self_trade' : 'invalid_offer', []]);
      }
    },
  },
  {
    name: 'shares: the funds must cover the total', runs: 0, charged: [],
    play: async (stage, over) => {
      const splits = splitsOf(stage, '899999');
      stage.show = (reply) => over.withOffer(reply, (o) => ({ ...o, amount: '900000', extra: { ...o.extra, splits } }));
      assert.deepEqual([(await over.buy(stage, { scheme: 'split' })).code, stage.payments], ['insufficient_funds', []]);
    },
  },
  {
    name: 'shares: a final payment that leaves out a share gets the same bill', runs: 1, charged: [2250, 250],
    play: async (stage, over) => {
      const { client: { network }, wallet: { signer } } = stage;
      let reason;
      stage.relay = async (pass, count, request) => {
        if (count === 2) {
          const { from, to, mint, nonce, created, expires } = stage.intentOf();
          const frame = { nonce, created, lifetime: Number(expires - created), memo: finalMemoOf(ceilingOf(stage)) };
          const whole = createPayIntent(network, { from, to, mint, amount: 2500n, ...frame });
          const payment = decode(stage.payments[1]);
          payment.payload.final = (await signIntent(network, signer, whole)).sig;
          reason = over.outcomeOf(await pass(over.repaid(request, payment, 'split'))).errorReason;
        }
        return pass();
      };
      assertBought(stage, await over.buy(stage, { scheme: 'split' }), 2500);
      assert.equal(reason, 'payment_due');
    },
  },
  ...['bill', 'answer'].map((message, k) => ({
    name: `shares: a payer that is killed before its ${message} pays once`, runs: 1, charged: [2250, 250],
    slow: k === 0,
    play: async (stage, over, reference) => {
      stage.relay = (pass, count) => count === k + 1 ? pass().then(() => stage.kill('payer')).then(lost) : pass();
      await assert.rejects(over.buy(stage, { scheme: 'split', reference }));
      await stage.start('payer');
      await assertListed(stage, reference, { state: 'open', id: ceilingOf(stage), amount: '10000' });

      const id = assertBought(stage, await over.buy(stage, { scheme: 'split', reference }), 2500);
      await assertListed(stage, reference, { state: 'paid', id, amount: '2500' });
    },
  })),
  {
    name: "shares: both sides check that a budget has a share's wallet", runs: 0, charged: [], slow: true,
    play: async (stage, over, name) => {
      const { client: { network }, net, wallet } = stage;
      const file = `${wallet.file}.${name}`;
      await net.paradox('wallet', 'new', '--key', file);
      const key = await readKeypairFile(file);
      const terms = ['0.1', 'TUSD', '--per', 'day', '--to', stage.payTo];
      await net.paradox('budget', 'set', key.address, ...terms, '--key', wallet.file, '--wait', 'settled', '--yes');
      await stage.start('payer2', { KEY: file });

      const details = { scheme: 'split', role: 'payer2' };
      const { code, error } = await over.buy(stage, details);
      assert.deepEqual([code, error.includes(stage.platform), stage.payments], ['action_not_allowed', true, []]);

      const change = async () => {
        const { from, signer, to, mint, amount, memo, nonce, created } = stage.intentOf();
        const split = { from, signer, to, mint, amount, memo, nonce, created, shares: { [stage.platform]: '10%' } };
        const signed = await signIntent(network, key, createPayIntent(network, split));
        return { intent: JSON.parse(intentToJson(network, signed)) };
      };
      assert.equal(await refusalOf(stage, over, { ...details, change }), 'action_not_allowed');
      await stage.kill('payer2');
    },
  },
  ...[
    {
      name: "shares: those of the seller apply to every price", runs: 2, charged: [2450, 50, 800, 200],
      play: async (stage, over) => {
        assertBought(stage, await over.buy(stage), 2500);
        stage.priceOf = () => undefined;
        assertBought(stage, await over.buy(stage, { scheme: 'exact' }), 1000);
      },
    },
    {
      name: 'shares: a payer that ignores splits is refused under exact', runs: 0, charged: [],
      play: async (stage, over) => assert.equal(await refusalOf(stage, over, { scheme: 'exact' }), 'wrong_shares'),
    },
    {
      name: 'shares: one for a wallet without an entry is refused before the handler', runs: 0, charged: [],
      play: async (stage, over) => {
        const splits = [{ payTo: stranger, amount: '500' }];
        assert.equal(await refusalOf(stage, over, { scheme: 'split', splits }), 'no_entry');
      },
    },
  ].map((row) => ({
    ...row,
    variables: ({ platform }) => ({
      SHARES: JSON.stringify({ [platform]: '0.0002' }), OWN_SHARES: JSON.stringify({ [stranger]: '5%' }),
    }),
  })),
];

const tools = [
  ...['fail', 'throw', 'misfit'].map((question) => ({
    name: `a tool that is told to ${question} costs nothing`, runs: 1, charged: [],
    play: async (stage) => {
      const got = await mcp.buy(stage, { question });
      assert.equal(got.result?.isError, true, got.error ?? got.text);
      await assertUnsold(stage, got, undefined);
    },
  })),
  {
    name: 'a repeat does not wait for a run that has failed after its payer was killed', runs: 2, charged: [], slow: true,
    play: async (stage, over, reference) => {
      await leaveRun(stage, over, { reference, question: 'throw' });
      await assertUnsold(stage, await mcp.buy(stage, { reference, question: 'throw' }), undefined);
    },
  },
  {
    name: 'an unknown tool costs nothing', runs: 0, charged: [],
    play: async (stage) => assert.deepEqual([(await mcp.buy(stage, { scheme: 'unknown' })).goods, stage.payments], [undefined, []]),
  },
  {
    name: 'a refusal has the offer in both forms', runs: 1, charged: [2500],
    play: async (stage) => {
      let bill;
      stage.relay = async (pass, count) => count === 1 ? (bill = await pass()) : pass();
      assertBought(stage, await mcp.buy(stage), 2500);
      const { isError, structuredContent: offer, content } = JSON.parse(bill.body).result;
      assert.deepEqual([isError, content.map(({ text }) => JSON.parse(text))], [true, [offer]]);
      assert.deepEqual([offer.x402Version, offer.error, offer.resource.url, offer.accepts[0].amount], [2, 'payment_due', 'mcp://tool/upto', '10000']);
    },
  },
  {
    name: 'both schemes are sold over stdio', runs: 2, charged: [2500, 1000],
    play: async (stage, over, reference) => {
      const server = { command: [...commands[stage.pair.seller], 'stdio'], env: stage.variablesOf('seller') };
      assertBought(stage, await mcp.buy(stage, { server, reference }), 2500);
      stage.priceOf = () => undefined;
      assertBought(stage, await mcp.buy(stage, { server, scheme: 'exact' }), 1000);
      assert.deepEqual(stage.payments, []);
    },
  },
].map((row) => ({ ...row, only: mcp }));

/**
 * The rows. Unless one has a `price`, its handlers name 2,500. `play` gets the stage, the transport and a new reference.
 * `variables` gives the seller's own.
 */
export const sales = [...prices, ...bills, ...references, ...tools, ...shares].map(({ play, ...row }) => ({
  ...row,
  play: (stage, over) => {
    stage.priceOf = () => ('price' in row ? row.price : '2500');
    return play(stage, over, randomUUID());
  },
}));
