// The agent's wallet sends no request that leaves an API's base URL.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import { test } from 'node:test';

import { requestFor, urlBelow } from '../dist/wallet/apirequest.js';
import { Refusal } from '../dist/wallet/seller.js';

const base = new URL('https://api.example/v1');

test('a path is appended to the base URL', () => {
  const wanted = {
    '': '', '/': '/', 'a': '/a', '/a/b/': '/a/b/', '?x=1': '?x=1', '/a?to=../../b': '/a?to=../../b', '/a b': '/a%20b', '/a..b/.c': '/a..b/.c',
    '/group%2Fproject': '/group%2Fproject', '/100%25': '/100%25', '/größe': '/gr%C3%B6%C3%9Fe', '@other.example': '/@other.example', '-admin': '/-admin',
  };
  for (const [path, rest] of Object.entries(wanted)) assert.equal(urlBelow(base, path).href, base.href + rest, path);
  assert.equal(urlBelow(new URL('https://api.example/v1/'), '/a').href, 'https://api.example/v1/a');
  assert.equal(urlBelow(new URL('https://api.example'), '.other.example').href, 'https://api.example/.other.example');
});

test('no spelling of a parent or of another server passes', () => {
  const paths = [
    '..', '/../admin', '/a/../../admin', '/%2e%2e/admin', '/.%2E/admin', '/..%2fadmin', '/a%2f..%2f..%2fadmin', '/%252e%252e/admin', '/%25%32%65%25%32%65/admin',
    '/%25252525252e%25252525252e/', '/..;/admin', '/.. /admin', '/.+./admin', '/.\t./admin', '/.%00./admin', '\\..\\admin', '/a%5c..%5c', '/%c0%ae%c0%ae/admin', '/%u002e%u002e/',
    '/．．/admin', '/‥/admin', '/a／..', '//other.example/', 'https://other.example/', '/a#b', '/a\r\nHost: other.example', '/'.padEnd(8001, 'a'), undefined, ['..'],
  ];
  for (const path of paths) assert.throws(() => urlBelow(base, path), Refusal, JSON.stringify(path));
});

test('a drawn path is refused, or stays below the base however often a server decodes it', () => {
  const parts = ['/', '/', '.', '.', '..', '%2e', '%2E', '%2f', '%25', '%5c', '2e', '2f', '%', '\\', ';', '?', '#', ' ', '\t', '@', ':', 'a', '．', '／', '%c0%ae', '%00'];
  let passed = 0;
  for (let k = 0; k < 5000; k++) {
    const [length, ...draws] = createHash('sha256').update(`${process.env.SEED ?? 1} ${k}`).digest();
    const path = draws.slice(0, 1 + length % 7).map((draw) => parts[draw % parts.length]).join('');
    let url;
    try {
      url = urlBelow(base, path);
    } catch (error) {
      assert.ok(error instanceof Refusal, `${JSON.stringify(path)}: got ${error}, want a refusal`);
      continue;
    }

    passed++;
    assert.equal(url.origin, base.origin, path);
    for (let text = url.pathname, round = 0; round < 6; round++, text = unescape(text).normalize('NFKC')) {
      assert.match(posix.normalize(text.replaceAll('\\', '/').replace(/;[^/]*/g, '')), /^\/v1(\/|$)/, JSON.stringify(path));
    }
  }
  assert.ok(passed > 1000, `got ${passed} paths that pass, want many`);
});

test('an agent sets no header that routes or pays', async () => {
  const names = ['Host', 'X-Original-URL', 'X-Rewrite-URL', 'X-Forwarded-Prefix', 'Destination', 'Paradox-Reference', 'Payment-Signature', 'Transfer-Encoding'];
  const wrong = [
    ...names.map((name) => ({ headers: { [name]: 'x' } })), { headers: { accept: 'a\r\nHost: x' } }, { headers: [['accept', 'x']] }, { headers: 7 },
    { method: 'CONNECT' }, { body: 'x' }, { url: 'https://other.example' },
  ];
  for (const args of wrong) assert.throws(() => requestFor(base, { path: '/a', ...args }), Refusal, JSON.stringify(args));

  const request = requestFor(base, { path: '/a', method: 'post', headers: { 'Content-Type': 'text/csv', 'accept': null }, body: 'a,b' });
  assert.deepEqual([request.method, [...request.headers], await request.text(), request.redirect], ['POST', [['content-type', 'text/csv']], 'a,b', 'manual']);
});
