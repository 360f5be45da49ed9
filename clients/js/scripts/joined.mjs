// Builds the package at the top of the repository into dist/npm. npm installs only that package from a git URL, so it holds the others,
// which import each other through its name. npm runs this script in its own clone.
import { deepStrictEqual } from 'node:assert';
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const workspace = fileURLToPath(new URL('..', import.meta.url));
const top = join(workspace, '..', '..');
const out = join(top, 'dist', 'npm');
const parts = ['core', 'client', 'react'];

/** @param {string} directory */
const manifest = (directory) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));

const joined = manifest(top);
const needed = parts.flatMap((part) => Object.entries(manifest(join(workspace, 'packages', part)).dependencies));
deepStrictEqual(joined.dependencies, Object.fromEntries(needed.filter(([name]) => !name.startsWith('@phantom-paradox/'))));

execSync('npm ci --include=dev --ignore-scripts --global=false --no-fund --no-audit', { cwd: workspace, stdio: 'inherit' });
execSync('npm run build', { cwd: workspace, stdio: 'inherit' });

rmSync(out, { recursive: true, force: true });
for (const part of parts) {
  const built = join(workspace, 'packages', part, 'dist');
  for (const file of readdirSync(built, { recursive: true, encoding: 'utf8' }).filter((name) => /\.(js|d\.ts)$/.test(name))) {
    const text = readFileSync(join(built, file), 'utf8')
      .replace(/(?<=(?:from |import\()['"])@phantom-paradox\//g, `${joined.name}/`)
      .replace(/^\/\/# sourceMappingURL=.*$/m, '');
    mkdirSync(dirname(join(out, part, file)), { recursive: true });
    writeFileSync(join(out, part, file), text);
  }
}
