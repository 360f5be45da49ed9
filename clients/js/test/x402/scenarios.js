// The table. Each row says how many runs of the handler and how many charges its calls must cause, and checks what the payer gets.
import assert from 'node:assert/strict';
import { createPrivateKey, sign } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';

import { createCancelIntent, createPayIntent, intentToJson, signIntent } from '@phantom-paradox/core';

import { routing } from './routing.js';

const decode = (header) => JSON.parse(atob(header ?? 'e30='));
const reasonOf = ({ headers }) => decode(headers['payment-response']).errorReason ?? decode(headers['payment-required']).error;

const lost = () => Promise.reject(new Error('lost'));
const unavailable = { status: 503 };
const everyByte = Buffer.from(Array.from({ length: 300_000 }, (_, k) => k % 256));
const upload = (body, type = 'application/octet-stream') => ({ body: Buffer.from(body), headers: { 'content-type': type } });
const form = Buffer.concat([Buffer.from('--b\r\nContent-Disposition: form-data; name="f"; filename="f"\r\n\r\n'), everyByte, Buffer.from('\r\n--b--\r\n')]);

/** Asserts that an outcome is what the handler of a path gave in its latest run. */
function assertAnswer (stage, got, path, sent) {
  const goods = stage.runs.at(-1);
  const { status = 200, body, headers = { 'x-goods': goods } } = {
    '/json': { body: `"${goods}"` },
    '/upfront': { body: `"${goods}"` },
    '/echo': { status: 201, body: Buffer.concat([Buffer.from(`${goods}`), sent ?? Buffer.of()]) },
    '/stream': { body: Buffer.concat([Buffer.from(`${goods}`), Buffer.of(255, 0)]) },
    '/moved': { status: 303, headers: { location: `${stage.backend}/${goods}` } },
    '/empty': { status: 204, body: '' },
  }[path];

  assert.equal(got.status, status, `got ${got.error ?? got.status}, want ${status}`);
  assert.ok(body === undefined || got.body.equals(Buffer.from(body)), `got ${got.body.length} bytes, want the handler's ${body?.length}`);
  assert.deepEqual(Object.keys(headers).map((name) => got.headers[name]), Object.values(headers));
  assert.equal(decode(got.headers['payment-response']).success, true);
}

async function buy (stage, path, details) {
  assertAnswer(stage, await stage.call(path, details), path, details?.body);
}

/** Asserts that a seller who has kept the first payment can no longer use it. */
export async function assertCancelled (stage) {
  const [{ id, refused }] = await stage.client.sendAll([stage.intentOf()]);
  if (refused?.code !== 'nonce_used') await assert.rejects(stage.client.waitFor(id, 'settled'), /nonce_used|cancelled/);
}

/** Loses the first paid answer, and answers 503 from then on. It resolves once the payer has asked again. */
function outage (stage) {
  const gateway = new EventEmitter();
  stage.relay = (pass, count) => {
    if (count === 1) return pass().then(lost);
    gateway.emit('asked');
    return unavailable;
  };
  return once(gateway, 'asked');
}

/** Returns the JSON of the first payment with other terms. It signs natively, which takes a fraction of the time. */
async function altered (stage, changes) {
  const { client: { network }, wallet: { file, signer: { address } } } = stage;
  const bytes = Buffer.from(JSON.parse(readFileSync(file, 'utf8')));
  const [d, x] = [bytes.subarray(0, 32), bytes.subarray(32)].map((half) => half.toString('base64url'));
  const signer = { address, sign: async ({ message }) => sign(null, message, createPrivateKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', d, x } })) };
  const { from, to, mint, amount, memo, nonce, created } = stage.intentOf();
  const draft = createPayIntent(network, { from, to, mint, amount, memo, nonce, created, ...changes });
  return JSON.parse(intentToJson(network, await signIntent(network, signer, draft, { verify: () => true })));
}

/** Uses the 1,023 nonces after that of an intent, by default the first payment, which fills the key's window. */
async function fillNonces (stage, { from, nonce } = stage.intentOf()) {
  const ask = async (path, init) => (await fetch(stage.net.nodes[0] + path, init)).json();
  while (BigInt((await ask(`/api/user/nonce?wallet=${from}`)).floor) + 1n < nonce) await stage.client.clocks();

  for (let first = 1; first < 1024; first += 93) {
    const intents = await Promise.all(Array.from({ length: 93 }, (_, k) => altered(stage, { amount: 1n, nonce: nonce + BigInt(first + k) })));
    const { results } = await ask('/api/intents', { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ intents }) });
    assert.deepEqual(results.filter(({ code }) => code), []);
  }
}

const answers = {
  JSON: ['/json'],
  'a binary upload': ['/echo', upload(everyByte)],
  'a JSON upload': ['/echo', upload('{ "a": 1.0 }', 'application/json')],
  'a form with a file': ['/echo', upload(form, 'multipart/form-data; boundary=b')],
  'an upload that is streamed': ['/echo', { ...upload(everyByte), chunked: true }],
  'a stream': ['/stream'],
  'a redirect': ['/moved'],
  'an empty answer': ['/empty'],
};

const failures = { 'a status of 500': '/fail', 'an exception': '/throw', 'a stream that breaks off': '/broken' };

export const scenarios = [
  ...Object.entries(answers).flatMap(([name, [path, details]]) => [
    { name: `${name} arrives`, runs: 1, charges: 1, play: (stage) => buy(stage, path, details) },
    {
      name: `${name} is lost, and comes again`, runs: 1, charges: 1,
      play: async (stage) => {
        stage.relay = (pass, count) => count === 1 ? pass().then(lost) : pass();
        await buy(stage, path, details);
      },
    },
  ]),
  ...Object.entries(failures).map(([name, path]) => ({
    name: `${name} costs nothing`, runs: 1, charges: 0,
    play: async (stage) => {
      const got = await stage.call(path);
      assert.ok(got.status === 500 || (path === '/broken' && got.error), `got ${got.status ?? got.error}, want a failure`);
      await assertCancelled(stage);
    },
  })),
  {
    name: 'a free redirect leads to the offer', runs: 1, charges: 1,
    play: (stage) => buy(stage, '/echo', { ...upload('text', 'text/plain'), origin: stage.front }),
  },
  {
    name: "the router's redirect for a trailing slash is free", runs: 1, charges: 1, only: 'fastapi',
    play: async (stage) => assertAnswer(stage, await stage.call('/json/'), '/json'),
  },
  {
    name: 'a body that breaks off comes again', runs: 1, charges: 1,
    play: async (stage) => {
      stage.relay = async (pass, count) => ({ ...await pass(), cut: count === 1 });
      await buy(stage, '/stream');
    },
  },
  {
    name: 'copies of a payment buy one run, and no other request', runs: 1, charges: 1,
    play: async (stage) => {
      let other;
      stage.relay = async (pass) => {
        await Promise.all([pass(), pass(), pass(), pass()]);
        other = [await pass({ url: '/json' }), await pass({ body: everyByte.toReversed() })];
        return pass();
      };
      await buy(stage, '/echo', upload(everyByte));
      assert.deepEqual(other.map(reasonOf), ['duplicate_payment', 'duplicate_payment']);
    },
  },
  {
    name: 'a bad payment is refused before the handler', runs: 1, charges: 1,
    play: async (stage) => {
      const [got, want] = [[], []];
      stage.relay = async (pass) => {
        const good = decode(stage.payments[0]);
        const { from, nonce, created } = stage.intentOf();
        const having = (changes) => btoa(JSON.stringify({ ...good, payload: { ...good.payload, ...changes } }));
        const terms = {
          wrong_amount: { amount: 999n }, wrong_payee: { to: stage.net.file.feeOwner }, expired: { lifetime: 2 }, not_yet_valid: { created: created + 3600n },
          nonce_used: { nonce: 1n }, nonce_out_of_window: { nonce: nonce + 5000n },
        };
        const bad = { invalid_payload: '%', wrong_memo: having({ secret: 'A'.repeat(43) }), bad_encoding: having({ intent: from }) };
        bad.bad_signature = having({ intent: { ...good.payload.intent, sig: (await altered(stage, { amount: 1n })).sig } });
        for (const [reason, changes] of Object.entries(terms)) bad[reason] = having({ intent: await altered(stage, changes) });

        for (const [reason, header] of Object.entries(bad)) {
          const refusal = await pass({ headers: { 'payment-signature': header } });
          got.push(refusal.status === 400 ? JSON.parse(refusal.body).error : reasonOf(refusal));
          want.push(reason);
        }
        return pass();
      };
      await buy(stage, '/json');
      assert.deepEqual(got, want);
    },
  },
  {
    name: 'a payment passes the proxy once', runs: 1, charges: 1, only: 'next',
    play: async (stage) => {
      let again;
      stage.relay = (pass) => pass().finally(async () => { again = await pass(); });
      assert.deepEqual([(await stage.call('/proxied')).status, reasonOf(again)], [200, 'duplicate_payment']);
    },
  },
  {
    name: 'a payer who cancels gets no part of the answer', runs: 1, charges: 0,
    play: async (stage) => {
      stage.work = async () => {
        const { from, nonce, created } = stage.intentOf();
        const { client, wallet: { signer } } = stage;
        const [{ id }] = await client.sendAll([await signIntent(client.network, signer, createCancelIntent(client.network, { from, nonce, created }))]);
        await client.waitFor(id, 'confirmed');
      };
      let seen;
      stage.relay = async (pass) => (seen = await pass());
      await stage.call('/json');
      assert.deepEqual([seen.status, `${JSON.stringify(seen.headers)}${seen.body}`.includes(stage.runs[0])], [402, false]);
    },
  },
  {
    name: 'a slow call keeps no other back', runs: 4, charges: 4,
    play: async (stage) => {
      const gate = new EventEmitter();
      stage.work = (path) => path === '/empty' && Promise.all([once(gate, 'open'), gate.emit('held')]);
      const [slow] = [stage.call('/empty'), await once(gate, 'held')];
      const others = await Promise.all([1, 2, 3].map(() => stage.call('/json')));
      gate.emit('open');
      assert.deepEqual([...others, await slow].map(({ status }) => status), [200, 200, 200, 204]);
    },
  },
  {
    name: 'a slow call is cancelled if it holds up the window of nonces', runs: 2, charges: 1, slow: true, only: 'express',
    play: async (stage) => {
      const gate = new EventEmitter();
      stage.work = (path) => path === '/empty' && Promise.all([once(gate, 'open'), gate.emit('held')]);
      const [slow] = [stage.call('/empty'), await once(gate, 'held')];
      await fillNonces(stage);
      await buy(stage, '/json');
      gate.emit('open');
      assert.equal((await slow).status, 402);
    },
  },
  {
    name: 'an unsold ask is cancelled if it holds up the window of nonces', runs: 2, charges: 2, slow: true, only: 'express',
    play: async (stage) => {
      const { client, wallet: { signer } } = stage;
      await buy(stage, '/json');
      const item = await client.issue({ signer, item: 'axe' });
      await client.waitFor(item, 'settled');
      const ask = await client.ask({ signer, item, mint: 'TUSD', amount: '1', reference: 'offer' });
      await fillNonces(stage, ask.signed);
      await buy(stage, '/json');
      assert.equal((await client.status(ask.id)).why.code, 'cancelled');
    },
  },
  {
    name: 'an answer comes after a long outage', runs: 1, charges: 1,
    play: async (stage) => {
      stage.relay = (pass, count) => count === 1 ? pass().then(lost) : count <= 6 ? unavailable : pass();
      await buy(stage, '/json');
    },
  },
  {
    name: 'a redirect to a status page is not the answer', runs: 1, charges: 1,
    play: async (stage) => {
      const away = { status: 302, headers: { location: stage.statusPage } };
      stage.relay = (pass, count) => count === 1 ? pass().then(() => away) : count === 2 ? away : pass();
      await buy(stage, '/json');
    },
  },
  {
    name: 'the seller crashes after it is paid', runs: 1, charges: 1,
    play: async (stage) => {
      let restart;
      stage.relay = async (pass, count) => count > 1 ? pass() : pass().then(() => stage.kill('seller')).then(() => { restart = stage.start('seller'); }).then(lost);
      await buy(stage, '/echo', upload(everyByte));
      await restart;
    },
  },
  {
    name: 'the seller crashes in the handler', runs: 1, charges: 0, slow: true,
    play: async (stage) => {
      stage.work = () => stage.kill('seller');
      assert.ok((await stage.call('/json')).error, 'got an answer, want an error');
      await Promise.all([assertCancelled(stage), stage.start('seller')]);
    },
  },
  {
    name: 'the payer crashes after it has paid', runs: 1, charges: 1,
    play: async (stage) => {
      stage.relay = (pass, count) => count === 1 ? pass().then(() => stage.kill('payer')).then(lost) : pass();
      await assert.rejects(stage.call('/echo', upload(everyByte)));
      await stage.start('payer');
      const { charged, unanswered } = await stage.order('resume');
      assert.deepEqual([charged.length, unanswered], [1, [`${stage.url}/echo`]]);
      await buy(stage, '/echo', upload(everyByte));
      assert.deepEqual((await stage.order('resume')).unanswered, []);
    },
  },
  {
    name: 'the payer crashes before its payment arrives', runs: 0, charges: 0, slow: true,
    play: async (stage) => {
      stage.relay = () => stage.kill('payer').then(lost);
      await assert.rejects(stage.call('/json'));
      await stage.start('payer');
      assert.deepEqual((await stage.order('resume')).charged, []);
      await assertCancelled(stage);
    },
  },
  {
    name: 'a caller aborts in the handler', runs: 1, charges: 0,
    play: async (stage) => {
      const gate = new EventEmitter();
      stage.work = () => Promise.all([once(gate, 'open'), stage.order('abort')]);
      let seen;
      stage.relay = (pass) => (seen = pass());
      assert.ok((await stage.call('/json')).error, 'got an answer, want an error');
      gate.emit('open');
      assert.equal((await seen).status, 402);
    },
  },
  {
    name: 'a caller who gave up is owed the answer, and nobody else', runs: 2, charges: 2,
    play: async (stage) => {
      const mine = { headers: { authorization: 'Bearer mine' } };
      const [call] = [stage.call('/json', mine), await outage(stage)];
      await Promise.all([stage.order('abort'), call]);
      stage.relay = (pass) => pass();
      await buy(stage, '/json', { headers: { authorization: 'Bearer other' } });
      assert.equal(`${(await stage.call('/json', mine)).body}`, `"${stage.runs[0]}"`);
    },
  },
  {
    name: 'an error can ask again', runs: 1, charges: 1,
    play: async (stage) => {
      const denial = { status: 402, headers: { 'payment-required': btoa('{"x402Version":2,"error":"duplicate_payment","accepts":[]}') } };
      stage.relay = (pass, count) => count === 1 ? pass().then(lost) : denial;
      assert.equal((await stage.call('/json')).code, 'paid_without_answer');
      stage.relay = (pass) => pass();
      assertAnswer(stage, await stage.order('askAgain'), '/json');
    },
  },
  {
    name: 'an upfront route runs once, and keeps no answer', runs: 2, charges: 2,
    play: async (stage) => {
      await buy(stage, '/upfront');
      stage.relay = (pass, count) => count === 2 ? pass().then(lost) : pass();
      assert.equal((await stage.call('/upfront')).code, 'paid_without_answer');
    },
  },
  ...routing,
  {
    name: 'an answer keeps every value of a header, and its repetition all but the cookies', runs: 2, charges: 2,
    play: async (stage) => {
      const seen = [];
      stage.relay = async (pass, count) => {
        const answer = await pass();
        seen.push([answer.headers['set-cookie'], answer.headers.link?.split(/, ?/)]);
        return count === 1 ? lost() : answer;
      };
      await buy(stage, '/json');
      await buy(stage, '/upfront');
      const [cookies, links] = [['a=1; Secure', 'b=2; Secure'], ['</a>', '</b>']];
      assert.deepEqual(seen, [[cookies, links], [undefined, links], [cookies, links]]);
    },
  },
  {
    name: 'an exhausted budget has a code', runs: 0, charges: 0,
    play: async (stage) => assert.deepEqual([(await stage.call('/dear')).code, stage.payments], ['insufficient_funds', []]),
  },
  {
    name: 'a session pays up to its budget', runs: 2, charges: 2, slow: true,
    play: async (stage) => {
      const { client, net, wallet } = stage;
      const { file, signer } = await net.fundedWallet(`session-${wallet.signer.address}`);
      const { id } = await client.openSession({ signer: wallet.signer, key: signer.address, mint: 'TUSD', maxVolume: 2002n, actions: ['cancel', 'pay'] });
      await Promise.all([client.waitFor(id, 'settled'), stage.start('payer', { KEY: file })]);
      const outcomes = await Promise.all([1, 2, 3].map(() => stage.call('/json')));
      await stage.start('payer');
      const shown = (got) => (got.status === 402 ? `the seller refused: ${reasonOf(got)}` : got.status ?? got.code);
      assert.deepEqual(outcomes.map(shown).sort(), [200, 200, 'session_volume']);
    },
  },
  {
    name: 'a seller whose node is down answers 503', runs: 0, charges: 0,
    play: async (stage) => {
      stage.nodeIsDown = true;
      for (const path of ['/json', '/upfront']) assert.equal((await stage.call(path)).status, 503, path);
    },
  },
  {
    name: 'a seller whose node goes down in the handler answers 503', runs: 1, charges: 0, slow: true,
    play: async (stage) => {
      stage.work = () => Object.assign(stage, { nodeIsDown: true });
      const got = await stage.call('/json');
      assert.deepEqual([got.status, reasonOf(got), got.headers['x-goods'], got.headers.link], [503, 'settlement_pending', undefined, undefined]);
    },
  },
  {
    name: 'a process with a store of its own names the cause', runs: 0, charges: 0,
    play: async (stage) => {
      stage.relay = (pass) => stage.start('seller', { STORE: `${stage.wallet.file}.other` }).then(() => pass());
      assert.match(reasonOf(await stage.call('/json')), /^wrong_realm: .*must share one store/);
    },
  },
];
