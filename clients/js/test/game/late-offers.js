// Loaded into the game's server, this holds back the node's list of offers until the game has accepted a longer stock file.
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

const read = (file) => readFileSync(file, 'utf8');
const isStockNew = () =>
  existsSync('stock.csv') && read('stock.csv').trim().split('\n').length > JSON.parse(read('game.json')).stock.length;

const fetchAtOnce = globalThis.fetch;
globalThis.fetch = async (url, options) => {
  while (`${url}`.includes('/asks?') && isStockNew()) await setTimeout(50);
  return fetchAtOnce(url, options);
};
