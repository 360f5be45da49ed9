import { voids } from '@phantom-paradox/client';
import type { IntentId, Key, Slice } from '@phantom-paradox/core';

import type { Link } from './link.js';
import type { Payment } from './wire.js';

/** A sale whose confirmation has become void after its answer was released. The payment may still settle. */
export interface VoidSale {
  readonly id: IntentId;
  readonly payer: Key;
  readonly mint: Key;
  /** Base units. */
  readonly amount: bigint;
  /** The height in which it was confirmed. */
  readonly height: number;
}

// How long after the end of its confirmation a sale is watched if some node never settles its height, in seconds.
const longestWatch = 3600;

/** A VoidWatch remembers sales until their height is settled. It asks about heights, and about single sales only after a void. */
export class VoidWatch {
  private readonly heights = new Map<string, { readonly slice: Slice; readonly sales: Map<IntentId, [VoidSale, Slice]> }>();

  constructor(
    private readonly link: Link,
    private readonly report: (sale: VoidSale) => void,
  ) {}

  add({ id, intent }: Payment, { epoch, height, generation, number, time, until, digest }: Slice): void {
    const slice = { epoch, height, generation, number, time, until, digest }; // without the proof, which is large
    const name = `${height}/${generation}`;
    const group = this.heights.get(name) ?? { slice, sales: new Map() };
    group.sales.set(id, [{ id, payer: intent.from, mint: intent.mint, amount: intent.amount, height: Number(height) }, slice]);
    this.heights.set(name, group);
  }

  async check(signal: AbortSignal): Promise<void> {
    const { nodes, settings } = this.link;
    if (this.heights.size === 0) {
      return;
    }

    // A node stores a void before it counts the height as settled, so the heights are read first.
    const settled = Math.min(...(await nodes.askAll({ path: '/api/status', signal }, (a) => a.object('chain').number('height'))).map((s) => s.answer));
    for (const [name, { slice, sales }] of this.heights) {
      const answers = await nodes.askAll({ path: `/api/voids/${name}`, accept: [404], signal }, (a) => !a.has('code'));
      for (const [id, [sale, confirmed]] of answers.some((a) => a.answer) ? sales : []) {
        if (voids(await this.link.status(id, signal), confirmed)) {
          sales.delete(id);
          this.report(sale);
        }
      }
      if (settled >= slice.height || settings.clock.now() / 1000 > Number(slice.until) + longestWatch) {
        this.heights.delete(name);
      }
    }
  }
}
