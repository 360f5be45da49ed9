// The rate that the nodes report, at which a payer signs if it is below that of its file (docs/spec/wishes.md).
import { feeAt, ratesOf, totalOf, withFee } from '@phantom-paradox/core';
import type { Intent, Network } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import type { Answer } from './json.js';

// How long a reported rate is used without asking again, and for how long a refusal ends its use; in milliseconds.
const rateHolds = 600_000;

/** Returns a payment or a buy with the fee of a rate. */
export const atRate = (intent: Intent, bps: bigint | undefined): Intent =>
  (bps !== undefined && (intent.kind === 'pay' || intent.kind === 'buy') ? withFee(intent, feeAt(bps, totalOf(intent))) : intent);

/** Returns a network that also allows a rate to be signed. */
export const allowing = (network: Network, bps: bigint | undefined): Network =>
  (bps === undefined ? network : { ...network, rates: [...ratesOf(network), { bps }] });

/** ReportedRates keeps the rate of each node's latest answer to /api/network, which the client requests anyway. */
export class ReportedRates {
  private readonly byNode = new Map<string, number>();
  private heardAt: number | undefined;
  private refusedAt = -Infinity;

  constructor(private readonly settings: Settings) {}

  hear(a: Answer): void {
    const bps = a.raw('fee_bps');
    this.byNode.set(a.node, Number.isSafeInteger(bps) && Number(bps) >= 0 ? Number(bps) : Infinity);
    this.heardAt ??= this.settings.clock.now();
  }

  /** Runs a survey of the nodes if the rates are old. Its failure leaves them as they are. */
  async refresh(survey: () => Promise<unknown>): Promise<void> {
    if (this.settings.network.feeBps > 0n && this.heardAt !== undefined && !this.isRecent(this.heardAt)) {
      this.heardAt = this.settings.clock.now();
      await survey().catch(() => undefined);
    }
  }

  /** Makes the next payments use the file's rate, so that a false rate does not cost each of them a second signature. */
  distrust(): void {
    this.refusedAt = this.settings.clock.now();
  }

  /**
   * Returns the rate that most of the nodes that have answered report, if it is below the file's. Of several nodes, two must report it:
   * one alone could call a payment pending that all others refuse.
   */
  lower(nodes: readonly string[]): bigint | undefined {
    const reported = nodes.flatMap((node) => this.byNode.get(node) ?? []);
    const needed = Math.max(Math.floor(reported.length / 2) + 1, Math.min(nodes.length, 2));
    const agreed = reported.find((bps) => reported.filter((other) => other === bps).length >= needed) ?? Infinity;
    return agreed < this.settings.network.feeBps && !this.isRecent(this.refusedAt) ? BigInt(agreed) : undefined;
  }

  private isRecent(time: number): boolean {
    return Math.abs(this.settings.clock.now() - time) < rateHolds;
  }
}
