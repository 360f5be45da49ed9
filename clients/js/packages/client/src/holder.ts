// Lets the wallet page find a subscription's customer in the way that `charge` does.
import type { Key } from '@phantom-paradox/core';

import type { ParadoxClient } from './api.js';
import { Inquiry } from './bidstatus.js';
import { partsOf } from './parts.js';
import type { SubscriptionLink } from './subscriptionlinks.js';
import { findApproval } from './subscriptions/customer.js';

/** Returns the wallet that has approved a link first, if any has. */
export async function findHolder(
  client: ParadoxClient, link: SubscriptionLink, signal: AbortSignal,
): Promise<Key | undefined> {
  const { settings, nodes, time } = partsOf.get(client)!;
  return (await findApproval(new Inquiry(settings, nodes, time, signal), link))?.wallet;
}
