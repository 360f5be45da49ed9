// The journal and the books of the agent's wallet, on a real database and real records of purchases.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { Purchases } from '../dist/purchases.js';
import { createMemoryPurchaseStore } from '../dist/purchasestore.js';
import { Books } from '../dist/wallet/books.js';
import { Copies } from '../dist/wallet/copies.js';
import { Database } from '../dist/wallet/database.js';
import { Files } from '../dist/wallet/files.js';
import { Journal } from '../dist/wallet/journal.js';
import { migrate } from '../dist/wallet/migration.js';

const day = 86_400_000;
const text = (words) => ({ type: 'text', text: words });

/** Returns a directory with the payer's records. `open` starts a copy in it, and `reads` lists the references that the books have asked for. */
function setUp (t) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-journal-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));

  const owner = { network: 'network', wallet: 'wallet' };
  const purchases = new Purchases(createMemoryPurchaseStore(), owner);
  const reads = [];
  const payer = { purchase: (reference) => reads.push(reference) && purchases.find(reference), purchases: () => purchases.list() };

  const sign = (reference) => purchases.first(reference).add('claim', { reference, ...owner, url: 'mcp://notes/search', digest: '', mint: 'mint', amount: '9', time: 1 });
  const prove = (reference) => purchases.first(reference).add('end', { state: 'paid', id: `id ${reference}`, amount: '7', fee: '1' });

  async function open () {
    const copies = new Copies(join(directory, 'copies'));
    const database = await Database.open(join(directory, 'tickets.sqlite'));
    const journal = new Journal(database, copies);
    const books = new Books(database, payer);
    await migrate(join(directory, 'answers'), payer, database, journal, books);
    return { journal, books, die: () => copies.close(), begin: (digest) => journal.begin(digest, 'notes__search', { word: digest }) };
  }
  return { directory, reads, sign, pay: async (reference) => await sign(reference) && prove(reference), prove, open };
}

test('the journal has a write-ahead log, and flushes it fully also on macOS', async (t) => {
  const database = await Database.open(join(setUp(t).directory, 'tickets.sqlite'));
  const names = ['journal_mode', 'synchronous', 'fullfsync', 'secure_delete'];
  assert.deepEqual(names.map((name) => database.get(`PRAGMA ${name}`)[name]), ['wal', 2, 1, 1]);
});

test('only a call that nobody waits for stops an equal one, and one copy at a time runs it', async (t) => {
  const { open } = setUp(t);
  const [first, second] = [await open(), await open()];
  const { entry } = first.begin('a');
  assert.equal(second.begin('a').kind, 'new');
  assert.equal(second.journal.takeOver(entry.ticket), false);

  first.die();
  assert.deepEqual({ ...second.begin('a').entry }, entry);
  assert.equal(second.begin('b').kind, 'new');
  assert.equal(second.journal.takeOver(entry.ticket), true);

  second.journal.end(entry.ticket, 'done');
  assert.equal(second.journal.takeOver(entry.ticket), false);
  assert.equal(second.begin('a').kind, 'stopped');
  second.journal.claim(entry.ticket);
  assert.equal(second.begin('a').kind, 'new');
});

test('a delivered result lasts a day and any other 30 days, and their payments stay', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const { directory, open, pay } = setUp(t);
  const { journal, books, begin } = await open();
  const tickets = ['delivered', 'named', 'unclaimed'].map((name) => begin(name).entry.ticket);
  for (const ticket of tickets) {
    await pay(ticket);
    journal.end(ticket, { content: [text('a secret')] });
    journal.leave(ticket);
  }
  journal.deliver(tickets[0]);
  journal.claim(tickets[1]);

  const keptAfter = (milliseconds) => {
    t.mock.timers.tick(milliseconds);
    journal.sweep();
    return tickets.map((ticket) => journal.find(ticket) !== undefined);
  };
  assert.deepEqual(keptAfter(day - 1), [true, true, true]);
  assert.deepEqual(keptAfter(1), [false, true, true]);
  assert.deepEqual(keptAfter(29 * day - 1), [false, true, true]);
  assert.equal(begin('unclaimed').kind, 'stopped');
  assert.deepEqual(keptAfter(1), [false, false, false]);
  assert.equal(begin('unclaimed').kind, 'new');

  // They have expired before anything has booked them.
  await books.update();
  keptAfter(day);
  assert.deepEqual(books.total('mint'), { count: 3, sum: 24n });
  assert.deepEqual(books.latest(50).map(({ id }) => id).sort(), tickets.map((ticket) => `id ${ticket}`).sort());

  const files = readdirSync(directory).filter((name) => name.startsWith('tickets'));
  assert.deepEqual(files.filter((name) => readFileSync(join(directory, name)).includes('a secret')), [], 'the files that still have a result');
});

test('a file is deleted with its result, also if another copy has deleted that', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const { directory, open } = setUp(t);
  const [first, second] = [await open(), await open()];
  const files = new Files(join(directory, 'files'));
  await files.sweep(() => false);

  const tickets = ['delivered', 'unclaimed'].map((name) => first.begin(name).entry.ticket);
  assert.equal(second.journal.hasEnding(tickets[0]), false);
  tickets.forEach((ticket) => first.journal.end(ticket, 'done'));
  assert.equal(second.journal.hasEnding(tickets[0]), true);
  const paths = await Promise.all(tickets.map((ticket) => files.save(ticket, 1, 'image/tiff', Buffer.from('a'))));
  first.journal.deliver(tickets[0]);

  t.mock.timers.tick(day);
  first.journal.sweep();
  await files.sweep((ticket) => second.journal.has(ticket));
  assert.deepEqual(paths.map((path) => existsSync(path)), [false, true]);
});

test('the books count each payment once, also a late one, and read no finished purchase', async (t) => {
  const { open, reads, sign, pay, prove } = setUp(t);
  const [first, second] = [await open(), await open()];
  const [paid, free, undecided, late] = ['paid', 'free', 'undecided', 'late'].map((name) => first.begin(name).entry.ticket);
  await Promise.all([pay(paid), sign(undecided)]);
  [paid, free, undecided].forEach((ticket) => first.journal.end(ticket, 'done'));
  first.die();

  const [lines] = await Promise.all([second.books.update(), first.books.update()]);
  assert.deepEqual(lines.map(({ ticket, state }) => [ticket, state]), [[undecided, 'open']]);
  assert.deepEqual(second.books.total('mint'), { count: 1, sum: 8n });

  await Promise.all([prove(undecided), pay(late)]);
  await second.books.update();
  assert.deepEqual(second.books.total('mint'), { count: 3, sum: 24n });

  reads.length = 0;
  await second.books.update();
  assert.deepEqual(reads, []);
});

test('each state of a purchase of 0.11.0 is taken over', async (t) => {
  const { directory, open, sign, pay } = setUp(t);
  const digest = (letter) => letter.repeat(64);
  const reference = (letter) => `${digest(letter)}.1`;
  const store = (letter, charge, ...marks) => {
    const folder = join(directory, 'answers', reference(letter));
    mkdirSync(folder, { recursive: true });
    marks.forEach((mark, k) => writeFileSync(join(folder, `${k}.${mark}`), ''));
    if (charge !== undefined) writeFileSync(join(folder, 'answer'), JSON.stringify({ result: { content: [text(letter), text(charge)] }, time: 1000 }));
  };

  await Promise.all([pay(reference('a')), pay(reference('b')), sign(reference('c')), pay(reference('d'))]);
  store('a', undefined, 'received');
  store('b', 'The wallet has paid 7.', 'cancelled');
  store('e', 'Nothing was charged.');
  store('f', 'The wallet has paid for another owner.');

  const { journal, books, begin } = await open();
  assert.deepEqual(books.total('mint'), { count: 3, sum: 24n });
  assert.deepEqual(journal.find(reference('b')).ending, { content: [text('b')] });
  assert.deepEqual(['b', 'f'].map((letter) => existsSync(join(directory, 'answers', reference(letter), 'answer'))), [false, true]);

  const starts = [...'abcdef'].map((letter) => begin(digest(letter))).map(({ kind, entry }) => (kind === 'new' ? kind : `${kind} ${entry.ticket}`));
  assert.deepEqual(starts, ['new', `stopped ${reference('b')}`, `continued ${reference('c')}`, `continued ${reference('d')}`, `stopped ${reference('e')}`, 'new']);
  assert.equal(begin(digest('c')).kind, 'new', 'want only one call to continue a purchase');

  // A copy of 0.11.0 has gone on meanwhile.
  await pay(reference('0'));
  store('0', undefined, 'received');
  utimesSync(join(directory, 'answers'), 1, 1);
  const again = await open();
  assert.deepEqual(again.books.total('mint'), { count: 4, sum: 32n });
  assert.deepEqual(again.journal.find(reference('b')).ending, { content: [text('b')] });
});

test('a purchase that 0.11.0 ends after its import keeps its result, or counts as received', async (t) => {
  const { directory, open, sign, prove } = setUp(t);
  const [kept, received] = [...'ab'].map((letter) => `${letter.repeat(64)}.1`);
  await Promise.all([sign(kept), sign(received)]);
  await open();

  for (const reference of [kept, received]) {
    await prove(reference);
    mkdirSync(join(directory, 'answers', reference), { recursive: true });
  }
  writeFileSync(join(directory, 'answers', kept, 'answer'), JSON.stringify({ result: { content: [text('goods')] }, time: 1000 }));
  writeFileSync(join(directory, 'answers', received, '0.received'), '');

  const { journal, books, begin } = await open();
  assert.deepEqual(journal.find(kept).ending, { content: [text('goods')] });
  assert.deepEqual([kept, received].map((reference) => begin(reference.slice(0, 64)).kind), ['stopped', 'new']);
  assert.deepEqual(books.total('mint'), { count: 2, sum: 16n });
});
