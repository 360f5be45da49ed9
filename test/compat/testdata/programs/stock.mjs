// Prints the lines that the game reads from a stock file. Its argument is a job of programs_test.go.
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

const { parseStock } = await import(pathToFileURL('examples/game/stockfile.js').href);
const lines = parseStock(readFileSync(JSON.parse(process.argv[2]).store), { symbol: 'TUSD', decimals: 6 });
for (const { name, count, price } of lines) console.log(name, count, String(price));
