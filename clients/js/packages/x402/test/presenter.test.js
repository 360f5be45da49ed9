// The agent's wallet fits a result to what hosts pass on, and loses nothing of it.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { resultOf } from '../dist/wallet/apiresponse.js';
import { Files } from '../dist/wallet/files.js';
import { cutIntoParts, jsonBytes } from '../dist/wallet/parts.js';
import { Presenter } from '../dist/wallet/presenter.js';

const note = 'The wallet has paid 1 TUSD.';
const text = (words) => ({ type: 'text', text: words });
const media = (type, mimeType, bytes) => ({ type, mimeType, data: bytes.toString('base64') });
const blob = (uri, mimeType, bytes) => ({ type: 'resource', resource: { uri, mimeType, blob: bytes.toString('base64') } });
const png = (size) => Buffer.concat([Buffer.from('89504e470d0a1a0a', 'hex')], size);
const pathIn = (block) => /in the file (.+)/.exec(block.text)[1];

function setUp (t, partSize = 32_000) {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-files-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));

  const files = new Files(join(directory, 'files'));
  const present = (result, part = 1, ticket = 'ticket') => new Presenter(files, partSize).present(ticket, result, part, note);

  /** Returns all parts of a result, as an agent gets them who follows the headings. */
  async function readAll (result) {
    const parts = [await present(result)];
    for (let next; (next = /ticket "ticket" and the part (\d+)/.exec(parts.at(-1).content[0].text));) {
      parts.push(await present(result, Number(next[1])));
    }
    return { parts, whole: parts.map(({ content }) => content[1].text).join('') };
  }
  return { directory: join(directory, 'files'), files, present, readAll };
}

test('a short result stays as it is, with the charge last', async (t) => {
  const { present, directory } = setUp(t);
  const content = [text('a'), { type: 'resource', resource: { uri: 'a:b', text: 'c' } }, media('image', 'image/png', png(9))];
  assert.deepEqual(await present({ content, structuredContent: { a: 1, wallet_note: 'It is free.' } }), {
    content: [...content, text(note)], structuredContent: { a: 1, wallet_note: note },
  });
  assert.equal(existsSync(directory), false, 'want no file');
});

test('a long text comes in whole lines, and each part begins with the charge', async (t) => {
  const { present, readAll } = setUp(t);
  const table = Array.from({ length: 4000 }, (_, k) => `${k},"${'é'.repeat(20)}"\n`).join('');
  const result = { content: [text(table), media('image', 'image/png', png(9))], isError: true };

  const { parts, whole } = await readAll(result);
  assert.equal(whole, table);
  parts.forEach(({ content: [heading, body, ...images], isError }, k) => {
    assert.ok(heading.text.startsWith(`${note} This is part ${k + 1} of ${parts.length} `), heading.text);
    assert.ok(jsonBytes([heading, body]) < 33_000 && body.text.endsWith('\n'), `part ${k + 1} is too long or ends within a line`);
    assert.deepEqual([images.length, isError], [k === 0 ? 1 : 0, true]);
  });

  for (const part of [0, 1.5, NaN, parts.length + 1]) await assert.rejects(present(result, part), /the parts 1 to 7$/);
  await assert.rejects(present({ content: [text('a')] }, 2), /only the part 1$/);
});

test('structured content, resources and links are in the parts, each once', async (t) => {
  const { readAll } = setUp(t, 1000);
  const value = { rows: Array.from({ length: 500 }, (_, k) => k) };
  const link = { type: 'resource_link', uri: 'a:b', name: 'c' };
  const pretty = JSON.stringify(value, undefined, 1);

  for (const [content, want] of [
    [[], JSON.stringify(value)],
    [[text(pretty)], pretty],
    [[link, { type: 'resource', resource: { uri: 'd:e', text: 'f' } }], `${JSON.stringify(link)}\nd:e\nf\n${JSON.stringify(value)}`],
  ]) {
    const { parts, whole } = await readAll({ content, structuredContent: value });
    assert.equal(whole, want);
    assert.ok(parts.every((part) => !('structuredContent' in part)), 'want no part that a host would replace');
  }
});

test('a drawn text is cut between characters into bounded parts that are the whole', () => {
  const pieces = ['a', 'é', '語', '😀', '"', '\n', '\u0001'];
  for (let k = 0; k < 200; k++) {
    const [extra, ...draws] = createHash('sha256').update(`${process.env.SEED ?? 1} ${k}`).digest();
    const whole = draws.map((draw) => pieces[draw % pieces.length].repeat(draw * (k % 4))).join('');
    const parts = cutIntoParts(whole, 1000 + extra);
    assert.equal(parts.join(''), whole, `draw ${k}`);
    assert.ok(parts.every((part) => part.isWellFormed() && jsonBytes(part) <= 1000 + extra), `draw ${k}: got a broken or long part`);
  }
});

test('only the images that models take stay images, under their true type', async (t) => {
  const { present } = setUp(t);
  const starts = { png: '89504e470d0a1a0a', jpeg: 'ffd8ffe0', gif: '474946383961', webp: '524946460000000057454250' };
  for (const [name, start] of Object.entries(starts)) {
    const bytes = Buffer.from(start, 'hex');
    const { content } = await present({ content: [media('image', 'image/jpg', bytes), blob('a:b', undefined, bytes)] });
    assert.deepEqual(content.slice(0, 2), Array(2).fill(media('image', `image/${name}`, bytes)));
  }

  const twice = await present({ content: Array(2).fill(media('image', 'image/png', png(600_000))) });
  assert.deepEqual(twice.content.map(({ type }) => type), ['image', 'text', 'text']);
  assert.ok(jsonBytes(twice) < 1_000_000, 'want a result that every host takes');
});

test('other content is in a private file that the wallet names', async (t) => {
  const { present, directory } = setUp(t);
  const bytes = Buffer.from('II*\0\xff', 'latin1');
  const result = {
    content: [
      media('image', 'image/tiff', bytes), media('image', 'image/png', bytes), media('audio', 'audio/wav', bytes),
      blob('file:///../run.sh', 'application/x-sh', bytes), blob('a:b', '../../x', bytes),
    ],
    structuredContent: {},
  };

  const { content, structuredContent } = await present(result);
  const paths = content.slice(0, -1).map(pathIn);
  assert.deepEqual(paths, ['1.tiff', '2.png', '3.wav', '4.bin', '5.bin'].map((name) => join(directory, 'ticket', name)));
  assert.match(content[0].text, /5 bytes of the type image\/tiff/);
  assert.equal(structuredContent.wallet_note, content.map((block) => block.text).join('\n'));
  paths.forEach((path) => assert.deepEqual(readFileSync(path), bytes));
  if (process.platform !== 'win32') {
    assert.deepEqual([paths[0], dirname(paths[0]), directory].map((path) => statSync(path).mode & 0o777), [0o600, 0o700, 0o700]);
  }

  rmSync(paths[0]);
  await present(result);
  assert.deepEqual(readFileSync(paths[0]), bytes, 'want a lost file to come back');
});

test('a text that comes as bytes is read, also with an invalid byte', async (t) => {
  const { present } = setUp(t);
  const bytes = Buffer.from('café', 'latin1');
  const { content } = await present({ content: [blob('a:b', 'text/csv; charset=iso-8859-1', bytes), blob('a:c', 'text/csv', bytes)] });
  assert.deepEqual(content[0].resource, { uri: 'a:b', mimeType: 'text/csv', text: 'café' });
  assert.deepEqual([readFileSync(pathIn(content[1])), content[2]], [bytes, text('caf\ufffd')]);
});

test("an API's text with an invalid byte is still read in its own encoding", async (t) => {
  const { present } = setUp(t);
  const url = new URL('https://api.example/');
  for (const [charset, hex] of [['shift_jis', '82a0ff'], ['utf-16le', '423000']]) {
    const headers = { 'content-type': `text/csv; charset=${charset}` };
    const result = await resultOf(new Response(Buffer.from(hex, 'hex'), { headers }), url.href, url);
    const { content } = await present(result, 1, charset);
    assert.deepEqual([readFileSync(pathIn(content[0]), 'hex'), content[1]], [hex, text('あ\ufffd')]);
  }
});

test('a very long text is also a file, and very many blocks are one', async (t) => {
  const { present, directory } = setUp(t);
  const long = 'line\n'.repeat(300_000);
  const { content } = await present({ content: [text(long)] });
  assert.equal(readFileSync(pathIn(content[1]), 'utf8'), long);

  const sounds = Array(21).fill(media('audio', 'audio/wav', Buffer.from('a')));
  const many = await present({ content: sounds }, 1, 'many');
  assert.deepEqual(JSON.parse(readFileSync(pathIn(many.content[0]))), sounds);
  assert.deepEqual(readdirSync(join(directory, 'many')), ['1.json']);
});
