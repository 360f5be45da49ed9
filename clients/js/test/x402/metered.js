// Runs the table of sales.js. `make x402` runs all of it on four members, for every pair. With QUICK set, one member serves one pair for each
// transport, and the slow rows are left out. PAIRS selects pairs by a pattern.
import { describeMarket } from './market.js';
import { oldestPython } from './stage.js';

const { QUICK, PAIRS = '' } = process.env;

// A JavaScript payer signs in its scheme, and with a store of references in its fetch. The table of scenarios.js has the former.
const env = { REFERENCES: 'also' };
const quick = [['express', 'fetch'], ['tools', 'fetch']];

// A third field chooses other versions of the SDKs than the newest. With version 1 on either side, the two speak the revision of 2025.
const versions = {
  'version 1': { MCP_SERVER: '1', MCP_CLIENT: '1' },
  'a server of version 1': { MCP_SERVER: '1' },
  'a client of version 1': { MCP_CLIENT: '1' },
  'the oldest versions': { MCP_SERVER: 'oldest', MCP_CLIENT: 'oldest', ...oldestPython },
};
const all = [
  ...quick, ['hono', 'axios'], ['next', 'fetch'], ['fastapi', 'fetch'], ['Python tools', 'fetch'],
  ['express', 'httpx'], ['tools', 'httpx'], ['fastapi', 'httpx'], ['Python tools', 'httpx'],
  ...Object.keys(versions).map((version) => ['tools', 'fetch', version]),
  ['Python tools', 'httpx', 'the oldest versions'], ['fastapi', 'httpx', 'the oldest versions'],
];
const pairs = (QUICK ? quick : all)
  .map(([seller, payer, version]) => ({ seller, payer, name: `${payer} pays ${seller}${version ? ` with ${version}` : ''}`, env: { ...env, ...versions[version] } }))
  .filter(({ name }) => name.match(PAIRS));

describeMarket(pairs, { members: QUICK ? 1 : 4, isWanted: ({ slow }) => !(QUICK && slow) });
