// The host's MCP configuration has the terminal's variables that the wallet needs, and no password.
import assert from 'node:assert/strict';
import { delimiter, resolve } from 'node:path';
import { test } from 'node:test';

import { variablesToKeep } from '../dist/wallet/hostconfig.js';

test('certificate authorities get absolute paths, and other variables are left out', () => {
  const terminal = {
    NODE_EXTRA_CA_CERTS: 'ca.pem', SSL_CERT_DIR: `a${delimiter}b`, SSL_CERT_FILE: '', NODE_OPTIONS: '--inspect --use-system-ca',
    NODE_TLS_REJECT_UNAUTHORIZED: '0', API_KEY: 'secret',
  };
  assert.deepEqual(variablesToKeep(terminal), {
    NODE_EXTRA_CA_CERTS: resolve('ca.pem'), SSL_CERT_DIR: resolve('a') + delimiter + resolve('b'), NODE_OPTIONS: '--use-system-ca',
  });
});

test('a proxy is kept only if Node.js uses it, and never with a password', () => {
  const proxy = { https_proxy: 'http://proxy.example:3128', NO_PROXY: 'localhost' };
  const secret = { HTTPS_PROXY: 'http://me:secret@proxy.example' };
  assert.deepEqual(variablesToKeep({ ...proxy, ...secret }), {});

  for (const use of [{ NODE_USE_ENV_PROXY: '1' }, { NODE_OPTIONS: '--use-env-proxy' }]) {
    assert.deepEqual(variablesToKeep({ ...use, ...proxy }), { ...use, ...proxy });
    assert.throws(() => variablesToKeep({ ...use, ...secret }), /^Error: HTTPS_PROXY has a user name or a password(?!.*secret)/);
  }
});
