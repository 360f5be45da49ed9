import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

// The first line of each file is supported, and no other is.
const files = {
  'clients/js/packages/client/src/a.ts': [
    'if (typeof URL.canParse === "function") URL.canParse("");',
    'export const stop = (signal?: AbortSignal) => signal?.throwIfAborted();',
    'AbortSignal.timeout(1);',
  ],
  'clients/js/packages/x402/src/a.ts': ['Promise.withResolvers();', 'navigator.onLine;'],
  'node/api/web/a.css': ['a:has(b) { color: rgb(0 0 0); }', 'a { & b { top: 0; } }', 'a { color: light-dark(red, blue); }'],
  'node/api/web/a.js': [
    'export const own = [{ union() {} }.union(), [].toSorted(), AbortSignal.timeout(1)];',
    'AbortSignal.any([]);',
    'new Set().union(new Set());',
    'new Map().keys().toArray();',
    'const { size } = new URLSearchParams();',
    'new CompressionStream("gzip");',
    '/(?<!a)b/.test("");',
    '/a/v.test("");',
    'class A { static {} }',
    'import b from "./b.json" with { type: "json" };',
    'for await (const part of new Response().body);',
    'crypto.subtle.generateKey("Ed25519", false, []);',
  ],
};

test('the linter reports each line that an oldest runtime cannot run', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'paradox-runtimes-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const [name, lines] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), lines.join('\n'));
  }

  const { status, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, 'runtimes.mjs')], { cwd, encoding: 'utf8' });
  const want = Object.entries(files).flatMap(([name, lines]) => lines.slice(1).map((_, k) => `${name}:${k + 2}`));
  assert.deepEqual([...new Set(stderr.match(/^\S+:\d+/gm))], want);
  assert.equal(status, 1);
});
