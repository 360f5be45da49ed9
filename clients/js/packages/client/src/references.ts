// A reference is a text or an exact integer. Any other value can print like another, and two orders would then share a payment.
import { wrongArgument } from './arguments.js';
import type { Inquiry } from './bidstatus.js';
import { isExactReference } from './names.js';
import { isSigned } from './records.js';
import { throwIfAborted } from './signals.js';
import { statusesOf } from './survey.js';

/** Says what the outbox has under a text. Up to 0.11.0, a value of another type was stored under the text that it prints. */
async function describeStored(inquiry: Inquiry, name: string): Promise<string> {
  const record = await inquiry.settings.store.get(name);
  if (record === undefined || !isSigned(record)) {
    return 'which this outbox has not paid; check that the order is unpaid, and only then pass its exact id';
  }

  const statuses = await statusesOf(inquiry, record).catch(() => []);
  throwIfAborted(inquiry.signal);
  const paid = statuses.find(({ state }) => state === 'settled')?.id ?? record.receipt?.id;
  const state = paid === undefined ? `may be paid by ${record.id}` : `is paid by ${paid}`;
  return `which ${state}; pass that text for the order that this is for, and an exact id only for an order that you have checked is unpaid`;
}

/** Returns nothing for a value that can be a reference, and else a promise that rejects. `storedAs` returns the name of a text's record. */
export function refuseInexact(inquiry: Inquiry, value: unknown, storedAs = (text: string): string => text): Promise<never> | undefined {
  if (isExactReference(value)) {
    return undefined;
  }

  const text = String(value);
  return describeStored(inquiry, storedAs(text)).then((stored) => {
    const types = "it must be a text, a safe integer, a bigint or a database's id";
    throw wrongArgument('reference', `${types}; this one prints as "${text.slice(0, 80)}", ${stored}`);
  });
}
