// The parts of a client that @phantom-paradox/x402 is built from. That package pins this one's version; other programs must not import them.
export { Inquiry } from './bidstatus.js';
export { settle, wrong as configError } from './config.js';
export type { Settings } from './config.js';
export { readConfirmed } from './confirmed.js';
export { writeDurably } from './files.js';
export { exchangeNatively } from './http.js';
export type { Answer } from './json.js';
export { Nodes } from './nodes.js';
export { Nonces, margin } from './nonces.js';
export { Offers } from './offers.js';
export { Search } from './proofs.js';
export { readOne as readResult, sendPatiently, sendingError } from './sender.js';
export { outlastLag, readSession } from './sessions.js';
export type { Session } from './sessions.js';
export { fetchStatus } from './status.js';
export { NetworkTime } from './time.js';
export { Keeper } from './upkeep.js';
export { Wishes } from './wishes.js';
