// Opens the directory that all copies of a wallet share.
import { join } from 'node:path';

import { createMemoryStore } from '@phantom-paradox/client';
import { networkOf } from '@phantom-paradox/core';

import { createPayer } from '../payer.js';
import type { Payer } from '../payer.js';
import { openPurchaseStore } from '../purchasestore.js';
import { Books } from './books.js';
import type { Config } from './config.js';
import { Copies } from './copies.js';
import { Database } from './database.js';
import { Files } from './files.js';
import { Journal } from './journal.js';
import { migrate } from './migration.js';

/** The parts of a wallet that keep something on disk. */
export interface Storage {
  readonly payer: Payer;
  readonly journal: Journal;
  readonly files: Files;
  readonly books: Books;
  /** Imports the purchases of 0.11.0. Only a copy that serves does so, because that release can still be running during `entry`. */
  readonly migrate: () => Promise<void>;
  /** Leaves this copy's unfinished purchases to the others. */
  readonly close: () => void;
}

export async function openStorage({ network, nodes, signer, wallet, journal: directory }: Config): Promise<Storage> {
  // Every call has a reference, so the purchase store has all of the payer that must outlive the process.
  const purchases = await openPurchaseStore(join(directory, 'purchases'));
  const payer = createPayer({ network, nodes, signer, from: wallet, store: createMemoryStore(), purchases });

  // A reference belongs to one wallet on one network, and so does a ticket.
  const tickets = join(directory, 'tickets');
  const copies = new Copies(join(tickets, 'copies'));
  const name = `${networkOf(network).hash}.${wallet}`;
  const database = await Database.open(join(tickets, `${name}.sqlite`));
  const files = new Files(join(tickets, `${name}.files`));
  const journal = new Journal(database, copies);
  const books = new Books(database, payer);

  return { payer, journal, files, books, migrate: () => migrate(join(directory, 'answers'), payer, database, journal, books), close: () => copies.close() };
}
