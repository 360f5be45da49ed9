// The packages as others get them: packed, installed into an empty project, and imported.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

test('packed packages install and import', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'paradox-pack-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const npm = (cwd, ...args) => execFileSync('npm', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

  const packed = JSON.parse(npm(root, 'pack', '--json', '--workspaces', '--pack-destination', directory));
  const list = Array.isArray(packed) ? packed : Object.values(packed);
  assert.deepEqual(list.map((p) => p.name).sort(), ['@phantom-paradox/client', '@phantom-paradox/core', '@phantom-paradox/gossip', '@phantom-paradox/react', '@phantom-paradox/x402']);
  for (const p of list) {
    const names = p.files.map((f) => f.path);
    for (const wanted of ['LICENSE', 'README.md', 'package.json', 'dist/index.js', 'dist/index.d.ts']) assert.ok(names.includes(wanted), `${p.name} lacks ${wanted}`);
    const foreign = names.filter((n) => !/^(dist|src)\/|^(LICENSE|README\.md|package\.json)$/.test(n));
    assert.deepEqual(foreign, [], p.name);
  }

  writeFileSync(join(directory, 'package.json'), JSON.stringify({ name: 'empty', private: true, type: 'module' }));
  npm(directory, 'install', '--no-audit', '--no-fund', '--prefer-offline', 'react@19.3.1', ...list.map((p) => `./${p.filename}`));
  const core = JSON.parse(readFileSync(join(directory, 'node_modules/@phantom-paradox/core/package.json'), 'utf8'));
  assert.deepEqual(Object.keys(core.dependencies), ['@noble/curves', '@noble/hashes', '@scure/base']);
  for (const p of list) {
    const { dependencies } = JSON.parse(readFileSync(join(directory, 'node_modules', p.name, 'package.json'), 'utf8'));
    assert.ok(Object.values(dependencies).every((v) => /^\d+\.\d+\.\d+$/.test(v)), `dependencies of ${p.name} are pinned`);
    assert.equal(p.name.endsWith('/gossip') || !Object.keys(dependencies).some((d) => /libp2p|gossip/.test(d)), true, `${p.name} does without libp2p`);
  }

  const readme = readFileSync(join(directory, 'node_modules/@phantom-paradox/client/README.md'), 'utf8');
  assert.deepEqual(readme.match(/\]\((?!https:|#)[^)]*\)/g), null, 'want no link that needs the checkout');
  assert.match(readme, /\(https:\/\/github.com\/phantom-paradox\/paradox\/blob\/main\/docs\/build\/first-payment.md\)/);

  const script = `
    import { createKeypairSigner, verifySignature } from '@phantom-paradox/core';
    import { stateDigest } from '@phantom-paradox/core/ledger';
    import { verifyProof } from '@phantom-paradox/core/proof';
    import { createParadoxClient } from '@phantom-paradox/client';
    import { createFileStore } from '@phantom-paradox/client/node';
    import { connectGossip } from '@phantom-paradox/gossip';
    import { connectGossip as connectFromNode } from '@phantom-paradox/gossip/node';
    import { useWallet } from '@phantom-paradox/react';
    import { createSeller } from '@phantom-paradox/x402';
    const signer = createKeypairSigner(new Uint8Array(32).fill(1));
    const message = new TextEncoder().encode('text');
    const good = verifySignature(signer.address, message, await signer.sign({ message, text: 'text' }));
    console.log([good, typeof stateDigest, typeof verifyProof, typeof createParadoxClient, typeof createFileStore, typeof connectGossip, typeof connectFromNode, typeof useWallet, typeof createSeller].join(' '));`;
  const said = execFileSync(process.execPath, ['--input-type=module', '--eval', script], { cwd: directory, encoding: 'utf8' });
  assert.equal(said.trim(), 'true function function function function function function function function');
});
