// Runs the table of sales.js. `make x402` runs all of it on four members, for every pair. With QUICK set, one member serves one pair for each
// transport, and the slow rows are left out. PAIRS selects pairs by a pattern.
import { describeMarket } from './market.js';

const { QUICK, PAIRS = '' } = process.env;

// A JavaScript payer signs in its scheme, and with a store of references in its fetch. The table of scenarios.js has the former.
const env = { REFERENCES: 'also' };
const quick = [['express', 'fetch'], ['tools', 'fetch']];
const all = [
  ...quick, ['hono', 'axios'], ['next', 'fetch'], ['fastapi', 'fetch'], ['Python tools', 'fetch'],
  ['express', 'httpx'], ['tools', 'httpx'], ['fastapi', 'httpx'], ['Python tools', 'httpx'],
];
const pairs = (QUICK ? quick : all).filter(([seller, payer]) => `${payer} pays ${seller}`.match(PAIRS)).map(([seller, payer]) => ({ seller, payer, env }));

describeMarket(pairs, { members: QUICK ? 1 : 4, isWanted: ({ slow }) => !(QUICK && slow) });
