import type { Answer } from '@phantom-paradox/client/internal';
import type { IntentId, Key } from '@phantom-paradox/core';

import { provenBy } from './link.js';
import type { Link, Proven } from './link.js';
import type { Payment } from './wire.js';

/** A sale whose confirmation or receipt has become void after its answer was released. The payment may still settle. */
export interface VoidSale {
  readonly id: IntentId;
  readonly payer: Key;
  readonly mint: Key;
  /** What the payee has received, in base units, without any shares. */
  readonly amount: bigint;
  /** The height that had taken it. */
  readonly height: number;
}

/** A node's last settled height, the vault's generation, and the latest void. */
interface View {
  readonly settled: number;
  readonly generation: number;
  readonly voided: { readonly height: number; readonly generation: number } | undefined;
}

// How long a sale is watched after one node has settled its height, if another never does; in milliseconds.
const longestWatch = 3_600_000;

/** A VoidWatch remembers sales until their height is settled. It asks about single sales only after a void or a new generation. */
export class VoidWatch {
  private readonly sales = new Map<IntentId, { readonly sale: VoidSale; readonly generation: number; end?: number }>();

  constructor(
    private readonly link: Link,
    private readonly report: (sale: VoidSale) => void,
  ) {}

  add({ id, intent }: Payment, { height, generation }: Proven): void {
    const sale = { id, payer: intent.from, mint: intent.mint, amount: intent.amount, height: Number(height) };
    this.sales.set(id, this.sales.get(id) ?? { sale, generation });
  }

  async check(signal: AbortSignal): Promise<void> {
    if (this.sales.size === 0) {
      return;
    }
    const answers = await this.link.nodes.askAll({ path: '/api/status', signal }, readView);
    const views = answers.map(({ answer }) => answer);

    const now = this.link.settings.clock.now();
    for (const [id, watched] of this.sales) {
      const { sale, generation } = watched;
      if (views.some((v) => v.generation > generation || (v.voided?.generation === generation && v.voided.height >= sale.height))) {
        const status = await this.link.status(id, signal);
        const proven = provenBy(status);
        if (proven?.height !== BigInt(sale.height) || proven.generation !== generation) {
          this.sales.delete(id);
          this.report(sale);
        } else if (!('accepted' in status)) {
          continue; // a node can show a void confirmation until its time is over
        }
      }

      const settled = views.filter((v) => v.settled >= sale.height).length;
      if (settled >= this.link.nodes.order().length || (settled > 0 && now > (watched.end ??= now + longestWatch))) {
        this.sales.delete(id);
      }
    }
  }
}

/** Reads a node's status. A node stores a void before it counts the height as settled. */
function readView(a: Answer): View {
  const voided = a.has('voided') ? a.object('voided') : undefined;
  return {
    settled: a.object('chain').number('height'),
    generation: a.has('window') ? a.object('window').number('generation') : 0,
    voided: voided && { height: voided.number('height'), generation: voided.number('generation') },
  };
}
