// What a page downloads: each entry bundled and compressed, held against its budget. React is not counted: the page has it.
import { gzipSync } from 'node:zlib';

import { build } from 'esbuild';

// Bytes after gzip. A budget is raised with a reason in the commit, not by habit.
const budgets = [
  ['core: verify a receipt', "export { parseNetworkFile, parseReceipt, verifyReceipt } from '@phantom-paradox/core'", 29_000],
  ['core', "export * from '@phantom-paradox/core'", 46_200],
  ['core/ledger', "export * from '@phantom-paradox/core/ledger'", 16_000],
  ['core/proof', "export * from '@phantom-paradox/core/proof'", 37_300],
  ['client', "export * from '@phantom-paradox/client'", 125_400],
  ['react', "export * from '@phantom-paradox/react'", 2_400],
  ['gossip', "export * from '@phantom-paradox/gossip'", 150_000], // nearly all of it is libp2p
  ['what a page does not use', "import '@phantom-paradox/core'; import '@phantom-paradox/client'; import '@phantom-paradox/react'; import '@phantom-paradox/gossip'", 100],
];

let failed = false;
for (const [name, contents, budget] of budgets) {
  const external = name === 'react' ? ['react', '@phantom-paradox/client', '@phantom-paradox/core'] : ['react'];
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: new URL('../test', import.meta.url).pathname }, bundle: true, minify: true, format: 'esm', target: 'es2022', external, write: false, logLevel: 'error',
  });
  const size = gzipSync(outputFiles[0].contents, { level: 9 }).length;
  const over = size > budget;
  failed ||= over;
  console.log(`${over ? 'OVER' : 'ok  '} ${name}: ${size} bytes of ${budget}`);
}
process.exit(failed ? 1 : 0);
