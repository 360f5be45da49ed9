// Stops the first payment of an outbox for a key that has paid without it (docs/spec/new-outbox.md).
import { PARADOX_ERROR__CLIENT__EARLIER_PAYMENTS, ParadoxError, signingKey } from '@phantom-paradox/core';
import type { IntentId, Key } from '@phantom-paradox/core';

import { behindError } from './behind.js';
import { wrong } from './config.js';
import type { Settings } from './config.js';
import { searchHistories } from './histories.js';
import type { Answer } from './json.js';
import { shortHash } from './marks.js';
import type { Marks } from './marks.js';
import type { Nodes } from './nodes.js';
import { historyPages } from './pages.js';
import { attemptsOf } from './records.js';
import { fetchStatus } from './status.js';

// How many payments are read before the search gives up, and how many pages. A page can be empty, since it covers a limited
// number of the vault's events.
const maxRows = 1000;
const maxPages = 10_000;

/** Why a key may have paid without the outbox. */
interface Finding {
  readonly reason: 'paid' | 'open' | 'deleted' | 'too_many';
  readonly id?: IntentId;
  /** The height up to which `after` would accept it. */
  readonly height: number;
}

const causes: Record<Finding['reason'], (id?: string) => string> = {
  paid: (id) => `has made the payment ${id}`,
  open: (id) => `has signed the unsettled payment ${id}`,
  deleted: () => 'may have paid in heights that the node has deleted',
  too_many: () => `may have paid before the wallet's last ${maxRows} payments`,
};

/** An EarlierPayments is the search for one key. */
export class EarlierPayments {
  private readonly network: string;

  constructor(
    private readonly settings: Settings,
    private readonly nodes: Nodes,
    private readonly marks: Marks,
    private readonly wallet: Key,
    private readonly signer: Key,
  ) {
    this.network = shortHash(settings.network.hash);
  }

  /** Marks the key, unless it may have made a payment that the outbox lacks. Then it throws, and stores nothing. */
  async check(signal?: AbortSignal): Promise<void> {
    const { settings, nodes, marks, wallet, signer } = this;
    let proven: Error | undefined;
    const searchAt = async (node: string | undefined, ends: AbortSignal): Promise<boolean> => {
      const found = await this.search(node ?? '', ends);
      if (found === undefined) {
        return false;
      }

      // A row without the key's signature is only this node's doubt, which two other nodes outweigh.
      if (found.id === undefined || !(await this.isSignedByKey(found.id, ends))) {
        throw this.errorOf(found);
      }
      proven ??= this.errorOf(found);
      return true;
    };
    const failure = await searchHistories({ settings, nodes, began: settings.clock.now() }, searchAt, signal)
      .then(() => proven, (error: Error) => error);

    if (failure === undefined) {
      await marks.mark(wallet, signer);
    } else if (signal?.aborted || !(await marks.knows(wallet, signer))) { // Another worker marks the key before it pays.
      throw failure;
    }
  }

  /** Reads the wallet's outgoing payments at one node, the newest first. */
  private async search(only: string, signal: AbortSignal): Promise<Finding | undefined> {
    const { nodes, wallet } = this;
    const height = await nodes.ask({ path: '/api/status', only, signal }, (a) => a.number('height'));
    const { after } = this.marks;
    const accepted = after?.network === this.network ? after.height : 0;
    if (accepted > height) {
      throw wrong('after', `its height ${accepted} is above the node's last one, ${height}; pass the text that error 2017 has named`);
    }

    const query = new URLSearchParams({ kind: 'pay', direction: 'out' });
    let behind: Error | undefined;
    let firstKept = 0;
    let rows = 0;
    let hasEnded = false;
    for await (const page of historyPages(nodes, wallet, query, signal, { only, most: maxPages })) {
      behind ??= page.isBehind ? behindError(page.node) : undefined;
      firstKept = Math.max(firstKept, page.has('first') ? page.number('first') : 0);

      const settled = page.objects('history');
      const isAccepted = (row: Answer): boolean => heightOf(row) <= accepted;
      const counted = [...page.objects('unsettled'), ...settled]
        .filter((row) => !isAccepted(row) && row.raw('leg') !== 'share');
      for (const row of counted.slice(0, maxRows - rows)) {
        if (await this.isMissing(row)) {
          const last = row.raw('state') === 'settled' && row.has('height') ? Math.max(height, heightOf(row)) : height;
          return { reason: heightOf(row) > last ? 'open' : 'paid', id: row.id('id'), height: last };
        }
      }

      rows += counted.length;
      hasEnded = page.textOr('next', '') === '' || settled.some(isAccepted);
      if (hasEnded || rows > maxRows) {
        break;
      }
    }

    if (behind !== undefined) {
      throw behind;
    }
    if (!hasEnded || rows > maxRows) {
      return { reason: 'too_many', height };
    }
    return firstKept > accepted + 1 ? { reason: 'deleted', height } : undefined;
  }

  /** Reports whether a row is a payment of the key that the outbox lacks. */
  private async isMissing(row: Answer): Promise<boolean> {
    const { store, shared } = this.settings;
    if (row.textOr('signer', this.wallet) !== this.signer || row.raw('state') === 'dropped') {
      return false;
    }

    const id = row.id('id');
    const isStored = await shared?.hasSigned(id) ?? (await store.active([id])).flatMap(attemptsOf).some((attempt) => attempt.id === id);
    return !isStored;
  }

  private async isSignedByKey(id: IntentId, signal: AbortSignal): Promise<boolean> {
    const { intent } = await fetchStatus(this.settings, this.nodes, id, signal).catch(() => ({ intent: undefined }));
    return intent?.kind === 'pay' && intent.from === this.wallet && signingKey(intent) === this.signer;
  }

  private errorOf({ reason, id, height }: Finding): Error {
    const after = reason === 'open' ? undefined : `${height}@${this.network}`;
    const remedy = after === undefined
      ? 'repeat this call once that payment has settled or is cancelled'
      : `compare your open jobs with the wallet's history, and then give this store the option after: '${after}'`;
    const { wallet, signer, marks: { place: outbox } } = this;
    const context = { wallet, signer, outbox, reason, ...(id && { id }), ...(after && { after }), detail: causes[reason](id), remedy };
    return new ParadoxError(PARADOX_ERROR__CLIENT__EARLIER_PAYMENTS, context);
  }
}

/** Returns the height of a row, and Infinity while it has none. */
const heightOf = (row: Answer): number => (row.has('height') && row.raw('state') !== 'pending' ? row.number('height') : Infinity);
