// The rates of the fee that a seller accepts. It pays no fee, so a false rate costs it no more than a false balance does.
import { fittingRates, ratesAfter, ratesOf } from '@phantom-paradox/core';
import type { Network, PayIntent } from '@phantom-paradox/core';
import type { Answer } from '@phantom-paradox/client/internal';

import type { Link } from './link.js';
import { PaymentError } from './wire.js';

// How long the rates are believed, in milliseconds. It is shorter than any notice, so no rate ends unseen.
const ratesHold = 60_000;
// The least time between two requests, in milliseconds, because anyone can send a payment with an unknown rate.
const requestPause = 2_000;

/** AcceptedRates follows the network's rates and their ends, as a node reports them. */
export class AcceptedRates {
  private network: Network;
  private askedAt = -Infinity;
  private request: Promise<void> | undefined;

  constructor(private readonly link: Link) {
    this.network = link.settings.network;
  }

  /** Throws a PaymentError for a fee that the network would refuse only after the work. */
  async check(intent: PayIntent): Promise<void> {
    if (!fittingRates(this.network, intent)[0]?.valid) {
      await this.refresh(); // If no node answers, that is the seller's outage, and not a refusal.
    } else if (this.age >= ratesHold) {
      await this.refresh().catch((error: unknown) => this.link.notice(error));
    }

    const [rate] = fittingRates(this.network, intent);
    if (rate === undefined) {
      throw new PaymentError('bad_fee', 'no rate of the network gives this fee; the payer must run `paradox network update`');
    }
    if (!rate.valid) {
      throw new PaymentError('fee_raised', 'the network has raised its fee; the payer must run `paradox network update`');
    }
  }

  private get age(): number {
    return Math.abs(this.link.settings.clock.now() - this.askedAt);
  }

  /** Waits for the next request, which all waiting payments share. */
  private refresh(): Promise<void> {
    return this.request ??= this.ask().finally(() => (this.request = undefined));
  }

  private async ask(): Promise<void> {
    const { clock } = this.link.settings;
    if (this.age < requestPause) {
      await clock.sleep(requestPause - this.age);
    }
    this.askedAt = clock.now();
    this.network = await this.link.nodes.ask({ path: '/api/network' }, (a) => this.read(a));
  }

  /** Returns the network with a node's rates. A node that has fewer amendments than the seller's file is behind. */
  private read(a: Answer): Network {
    const { network, file } = this.link.settings;
    const amendments = a.objects('amendments');
    if (amendments.length < (file.amendments?.length ?? 0)) {
      return network;
    }

    const changes = amendments.filter((m) => m.has('fee_bps'))
      .map((m) => ({ fee_bps: m.number('fee_bps'), time: m.number('time'), notice: m.has('notice') ? m.number('notice') : 0 }));
    return { ...network, rates: ratesAfter(ratesOf(network)[0]!.bps, changes) };
  }
}
