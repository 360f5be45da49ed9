// Prints what the JavaScript packages in a directory offer to programs, one fact per line: each export, its members, and the numbers of
// arguments that a function accepts. `make compat` compares the facts of a release with those of the checkout.
//   node tools/js/exports.mjs clients/js/packages
import { readFileSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import ts from 'typescript';

const root = resolve(process.argv[2]);

/** @type {Record<string, [string]>} The source file of each entry point, by the name under which it is imported. */
const entries = {};
for (const directory of readdirSync(root)) {
  const { name, exports } = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
  for (const [subpath, target] of Object.entries(exports)) {
    if (target.default) entries[name + subpath.slice(1)] = [join(root, directory, target.default.replace(/dist(.*)\.js$/, 'src$1.ts'))];
  }
}

const program = ts.createProgram(Object.values(entries).flat(), {
  module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2022, strict: true, paths: entries, types: [],
});
const checker = program.getTypeChecker();

/** How many levels of members, arguments and results are listed. The third has the fields of what a client's methods take and return. */
const levels = 3;

/** @param {{ declarations?: ts.Declaration[], declaration?: ts.Declaration }} of */
const isOurs = (of) => (of.declarations?.[0] ?? of.declaration)?.getSourceFile().fileName.startsWith(root) ?? false;

/**
 * Prints the facts of a type.
 * @param {string} name
 * @param {ts.Type} type
 * @param {number} depth
 * @param {boolean} given reports whether programs hand such a value in, so that what is optional must stay so
 */
function describe (name, type, depth, given) {
  console.log(name);
  if (depth === 0) return;

  for (const variant of type.isUnion() ? type.types : [type]) {
    if (variant.isStringLiteral() || variant.isNumberLiteral()) console.log(`${name} can be ${variant.value}`);

    for (const member of variant.getProperties().filter(isOurs)) {
      const hidden = ts.getCombinedModifierFlags(member.declarations?.[0] ?? ts.factory.createIdentifier('')) & ts.ModifierFlags.Private;
      if (hidden || /^(#|__@)/.test(member.name)) continue;
      if (given && member.flags & ts.SymbolFlags.Optional) console.log(`${name}.${member.name} is optional`);
      describe(`${name}.${member.name}`, checker.getTypeOfSymbol(member), depth - 1, given);
    }

    for (const call of [...variant.getCallSignatures(), ...variant.getConstructSignatures()].filter(isOurs)) {
      const required = call.getDeclaration().parameters.filter((p) => !checker.isOptionalParameter(p)).length;
      for (let n = required; n <= call.parameters.length; n++) console.log(`${name} takes ${n} arguments`);
      call.parameters.forEach((p, n) => describe(`${name}(argument ${n + 1})`, checker.getTypeOfSymbol(p), depth - 1, !given));
      describe(`${name}()`, checker.getAwaitedType(call.getReturnType()) ?? call.getReturnType(), depth - 1, given);
    }
  }
}

for (const [name, [file]] of Object.entries(entries)) {
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (!module) throw new Error(`${name} has no source at ${file}`);

  for (const exported of checker.getExportsOfModule(module)) {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (symbol.flags & ts.SymbolFlags.Value) describe(`${name} ${exported.name}`, checker.getTypeOfSymbol(symbol), levels, false);
    if (symbol.flags & ts.SymbolFlags.Type) describe(`${name} type ${exported.name}`, checker.getDeclaredTypeOfSymbol(symbol), levels, false);
  }
}
