// A durable file under two rules of Windows. FlushFileBuffers needs a handle with GENERIC_WRITE, and MoveFileEx does not
// replace an open file. Node reports both as EPERM.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { writeDurably } from '../dist/files.js';

test('on Windows a record outwaits a reader, and is flushed under its name', async (t) => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'paradox-'));
  const { platform } = process;
  t.after(() => {
    Object.defineProperty(process, 'platform', { value: platform });
    fs.rmSync(directory, { recursive: true });
  });

  const denied = Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
  const opened = t.mock.method(fs, 'openSync');
  const flushed = [];
  t.mock.method(fs, 'fsync', (fd, done) => {
    const [path, flags] = opened.mock.calls.findLast((call) => call.result === fd).arguments;
    flushed.push(path.endsWith('.tmp') ? 'the draft' : path);
    done(flags === 'r' ? denied : null);
  });
  t.mock.method(fs, 'renameSync').mock.mockImplementationOnce(() => { throw denied; });
  syncBuiltinESMExports();
  Object.defineProperty(process, 'platform', { value: 'win32' });

  await writeDurably(join(directory, 'record'), 'order 1');

  assert.equal(fs.readFileSync(join(directory, 'record'), 'utf8'), 'order 1');
  assert.deepEqual(flushed, ['the draft', ...fs.readdirSync(directory).map((name) => join(directory, name))]);
});
