// Packs the packages into dist/js of the repository, and nothing else stays there.
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const out = fileURLToPath(new URL('../../../dist/js', import.meta.url));
rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });
const pack = ['pack', '--loglevel', 'warn', '--workspaces', '--pack-destination', out];
execFileSync('npm', pack, { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] });
console.log(`the packages are in ${out}`);
