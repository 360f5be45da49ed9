// Workers of each language share an outbox. A paused worker stands for a frozen one, and until it goes on for a dead one.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, before, describe, test } from 'node:test';

import { createParadoxClient } from '@phantom-paradox/client';
import { createPostgresStore, schema } from '@phantom-paradox/client/postgres';
import pg from 'pg';
import postgres from 'postgres';

import { world } from '../../packages/client/test/ledger.js';
import { Backend, bounded, languages, times } from './backend.js';
import { direct, openPool, pooler } from './pool.js';

let backend;
const teams = {};

before(async () => {
  backend = await Backend.start(48, process.env.WINDOW ? ['--window', process.env.WINDOW] : []);
  for (const language of languages) teams[language] = times(3, () => backend.worker(language));
}, bounded);

after(() => backend?.stop(), bounded);

const assertPaid = async ({ address }, want) =>
  assert.equal((await backend.settled(address)).length, want, 'the number of settled payments');

const nonceOf = async ({ address }, reference) => Number((await backend.sql(
  'SELECT nonce FROM paradox.wishes WHERE outbox = $1 AND reference = $2', address, reference))[0].nonce);

/** Makes the rows of an outbox older. */
const age = ({ address }, by = '1 minute') => backend.sql(
  'UPDATE paradox.wishes SET written = written - $2::interval, claimed = claimed - $2::interval WHERE outbox = $1',
  address, by);

/** Adds rows in a state that hold a range of the wallet's nonces. */
const fill = ({ address }, first, last, state) => backend.sql(`
  INSERT INTO paradox.wishes (outbox, network, reference, named, wallet, signer, nonce, claimed, expires, state, format, record)
  SELECT $1, $2, 'filler ' || n, true, $1, $1, n, now(), 9999999999, $5, 'none', '' FROM generate_series($3::int, $4) n`,
address, backend.client.network.hash, first, last, state);

/** Lets the bank pay orders to a wallet, and returns their ids. */
const orders = ({ address }, count) => Promise.all(times(count, async () => {
  const { id } = await backend.client.pay({ signer: backend.bank.signer, to: address, mint: 'TUSD', amount: '0.01', reference: crypto.randomUUID() });
  await backend.awaitSettled(id);
  return id;
}));

/** Opens a session, and returns what an order needs to sign with it. */
async function session (worker, { pay, address }) {
  const key = backend.newKey();
  await backend.awaitSettled(await worker.must({ ...pay, call: 'session', to: key.address }));
  return { key: key.file, from: address };
}

const stories = {
  async 'the same prizes and different ones at once are each paid once' (team, studio) {
    for (const k of times(4, String)) {
      const ids = await Promise.all(team.map((worker) => worker.must({ ...studio.pay, reference: k })));
      assert.equal(new Set(ids).size, 1);
      await Promise.all(team.map((worker, n) => worker.must({ ...studio.pay, reference: `${k} ${n}` })));
    }
    await assertPaid(studio, 16);
  },

  async 'a worker that freezes at any step overwrites nothing' ([a, b], studio) {
    let pause = 1;
    for (; ; pause++) {
      const order = { ...studio.pay, reference: `prize ${pause}`, cold: true };
      const results = await a.around({ ...order, pause }, async () => {
        await b.must({ ...order, reference: `other ${pause}` });
        return b.run(order);
      });
      if (results === undefined) break;
      assert.deepEqual(results.map((r) => r.error), [undefined, undefined]);
      assert.equal(results[0].id, results[1].id, `step ${pause}`);
    }
    assert.ok(pause > 5, `got ${pause - 1} steps, want at least 5`);
    await assertPaid(studio, 2 * pause - 1);
  },

  async 'of two workers that choose one nonce, one takes another' ([a, b], studio) {
    await a.around({ ...studio.pay, reference: 'a', pause: 3 }, () => b.run({ ...studio.pay, reference: 'b', amount: '1' }));
    await assertPaid(studio, 2);
  },

  async 'a refusal is not final once another worker has sent the payment' ([a, b], studio) {
    const order = { ...studio.pay, ...await session(a, studio), reference: 'prize' };
    await a.around({ ...order, fault: 'session_volume', pause: 'post' }, () => b.run({ ...order, fault: 'lose' }));
    assert.match((await b.run({ ...studio.pay, reference: 'prize' })).error ?? 'paid', /belongs to another intent/);

    // What was only ever refused passes to another key.
    await a.run({ ...order, reference: 'barred', fault: 'session_volume' });
    await b.must({ ...studio.pay, reference: 'barred' });
  },

  async 'the next payment sends what a dead worker has left, and nothing that was refused' ([a, b], studio) {
    const pay = (worker, reference, fault) => worker.run({ ...studio.pay, reference, memo: reference, fault });
    await pay(a, 'refused', 'no_entry');
    await pay(a, 'refused later', 'lose');
    await pay(a, 'refused later', 'no_entry');
    assert.ok((await pay(a, 'left', 'lose')).uncertain);

    await age(studio);
    await pay(b, 'next');
    assert.deepEqual((await backend.settled(studio.address)).map(({ memo }) => memo).sort(), ['left', 'next']);
  },

  async 'an unused nonce does not stop the key, and its wish moves only with a receipt' ([a, b], studio) {
    const refused = { ...studio.pay, reference: 'refused' };
    await a.run({ ...refused, fault: 'no_entry' });
    await fill(studio, 2, 800, 'lent');

    const heir = { ...studio.pay, reference: 'heir' };
    await b.run({ ...heir, fault: 'lose' });
    await a.run({ ...refused, fault: 'nonce_used' });
    assert.deepEqual([await nonceOf(studio, 'heir'), await nonceOf(studio, 'refused')], [1, 1]);

    await backend.awaitSettled(await b.must(heir));
    await a.must(refused);
    await assertPaid(studio, 2);
  },

  async 'a worker that wakes with used nonces gets its reference paid by a repeat' ([a, b], studio) {
    const late = { ...studio.pay, reference: 'late', memo: 'late' };
    const [woken, failure] = await a.around({ ...late, pause: 2 }, async () => {
      await backend.awaitSettled(await b.must({ ...studio.pay, reference: 'first' }));
      await fill(studio, 2, 800, 'lent');
      await age(studio);
    });
    assert.deepEqual([failure, await nonceOf(studio, 'late')], [undefined, 1]);

    const [repeated, id] = await a.around({ ...late, pause: 'post' }, async () => {
      const moved = await b.must(late);
      await backend.awaitSettled(moved);
      return moved;
    });
    assert.equal(repeated.id, id);
    assert.ok(woken.uncertain, `got ${woken.error}, want an uncertain outcome`);
    await assertPaid(studio, 2);
  },

  async 'a repeat does not revive a cancelled payment' ([a], studio) {
    const order = { ...studio.pay, reference: 'prize' };
    await a.run({ ...order, fault: 'lose' });
    const intent = { from: studio.address, nonce: 1n };
    await backend.awaitSettled((await open(studio, openPool()).client.cancel({ signer: studio.signer, intent })).id);
    assert.match((await a.run(order)).error ?? 'paid', /nonce/);
    await assertPaid(studio, 0);
  },

  async 'of rival refunds by two keys one is paid, wherever the first freezes' ([a, b], studio) {
    const [other, paid] = await Promise.all([session(b, studio), orders(studio, 5)]);
    for (const [k, payment] of paid.entries()) {
      const order = { ...studio.pay, call: 'refund', payment };
      const results = await a.around({ ...order, reference: 'a', pause: k + 1 }, () => b.run({ ...order, ...other }));
      assert.match(results.map((r) => r.error).join(), /cannot be refunded/, `step ${k + 1}`);
    }
    await assertPaid(studio, paid.length);
  },

  async 'of rival refunds one is paid, although an old one is pruned between them' ([a, b], studio) {
    const [other, paid] = await Promise.all([session(b, studio), orders(studio, 4)]);
    for (const [k, payment] of paid.entries()) {
      const order = { ...studio.pay, call: 'refund', payment };
      await a.run({ ...order, reference: 'old', fault: 'lose' });
      await backend.sql("UPDATE paradox.wishes SET reference = NULL, state = 'taken' WHERE outbox = $1 AND state = 'open'", studio.address);

      const results = await a.around({ ...order, reference: 'a', pause: k + 1 }, async () => {
        await backend.sql('DELETE FROM paradox.wishes WHERE outbox = $1 AND reference IS NULL', studio.address);
        return b.run({ ...order, ...other });
      });
      assert.match(results.map((r) => r.error).join(), /cannot be refunded/, `step ${k + 1}`);
    }
    await assertPaid(studio, paid.length);
  },

  async 'sessions, revokes and items are served, and the rest is refused unsigned' ([a, b], { pay, address }, language) {
    assert.match((await a.run(pay)).error, /bad_encoding: reference/);
    assert.match((await a.run({ ...pay, call: 'ask', reference: 'offer' })).error, /serves no asks/);
    assert.deepEqual(await backend.sql('SELECT FROM paradox.wishes WHERE outbox = $1', address), []);

    const issue = { ...pay, call: 'issue', reference: 'sword' };
    const [first, second] = await Promise.all([a.must(issue), b.must(issue)]);
    assert.equal(first, second);

    const opening = { ...pay, call: 'session', to: backend.newKey().address };
    await a.run({ ...opening, fault: 'no_entry' });
    await backend.awaitSettled(await b.must(opening));
    const rows = await backend.sql('SELECT reference FROM paradox.wishes WHERE outbox = $1 AND reference IS NOT NULL', address);
    const names = rows.map(({ reference }) => reference.replace(/^(opening of) .*/, '$1')).sort();
    const want = language === 'python' ? ['opening of', 'sword'] : ['sword'];
    assert.deepEqual(names, want, 'only Python keeps a record of an answered opening, in case it is dropped later');
    await Promise.all([first, await b.must({ ...opening, call: 'revoke' })].map((id) => backend.awaitSettled(id)));
  },

  async 'a database that cannot serve names the remedy, and nothing leaves' ([a], studio) {
    const faults = [
      [{ url: direct.replace(/postgres$/, 'template1') }, /lacks version 1 .* apply the SQL/],
      [{ url: pooler, first: 'BEGIN' }, /inside a transaction.*give the store the pool/],
      [{ url: direct, first: 'SET default_transaction_read_only = on' }, /connect to the primary/],
      [{ url: direct, first: 'SET ROLE pg_monitor' }, /grant it USAGE/],
      [{ url: direct, first: 'SELECT pg_terminate_backend(pg_backend_pid())' }, /has failed.*repeat the same call/s, true],
    ];
    for (const [fault, want, isUncertain = false] of faults) {
      const { error = 'paid', uncertain, steps } = await a.run({ ...studio.pay, reference: 'prize', ...fault });
      assert.match(error, want);
      assert.deepEqual({ uncertain, sent: steps.includes('post') }, { uncertain: isUncertain, sent: false });
    }
  },

  async 'references stay text' ([a, b], studio) {
    const references = ['7', '007', '7.0', 'null', 'é', 'e\u0301', '{"a"}\\', "'); DROP TABLE x; -- %s $1", '😀'.repeat(250)];
    for (const reference of [...references, 7]) await a.must({ ...studio.pay, reference });
    for (const reference of references) await b.must({ ...studio.pay, reference });
    for (const reference of ['a\0', '\ud800', 'x'.repeat(1001)]) {
      assert.match((await a.run({ ...studio.pay, reference })).error ?? 'paid', /Unicode text of at most 1000 bytes/);
    }
    await assertPaid(studio, references.length);
  },

  async 'a forgotten reference keeps its nonce, and only old rows are pruned' ([a], studio) {
    const order = { ...studio.pay, reference: 'prize' };
    await a.run({ ...order, fault: 'lose' });
    await a.must({ ...order, call: 'forget' });
    await a.must(order);
    assert.equal(await nonceOf(studio, 'prize'), 2);

    const prune = (days) => a.run({ ...order, call: 'prune', days });
    await fill(studio, 3, 1100, 'taken');
    await age(studio, '3 days');
    assert.equal((await prune(2)).pruned, 0, 'unexpired rows');
    await backend.sql('UPDATE paradox.wishes SET expires = 1 WHERE outbox = $1 AND nonce > 1', studio.address);
    assert.match((await prune(0)).error, /from 1 to/);
    assert.deepEqual([(await prune(4)).pruned, (await prune(2)).pruned], [0, 1099]);
  },

  async 'the schema is that of version 1' ([a], { pay }) {
    const digest = createHash('sha256').update((await a.run({ ...pay, call: 'schema' })).schema).digest('hex');
    assert.equal(digest, 'aea5d9531b77154c0082921aa90a2c9b8d915dc91a22c0b7c26bdcd03f712e66', 'a change needs a new version');
  },
};

describe('workers', { concurrency: languages.length }, () => {
  for (const language of languages) {
    describe(language, { concurrency: 1 }, () => {
      for (const [name, story] of Object.entries(stories)) {
        test(name, bounded, () => story(teams[language], backend.studio(), language));
      }
    });
  }
});

test('a lone payment takes at most six queries, with 100 references and with 100,000', bounded, async (t) => {
  const studio = backend.studio();
  for (const [first, last] of [[1, 100], [101, 100_000]]) {
    await fill(studio, -last, -first, 'taken'); // They are below the floor, as those of settled payments are.
    for (const language of languages) {
      const { steps, error } = await teams[language][0].run({ ...studio.pay, reference: language + last, cold: true });
      const queries = steps.filter((step) => step === 'query').length;
      t.diagnostic(`${language}, ${last} references: ${queries} queries`);
      assert.ok(error === undefined && queries <= 6, `${language}: got ${error ?? queries}, want at most 6 queries`);
    }
  }

  // No statement of a payment or a refund reads the table: its 100,000 rows have thousands of pages.
  await backend.sql('ANALYZE paradox.wishes');
  const statements = [];
  const pool = openPool();
  const { client, wish } = open(studio, (...statement) => statements.push(statement) && pool.query(...statement));
  await client.pay(wish);
  await client.refund((await orders(studio, 1))[0], { signer: studio.signer });
  for (const [text, values] of statements) {
    const [{ 'QUERY PLAN': [{ Plan }] }] = await backend.sql(`EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${text}`, ...values);
    const pages = Plan['Shared Hit Blocks'] + Plan['Shared Read Blocks'];
    assert.ok(pages < 500, `got ${pages} pages, want fewer than 500 for ${text}`);
  }
});

test('equal payments that meet on a nonce in one second get different bytes', bounded, async () => {
  const { signer, address } = backend.newKey();
  const { device, liar } = world(0, { says: { code: 'no_entry' } }); // Its clock moves only in a pause.
  const pay = (reference) => device(createPostgresStore(openPool(), { name: address }))
    .pay({ signer, to: backend.bank.signer.address, mint: 'USDC', amount: '1', reference });

  const { context: refused } = await pay('first').catch((error) => error);
  await backend.sql('UPDATE paradox.wishes SET claimed = NULL WHERE outbox = $1', address);
  liar.lie = undefined;
  const { id, signed } = await pay('second');
  assert.deepEqual({ nonce: signed.nonce, isEqual: id === refused.id }, { nonce: 1n, isEqual: false });
});

test("a frozen worker does not take another's renewal for the loss of its nonce", bounded, async () => {
  const [a, b] = teams.python;
  const studio = backend.studio();
  const order = { ...studio.pay, reference: 'prize' };
  await a.run({ ...order, fault: 'lose' });

  const renew = async () => backend.awaitSettled(await b.must({ ...order, fault: 'first_expired' }));
  const [woken, failure] = await a.around({ ...order, pause: 'post' }, renew);
  assert.deepEqual([woken.error, failure], [undefined, undefined]);
  await assertPaid(studio, 1);
});

test('a reference of one language is refused in the other', bounded, async () => {
  const studio = backend.studio();
  for (const [first, second] of [languages, [...languages].reverse()]) {
    await teams[first][0].must({ ...studio.pay, reference: first });
    assert.match((await teams[second][0].run({ ...studio.pay, reference: first })).error, /the client that has made it/);
  }
  await assertPaid(studio, 2);
});

test('a charge is paid once, also if another worker has just emptied the wallet with it', bounded, async () => {
  const studio = backend.studio();
  const charge = { ...studio.pay, call: 'charge', reference: 'stake' };
  const results = await Promise.all(teams.js.map((worker) => worker.run(charge)));
  assert.deepEqual(results.map(({ paid }) => paid), [true, true, true]);

  const pool = openPool();
  let rival;
  const { client, wish } = open(studio, async (text, values) => {
    const result = await pool.query(text, values);
    await (rival ??= teams.js[0].must({ ...charge, reference: 'prize', amount: '6' }).then((id) => backend.awaitSettled(id)));
    return result;
  });
  assert.equal((await client.charge({ ...wish, amount: '6' })).paid, true);
  await assertPaid(studio, 2);
});

test('a refused charge is not called unpaid if another worker pays it meanwhile', bounded, async () => {
  const [a, b] = teams.js;
  const studio = backend.studio();
  for (let pause = 1; ; pause++) {
    const charge = { ...studio.pay, call: 'charge', reference: `${pause}` };
    const pay = async () => backend.awaitSettled(await b.must(charge));
    const [first, failure] = await a.around({ ...charge, fault: 'no_entry', pause }, pay) ?? [];
    if (first === undefined) break;
    assert.equal(failure, undefined);

    // Only its last query comes after the refusal is stored.
    assert.ok(first.paid || (first.final === false && pause === first.steps.length), JSON.stringify({ pause, first }));
  }
});

test('a new key takes over what two workers at once saw refused for its session', bounded, async () => {
  const [a, b] = teams.js;
  const studio = backend.studio();
  const order = { ...studio.pay, ...await session(a, studio), fault: 'session_volume' };
  const refuseTwice = (reference, meanwhile) => a.around({ ...order, reference, pause: 'post' }, async () => {
    await b.run({ ...order, reference });
    await meanwhile?.();
  });
  await refuseTwice('prize');
  await b.must({ ...studio.pay, reference: 'prize' });

  // 0.8.0 has stored this form, which has no count.
  await refuseTwice('mixed', () => backend.sql(`
    UPDATE paradox.wishes SET revision = DEFAULT, record = (record::jsonb - '{failed,refused,stalled,sessionOver}'::text[])::text
    WHERE outbox = $1 AND reference = 'mixed'`, studio.address));
  assert.match((await b.run({ ...studio.pay, reference: 'mixed' })).error ?? 'paid', /open a new session/);
  await assertPaid(studio, 1);
});

test('a receipt that any worker has seen answers once its height is deleted', bounded, async () => {
  const studio = backend.studio();
  const { client, store, wish } = open(studio, openPool());
  const { id } = await client.pay(wish);
  await createParadoxClient({ ...backend.config, store }).waitFor(id, 'settled');

  const pruned = (url, init) => (url.includes(id) ? Response.json({ code: 'not_found', first: 1e6 }, { status: 404 }) : fetch(url, init));
  assert.equal((await createParadoxClient({ ...backend.config, store, fetch: pruned }).status(id)).state, 'settled');
});

/** Returns a client in this process, and a payment for it. */
function open ({ signer, address, pay }, connection, options) {
  const store = createPostgresStore(connection, { name: address, ...options });
  const client = createParadoxClient({ ...backend.config, store });
  return { client, store, wish: { signer, to: pay.to, mint: 'TUSD', amount: '0.01', reference: 'prize' } };
}

test('pg and postgres serve many calls at once, at any isolation level', bounded, async (t) => {
  const studio = backend.studio();
  const sql = postgres(pooler, { transform: postgres.camel });
  t.after(() => sql.end({ timeout: 0 }));
  const strict = openPool(`${direct}?options=-c%20default_transaction_isolation%3Dserializable`);

  await Promise.all([sql, strict, openPool()].flatMap((connection, n) => {
    const { client, wish } = open(studio, connection);
    return times(20, (k) => client.pay({ ...wish, reference: `${10 * n + k}` }));
  }));
  await assertPaid(studio, 40);
  assert.equal((await open(studio, sql).client.outbox()).length, 40);

  await assert.rejects(sql.begin((inside) => {
    const { client, wish } = open(studio, inside);
    return client.pay(wish);
  }), /inside a transaction/);
});

test('a transaction that begins during a call stops it', bounded, async (t) => {
  const studio = backend.studio();
  const connection = new pg.Client(pooler);
  await connection.connect();
  t.after(() => connection.end());

  const query = connection.query.bind(connection);
  connection.query = async (text, values) => {
    if (text.includes('INSERT')) await query('BEGIN');
    return query(text, values);
  };
  const { client, wish } = open(studio, connection);
  await assert.rejects(client.pay(wish), /inside a transaction/);
  await assertPaid(studio, 0);
});

test('resume sends what is left, and a store refuses what it cannot do', bounded, async () => {
  const studio = backend.studio();
  const { client, store, wish } = open(studio, openPool());
  await teams.js[0].run({ ...studio.pay, reference: 'left', fault: 'lose' });
  await openPool().query(schema);
  assert.deepEqual((await client.resume()).map(({ reference }) => reference), ['left']);

  await assert.rejects(client.openLot({ signer: wish.signer }), /serves no asks/);
  await assert.rejects(client.changePrice({ signer: wish.signer }), /serves no asks/);
  await assert.rejects(store.list(), /to the client itself/);
  await assert.rejects(open(studio, () => new Promise(() => {}), { timeout: 1 }).client.pay(wish), /no answer within/);
  await assert.rejects(backend.sql('SELECT paradox.enter(2)'), /does not serve version 2/);
  assert.throws(() => createPostgresStore(pooler), /needs a pool/);

  const [{ mode }] = await backend.sql("SELECT current_setting('synchronous_commit') AS mode FROM paradox.enter(1)");
  assert.equal(mode, 'on');
});
