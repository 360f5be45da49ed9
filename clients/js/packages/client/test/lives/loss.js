// An outbox that a life can lose, and the operator who then does what the error says.
import { createMemoryStore } from '@phantom-paradox/client';

import { markName, openMarks, parseAfter } from '../../dist/marks.js';

/** A Volume has records and marks as a file store does, but in memory, since a disk does not follow virtual time. */
export class Volume {
  #records = createMemoryStore();
  #marks = new Set();

  /** @param {string | undefined} after */
  open (after) {
    const marks = (network) => ({
      place: 'the volume',
      after: parseAfter(after),
      knows: async (wallet, signer) => this.#marks.has(markName(network, wallet, signer)),
      mark: async (wallet, signer) => { this.#marks.add(markName(network, wallet, signer)); },
    });
    return { ...this.#records, [openMarks]: marks };
  }
}

/** Follows error 2017. The operator takes the jobs that the history shows as paid off the queue, and only then passes `after`. */
export async function reconcile (life, { after, reason }) {
  if (reason === 'open') return;

  await life.pass(0);
  for (const job of life.jobs) await job.retireIfPaid?.();
  life.after = after;
  await life.restart(life.release);
}
