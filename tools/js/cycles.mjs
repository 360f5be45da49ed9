// Fails if the TypeScript files that are named import each other in a circle. Imports of types count.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import typescript from 'typescript';

/** The files whose imports are all followed. @type {Set<string>} */
const done = new Set();

/**
 * Follows the relative imports of a file, and reports those that lead back into its importers.
 * @param {string} file
 * @param {string[]} importers
 */
function visit(file, importers) {
  if (importers.includes(file)) {
    console.error(`imports must point one way: ${[...importers.slice(importers.indexOf(file)), file].join(' → ')}`);
    process.exitCode = 1;
    return;
  }
  if (done.has(file)) return;

  const names = typescript.preProcessFile(readFileSync(file, 'utf8')).importedFiles.map(({ fileName }) => fileName);
  for (const name of new Set(names.filter((n) => n.startsWith('.')))) {
    visit(join(dirname(file), name.replace(/\.js$/, '.ts')), [...importers, file]);
  }
  done.add(file);
}

process.argv.slice(2).forEach((file) => visit(file, []));
