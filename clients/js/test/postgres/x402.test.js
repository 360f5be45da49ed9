// The table of x402/sales.js, with the seller's records, the payer's outbox and its purchases in PostgreSQL.
import { describeMarket } from '../x402/market.js';
import { pooler } from './pool.js';

const env = { STORE: pooler };

// The other rows show nothing of a store.
const isWanted = ({ name, onFiles }) => !onFiles && /reference|lost|crashes|ceiling|price 2500/.test(name);

describeMarket([{ seller: 'hono', payer: 'fetch', env }, { seller: 'tools', payer: 'fetch', env }], { members: 1, isWanted });
