// Follows a page of docs/build as its reader would. What it starts and writes ends with the test file.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';

import { binary, deadline, launch } from './network.js';

export const bounded = { timeout: 3 * deadline };
const source = fileURLToPath(new URL('../../../', import.meta.url));
export const pages = join(source, 'docs/build');
export const directory = mkdtempSync(join(tmpdir(), 'paradox-pages-'));
// The reader's shell is not inside a test, where node --test would run nothing.
const outside = { ...process.env };
delete outside.NODE_TEST_CONTEXT;
const env = { ...outside, PARADOX_SOURCE: source, PATH: [dirname(binary), join(source, 'clients/python/.venv/bin'), outside.PATH].join(delimiter) };
export const running = [];
after(async () => {
  for (const { stop } of running) await stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}, bounded);

/** The fenced blocks of a page, each with the comment right before it. */
export const blocksOf = (page) =>
  [...readFileSync(join(pages, page), 'utf8').matchAll(/(?:<!-- (.*) -->\n)?```(\w+)\n([^]*?)```/g)].map(([, mark = '', language, text]) => ({ mark, language, text }));

/** Follows a page: writes its files, starts what runs until it is stopped, and gives what the other commands print. */
export async function follow (page, cwd = directory, flags = '') {
  let typed = 'set -eu\n';
  for (const { mark, language, text } of blocksOf(page)) {
    if (mark.startsWith('file: ')) {
      writeFileSync(join(cwd, mark.replace('file: ', '')), text);
    } else if (mark.startsWith('runs until stopped; says: ')) {
      running.push(await launch(text.replace('testnet up', `$& ${flags}`), mark.split('says: ')[1], { shell: true, cwd, env }));
    } else if (language === 'sh') {
      typed += text;
    }
  }
  const said = await new Promise((resolve) => {
    const shell = spawn('sh', ['-c', typed], { cwd, env, detached: true });
    // A program that hangs would keep its port and this test file alive, and hide what the page has printed.
    const timer = setTimeout(() => process.kill(-shell.pid, 'SIGKILL'), bounded.timeout - deadline / 2);
    shell.once('close', () => clearTimeout(timer));
    let out = '';
    const hear = (text) => { out += text; };
    shell.stdout.setEncoding('utf8').on('data', hear);
    shell.stderr.setEncoding('utf8').on('data', hear);
    shell.once('close', (code) => resolve(`${out}(ended with ${code})`));
  });
  const logs = running.map(({ output }) => `a program in another terminal has printed:\n${output()}`);
  assert.match(said, /\(ended with 0\)$/, [said, ...logs].join('\n\n'));
  return said;
}
