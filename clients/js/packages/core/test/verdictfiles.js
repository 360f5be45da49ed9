// The files of docs/spec/vectors/verdicts.json, each with its verdict. docs/spec/receipt.md explains the format.
import { readFileSync } from 'node:fs';

/** @typedef {{ name: string, network: string, now: number, file: Buffer, valid: boolean }} Case */

/** @type {{ samples: Record<string, any>, values: unknown[], variants: any[] }} */
const { samples, values, variants } =
  JSON.parse(readFileSync(new URL('../../../../../docs/spec/vectors/verdicts.json', import.meta.url), 'utf8'));

/** The samples with one change of their text. @type {Case[]} */
export const textCases = variants.map(({ name, sample, valid, wide, later = 0, fill = '', times = 0, ...edit }) => {
  const { network, now, text } = samples[sample];
  const filled = (part = '') => part.replaceAll('@', fill.repeat(times));
  const body = Buffer.from(text.replace(edit.replace ?? '', () => filled(edit.with)) + (edit.after ?? ''), wide ? 'utf16le' : 'latin1');
  const file = Buffer.concat([Buffer.from(filled(edit.before), 'latin1'), wide === 'be' ? body.swap16() : body]);
  return { name, network: JSON.stringify(network), now: now + later, file, valid };
});

/** The samples with one change of a field. @type {Case[]} */
export const fieldCases = Object.entries(samples).flatMap(([sample, { network, now, text, fields = {} }]) =>
  Object.entries(fields).flatMap(([path, verdicts]) => [...verdicts].map((verdict, edit) => {
    const root = JSON.parse(text);
    const names = path.split('.');
    const name = /** @type {string} */ (names.pop());
    const object = names.reduce((value, step) => value[step], root);

    if (edit === 1) object[name.toUpperCase()] = object[name];
    object[name] = values[edit - 2];

    const file = Buffer.from(JSON.stringify(root));
    return { name: `${sample}: edit ${edit} of ${path}`, network: JSON.stringify(network), now, file, valid: verdict === 't' };
  })));
