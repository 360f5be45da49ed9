// Fails if a package or a page uses what one of its oldest runtimes lacks. clients/js/README.md names those.
// Run it in the repository's root, after the packages are built. It cannot see the members of a value without a type.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

import ts from 'typescript';

import { usesInScript, usesInStyles } from './features.mjs';

/** @import { CompatStatement, BrowserName } from '@mdn/browser-compat-data' */
/** @typedef {{ files: string[], oldest: Partial<Record<BrowserName, string>>, mobile?: boolean }} Group */

const data = createRequire(import.meta.url)('@mdn/browser-compat-data');

const browsers = { safari: '16', safari_ios: '16', chrome: '110', firefox: '121' };
const nodejs = '26.0.0';

/** @param {string[]} globs */
const find = (...globs) => ts.sys.readDirectory('.', ['.ts', '.js', '.css'], ['**/*.d.ts'], globs);

/** @param {string[]} names */
const packages = (...names) => find(...names.map((name) => `clients/js/packages/${name}/src`));

/** @type {Group[]} */
const groups = [
  { files: packages('core', 'client', 'react'), oldest: { ...browsers, nodejs }, mobile: true },
  { files: packages('gossip'), oldest: { safari: '17.4', safari_ios: '17.4', chrome: '119', firefox: '124', nodejs } },
  { files: packages('x402'), oldest: { nodejs } },
  { files: find('node/api/web', 'node/api/pages', 'clients/js/examples/game/page', 'clients/js/examples/dapp'), oldest: browsers },
];

// MDN has no data on React Native, whose fetch is the package whatwg-fetch, and whose signals are abort-controller's.
const lackingInReactNative = /^api\.(AbortSignal\.(throwIfAborted|\w+_static)|structuredClone|DOMException|\w+Stream)$/;

/** The features that a file uses only if its caller has them. */
const optional = new Map([
  ['clients/js/packages/core/src/signer.ts', /\.ed25519$/],
  ['clients/js/packages/core/src/platform.ts', /\.ed25519$/],
  ['node/api/web/paradox.js', /\.ed25519$/], // It bundles platform.ts.
  ['clients/js/packages/client/src/webstore.ts', /^api\.Storage\./],
]);

/**
 * Returns the runtimes of a group that lack a feature.
 * @param {Group} group
 * @param {string} feature
 */
function lacking({ oldest, mobile }, feature) {
  /** @type {CompatStatement | undefined} */
  const compat = feature.split('.').reduce((parent, name) => parent?.[name], data)?.__compat;

  const tooOld = Object.entries(oldest).filter(([runtime, version]) => {
    const statements = [compat?.support[/** @type {BrowserName} */ (runtime)] ?? []].flat();
    return statements.length > 0 && !statements.some(({ version_added: added, flags, prefix, alternative_name: otherName }) =>
      added && !flags && !prefix && !otherName && added.replace('≤', '').localeCompare(version, 'en', { numeric: true }) <= 0);
  });
  return [...tooOld.map((entry) => entry.join(' ')), ...(mobile && lackingInReactNative.test(feature) ? ['React Native'] : [])];
}

const program = ts.createProgram(groups.flatMap(({ files }) => files), {
  allowJs: true, strict: true, target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.Preserve, types: [],
});

for (const group of groups) {
  for (const file of group.files) {
    const text = readFileSync(file, 'utf8');
    const source = program.getSourceFile(file);

    for (const { feature, offset } of source ? usesInScript(program.getTypeChecker(), source) : usesInStyles(text)) {
      const runtimes = lacking(group, feature);
      if (runtimes.length > 0 && !optional.get(file)?.test(feature)) {
        console.error(`${file}:${text.slice(0, offset).split('\n').length}: ${feature} is missing in ${runtimes.join(', ')}`);
        process.exitCode = 1;
      }
    }
  }
}
