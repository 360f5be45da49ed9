// The agent gets what an ordinary HTTP client would make of an API's response.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { urlBelow } from '../dist/wallet/apirequest.js';
import { resultOf } from '../dist/wallet/apiresponse.js';

const base = new URL('https://api.example/v1');
const url = 'https://api.example/v1/items?page=1';
const blocksOf = async (body, headers) => (await resultOf(new Response(body, { headers }), url, base)).content;
const summaryOf = async (headers) => (await blocksOf(null, headers))[0].text;
const latin = (text) => Buffer.from(text, 'latin1');

test('a text arrives in its declared encoding', async () => {
  const xml = '<?xml version="1.0" encoding="ISO-8859-1"?><a>é</a>';
  const html = '<head><meta charset=windows-1252>é';
  for (const [type, body, want] of [
    ['text/csv; charset="ISO-8859-1"', latin('café'), 'café'],
    ['application/json; charset=shift_jis', Buffer.from('2282a022', 'hex'), '"あ"'],
    ['text/plain; charset=utf-8', Buffer.from('\ufeffé', 'utf16le'), 'é'],
    ['application/atom+xml', latin(xml), xml],
    ['text/html', latin(html), html],
    ['text/plain; charset=unknown', Buffer.from('é'), 'é'],
    ['image/svg+xml', Buffer.from('<svg/>'), '<svg/>'],
    ['no type', Buffer.from('é'), 'é'],
  ]) {
    assert.deepEqual((await blocksOf(body, { 'content-type': type }))[0], { type: 'text', text: want }, type);
  }
});

test('binary content keeps its bytes, whatever its charset is', async () => {
  for (const [type, body] of [['application/pdf;charset=ISO-8859-1', '%PDF\xe9'], ['image/bmp', 'BM'], ['text/plain', 'a\0'], ['text/plain', '\xe9']]) {
    const [{ resource }] = await blocksOf(latin(body), { 'content-type': type });
    assert.deepEqual(resource, { uri: url, mimeType: type.split(';')[0], blob: btoa(body) });
  }
});

test('the headers for paging and retrying pass, and no others', async () => {
  const shown = ['content-range', 'retry-after', 'x-next-page', 'x-ratelimit-reset', 'x-total-count'];
  const hidden = ['set-cookie', 'payment-response', 'payment-required', 'x-payment-response', 'paradox-reference', 'authorization'];
  const summary = await summaryOf([...shown, ...hidden].map((name) => [name, '7']));
  assert.deepEqual(summary.split('\n'), ['The response has the status 200.', ...shown.map((name) => `${name}: 7`)]);
  assert.match(await summaryOf({ 'x-next-cursor': 'c'.repeat(8001) }), /x-next-cursor: \(too long to show\)$/);
});

test('a link below the base is a path, and any other is a whole URL', async () => {
  const wanted = {
    'https://api.example/v1/items?page=2': '/items?page=2', '/v1/a#b': '/a', '?page=3': '/items?page=3', '/v1?a=b': '?a=b',
    '/v10/a': 'https://api.example/v10/a', '/a': 'https://api.example/a', '//other.example/v1/a': 'https://other.example/v1/a',
  };
  for (const [target, want] of Object.entries(wanted)) {
    const summary = await summaryOf({ location: target, link: `<${target}>; rel="next", <${target}>; rel="last"` });
    assert.equal(summary, `The response has the status 200 and the location ${want}.\nlink: <${want}>; rel="next", <${want}>; rel="last"`);
  }
});

test('drawn headers and bytes give a result, and a path leads where its link does', async () => {
  const pieces = ['/', '/v1', '/v1/', 'a', '?', '=', '#', ';', '"', 'text/', 'charset=', 'utf-16', 'https://api.example', '%'];
  let followed = 0;
  for (let k = 0; k < 1000; k++) {
    const body = createHash('sha256').update(`${process.env.SEED ?? 1} ${k}`).digest();
    const drawn = [...body.subarray(1, 2 + body[0] % 5)].map((draw) => pieces[draw % pieces.length]).join('');
    const [, summary] = await blocksOf(body, { 'content-type': drawn, link: `<${drawn}>` });

    const [, path] = /link: <([/?].*)>/.exec(summary.text) ?? [];
    if (path !== undefined && URL.canParse(drawn, url)) {
      assert.equal(urlBelow(base, path).href, new URL(drawn, url).href.split('#')[0], drawn);
      followed++;
    }
  }
  assert.ok(followed > 100, `got ${followed} paths, want many`);
});
