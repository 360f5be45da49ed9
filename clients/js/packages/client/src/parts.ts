// Lets the package's other entry points work with the parts of a client, which its type does not show.
import type { ParadoxClient } from './api.js';
import type { PayerParts } from './payable.js';

/** The parts of each client. */
export const partsOf: WeakMap<ParadoxClient, PayerParts> = /* @__PURE__ */ new WeakMap();
